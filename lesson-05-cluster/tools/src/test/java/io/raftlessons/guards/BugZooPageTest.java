package io.raftlessons.guards;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.core.TermRuleBugs;
import io.raftlessons.course.Bug;
import io.raftlessons.course.GeneratedFile;
import io.raftlessons.course.Lesson;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Generates {@code docs/reference/bug-zoo.md}, which lists the known bugs of all lessons. */
class BugZooPageTest {
  private static final String INTRODUCTION =
      """
      # Known bugs

      A known bug is a small change that breaks the reference. Each id links to the file of the bug. The file contains the
      change, the broken rule, the tests that must fail, and why the broken code is needed. Ids in parentheses name the same
      bug.

      Other projects have had some of these bugs. The field `shipped-in` cites reports of the same bug, which was not always
      in a release. The field `related` cites reports of a similar bug with another cause or in another place. This
      distinction is model-labelled, from excerpts of the reports. `etcd-io/etcd#7331` means an issue or pull request on GitHub.

      `./lab bug E01` shows the first test that fails with one bug. `--all` shows all of its tests, and `--diff` the changed
      lines, which may solve an exercise. This command checks for each bug of lesson 1 that its tests pass without
      the bug and fail with it:

      ```
      ./lesson-01-election/lab zoo
      ```

      `./lab zoo E01` checks one bug, and `--quick` runs only the first test of each bug. To add a bug, see
      [contributing.md](../contributing.md#working-on-the-project). Put bugs that students should not see into
      `src/test/bugs/private/`, which git ignores.

      Many bugs also make the lesson's simulation fail. The field `seeds` of the file says within how many seeds that must
      happen, which is about five times the number that it took. If no simulated run has shown the bug, the field says why.
      This command checks these numbers, and runs all graded tests of lesson 2 with each of its bugs:

      ```
      ./lesson-02-replication/lab matrix
      ```

      This page is generated. This command updates it:

      ```
      .ci/regenerate pages
      ```
      """;

  @Test
  void bugPageMatchesTheBugFiles() throws IOException {
    Path page = Repository.root().resolve("docs/reference/bug-zoo.md");
    GeneratedFile.assertUpToDate(page, markdown());
  }

  @Test
  void bugIdsAreUniqueInAllLessons() throws IOException {
    TreeSet<String> ids = new TreeSet<>();
    for (Lesson lesson : Lesson.all()) {
      for (Bug bug : lesson.publicBugs()) {
        assertThat(ids.add(bug.id())).as(bug.id()).isTrue();
      }
    }
    assertThat(ids).contains("E01");
  }

  /** Without a suite in its module, no test would ever apply the bugs of a lesson. */
  @Test
  void everyLessonWithBugsHasASuiteThatAppliesThem() throws IOException {
    for (Lesson lesson : Lesson.all()) {
      if (!lesson.publicBugs().isEmpty()) {
        assertThat(lesson.javaFiles())
            .as(lesson.name())
            .anyMatch(file -> String.valueOf(file.getFileName()).endsWith("BugsTest.java"));
      }
    }
  }

  private static String markdown() throws IOException {
    StringBuilder page = new StringBuilder(INTRODUCTION);
    for (Lesson lesson : Lesson.all()) {
      List<Bug> bugs = lesson.publicBugs();
      if (!bugs.isEmpty()) {
        page.append("\n## ").append(lesson.name()).append("\n\n");
        bugs.forEach(bug -> page.append(line(lesson, bug)));
      }
    }
    List<Bug> cells = TermRuleBugs.all();
    page.append(
        String.format(
            Locale.ROOT,
            """

            `core/TermRule.java` has a table with %d cells. Each wrong verdict in a cell is one more bug,
            %d in total, with the id `T-<message>-<column>`. `io.raftlessons.core.TermRuleBugs` creates them.
            """,
            cells.stream().map(Bug::id).distinct().count(),
            cells.size()));
    return page.toString();
  }

  private static String line(Lesson lesson, Bug bug) {
    String also = bug.also().isEmpty() ? "" : " (" + String.join(", ", bug.also()) + ")";
    String title = bug.title().replace("\n", " ").replaceAll("\\.$", "");
    return String.format(
        "* [%s](../../%s/src/test/bugs/%s.bug)%s: %s\n",
        bug.id(), lesson.name(), bug.id(), also, title);
  }
}
