package io.raftlessons.emptypage.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.compiler.MutantCompiler;
import io.raftlessons.course.compiler.MutantLoader;
import io.raftlessons.course.exercise.OwnClass;
import io.raftlessons.course.lab.OwnClassTests;
import io.raftlessons.course.testrun.TestRun;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

@Tag("slow")
class StorageVariantsTest {
  private final OwnClassTests tests = new OwnClassTests(OwnClass.STORAGE);

  @ParameterizedTest(name = "{0}")
  @CsvFileSource(resources = "/emptypage/storage-mistakes.txt", delimiterString = " | ")
  void mistakeFailsWithItsHarm(String harm, String test, String find, String replace)
      throws IOException {
    assertThat(tests.failures(tests.variant(find, replace), test))
        .singleElement()
        .asString()
        .contains(harm);
  }

  @Test
  void treeThatIsComparedWithTheNewLogPasses() throws IOException {
    Class<?> design =
        tests.variant(
            "hashMap(\"entries\"", "treeMap(\"entries\"",
            "!last.has(index) || !last.entry(index).equals(next.entry(index))",
                "!Storage.format(next.entry(index)).equals(entries.get(index))");
    assertThat(tests.failures(design)).isEmpty();
  }

  @Test
  void savedLengthThatHidesStaleEntriesPasses() throws IOException {
    Class<?> design =
        tests.variant(
            "!next.has(index)", "index <= next.snapshotIndex()",
            "db.commit();", "numbers.put(\"last\", next.lastIndex()); db.commit();",
            ".values()", ".subMap(number(\"snapshotIndex\") + 1, number(\"last\") + 1).values()");
    assertThat(tests.failures(design)).isEmpty();
  }

  @ParameterizedTest(name = "{1}")
  @CsvFileSource(resources = "/emptypage/saved-state-bugs.txt", delimiterString = " | ")
  void bugInSavedStateFailsItsTest(String test, String find, String replace) throws IOException {
    String source =
        Files.readString(OwnClass.STORAGE.solutionFile().resolveSibling("SavedState.java"));
    assertThat(source).containsOnlyOnce(find);
    try (MutantCompiler compiler = new MutantCompiler()) {
      var classes =
          compiler.compile(
              Map.of("SavedState.java", source.replace(find, replace)), IllegalStateException::new);
      ClassLoader loader = new MutantLoader(classes, getClass().getClassLoader());
      assertThat(TestRun.of("emptypage.storage.SavedStateTest#" + test, loader).grade().why())
          .containsAnyOf("do not fit", "to raise a throwable");
    }
  }
}
