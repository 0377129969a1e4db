package io.raftlessons.emptypage.snapshotfile;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.exercise.OwnClass;
import io.raftlessons.course.lab.OwnClassTests;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

@Tag("slow")
class SnapshotFileVariantsTest {
  private final OwnClassTests tests = new OwnClassTests(OwnClass.SNAPSHOT_FILE);

  @ParameterizedTest(name = "{0}")
  @CsvFileSource(resources = "/emptypage/snapshot-file-mistakes.txt", delimiterString = " | ")
  void mistakeFailsWithItsHarm(String harm, String test, String find, String replace)
      throws IOException {
    assertThat(tests.failures(tests.variant(find, replace), test))
        .singleElement()
        .asString()
        .contains(harm);
  }

  @Test
  void checksumAtTheEndOfAFreshFilePasses() throws IOException {
    Class<?> design =
        tests.variant(
            "file.truncate(0);", "",
            "try (Disk.File file = disk.open(TEMPORARY))",
                "disk.delete(TEMPORARY); try (Disk.File file = disk.open(TEMPORARY))",
            "writeAt(0,", "writeAt(snapshot.length,",
            "writeAt(HEADER_BYTES,", "writeAt(0,",
            "read(0,", "read(Math.max(0, file.size() - HEADER_BYTES),",
            "read(HEADER_BYTES,", "read(0,");
    assertThat(tests.failures(design)).isEmpty();
  }

  @Test
  void numberedFilesPass() throws IOException {
    Class<?> design =
        tests.variant(
            "exists(NAME)",
            "exists(NAME + newest())",
            "open(NAME)",
            "open(NAME + newest())",
            "TEMPORARY, NAME",
            "TEMPORARY, NAME + (newest() + 1)",
            "shortenLog.run();",
            """
          shortenLog.run();
          disk.delete(NAME + (newest() - 1));
        }
        private int newest() throws IOException {
          return disk.list("").stream().filter(name -> name.matches(NAME + "[0-9]+"))
              .mapToInt(name -> Integer.parseInt(name.substring(NAME.length()))).max().orElse(0);
        """);
    assertThat(tests.failures(design)).isEmpty();
  }
}
