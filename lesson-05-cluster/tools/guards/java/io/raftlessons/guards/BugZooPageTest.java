package io.raftlessons.guards;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.core.TermRuleBugs;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.bugs.Budget;
import io.raftlessons.course.bugs.Bug;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Generates {@code docs/bug-zoo.md}, which lists the known bugs of all lessons. */
class BugZooPageTest {
  private static final String INTRODUCTION =
      """
      # Known bugs

      Each row is a known bug: a small change that breaks the reference. Many of these bugs were in released versions of
      Raft implementations. The file behind the id contains the change, says where the bug comes from, and explains why the
      broken code is needed.

      This command puts one bug after the other into the code and runs the tests in its row. They must pass without the bug
      and fail with it:

      ```
      ./mvnw -q -Pzoo test
      ```

      `-Dzoo.bug=E01` selects one bug, and `-pl lesson-02-replication -am` the bugs of lessons 1 and 2. To add a bug, see
      [architecture.md](architecture.md#working-on-the-project). Put bugs that students should not see into
      `src/test/bugs/private/`, which git ignores.

      Many bugs also make the lesson's simulation fail. The last column says within how many seeds that must happen. This is
      about five times the number of seeds that it took. If no simulated run has shown the bug, the column says why. This
      command checks these numbers, and runs all graded tests of lesson 2 with each of its bugs:

      ```
      ./mvnw -q -Pmatrix -pl lesson-02-replication -am test
      ```

      This page is generated. This command updates it:

      ```
      ./mvnw -q -pl lesson-05-cluster -am test -Dtest=BugZooPageTest -Ddocs.update=true
      ```
      """;

  @Test
  void bugPageMatchesTheBugFiles() throws IOException {
    Path page = Repository.root().resolve("docs").resolve("bug-zoo.md");
    if (Boolean.getBoolean("docs.update")) {
      Files.writeString(page, markdown());
    }
    assertThat(page).hasContent(markdown());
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
        page.append(
            "| bug | what it does | rule | file | tests that fail | fails within seeds |\n");
        page.append("|---|---|---|---|---|---|\n");
        bugs.forEach(bug -> page.append(row(lesson, bug)));
      }
    }
    List<Bug> cells = TermRuleBugs.all();
    page.append(
        String.format(
            """

            `core/TermRule.java` has a table with %d cells. Each wrong verdict in a cell is one more bug,
            %d in total, with the id `T-<message>-<column>`. `io.raftlessons.core.TermRuleBugs` creates them.
            """,
            cells.stream().map(Bug::id).distinct().count(), cells.size()));
    return page.toString();
  }

  private static String row(Lesson lesson, Bug bug) {
    String also = bug.also().isEmpty() ? "" : " (" + String.join(", ", bug.also()) + ")";
    String tests =
        bug.expect().stream().map(test -> "`" + test + "`").collect(Collectors.joining("<br>"));
    return String.format(
        "| [%s](../%s/src/test/bugs/%s.bug)%s | %s | %s | `%s` | %s | %s |\n",
        bug.id(),
        lesson.name(),
        bug.id(),
        also,
        cell(bug.title()),
        cell(bug.rule()),
        bug.file(),
        tests,
        seeds(bug.budget()));
  }

  private static String seeds(Budget budget) {
    return budget.seeds() == 0
        ? "none: " + cell(budget.because())
        : String.format(Locale.ROOT, "%,d", budget.seeds());
  }

  private static String cell(String text) {
    return text.replace("\n", " ").replace("|", "\\|").replaceAll("\\.$", "");
  }
}
