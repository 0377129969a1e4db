package io.raftlessons.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.Lesson;
import io.raftlessons.script.ScriptSuite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that a path which a message or a comment names leads to a page in a clone. */
class NamedPagesTest {
  private static final Pattern PAGE = Pattern.compile("docs/[\\w/-]+\\.md");

  private final Path root = ScriptSuite.root();

  @Test
  void sourcesNameOnlyPagesThatHaveTheirText() throws IOException {
    Set<String> named = new TreeSet<>();
    for (Lesson lesson : Lesson.all()) {
      for (Path file : lesson.javaFiles()) {
        // A starter never changes, even if its page moves. The tests of this module invent pages.
        Path inLesson = lesson.directory().relativize(file);
        if (!inLesson.startsWith("src/exercise") && !inLesson.startsWith("tools")) {
          PAGE.matcher(Files.readString(file)).results().forEach(page -> named.add(page.group()));
        }
      }
    }
    assertThat(named).isNotEmpty().allSatisfy(page -> assertHasText(root.resolve(page)));
  }

  private static void assertHasText(Path page) throws IOException {
    assertThat(Files.readString(page)).as("%s", page).startsWith("# ");
  }
}
