package io.raftlessons.course.lab;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.Bug;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.testrun.Outcome;
import io.raftlessons.course.testrun.Outcome.Colour;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class BugReportTest {
  private static final String SOLUTION = "timeout = minimum + random.nextLong(minimum);";

  private final BugReport brief = BugReport.of(List.of());
  private final BugReport full = BugReport.of(List.of("--diff", "--all"));

  @Test
  void changedLinesAppearOnlyOnRequestAndAfterAWarning() throws IOException {
    Bug bug = new BugCommands(Lesson.current(), System.out).chosen("E07").get(0);

    assertThat(String.join("\n", brief.description(bug))).doesNotContain(SOLUTION);
    assertThat(String.join("\n", full.description(bug))).containsSubsequence("Warning", SOLUTION);
    assertThat(brief.tests(bug)).containsExactly(bug.expect().get(0));
    assertThat(full.tests(bug)).isEqualTo(bug.expect());
  }

  @Test
  void longFailureIsWrappedAndOnlyTheBriefReportShortensIt() {
    String why = "word ".repeat(300) + "x".repeat(250);
    Outcome outcome = new Outcome("a.Test#fails", Colour.RED, 0, why);

    List<String> lines = full.result(outcome);

    assertThat(lines).allMatch(line -> line.length() <= 100);
    assertThat(String.join("", lines).replace(" ", "")).endsWith(why.replace(" ", ""));
    assertThat(brief.result(outcome)).hasSize(12).endsWith("  ...");
  }

  @Tag("slow")
  @Tag("release")
  @Test
  void commandPrintsOneFailureAndNamesTheOptionsForTheRest() throws Exception {
    ByteArrayOutputStream out = new ByteArrayOutputStream();

    new BugCommands(Lesson.current(), new PrintStream(out, true, UTF_8)).bug("E10", List.of());

    assertThat(out.toString(UTF_8))
        .containsOnlyOnce("RED ")
        .contains("a term may have only one leader", "./lab bug E10 --all", "./lab bug E10 --diff")
        .doesNotContain("members.size()");
  }
}
