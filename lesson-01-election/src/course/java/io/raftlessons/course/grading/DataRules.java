package io.raftlessons.course.grading;

import io.raftlessons.course.HarmlessFailure;
import io.raftlessons.course.RuleBook;
import io.raftlessons.course.Section;
import io.raftlessons.course.grading.Score.Line;
import io.raftlessons.course.testrun.Grade.State;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds out whether a failed test shows that a rule which protects data is broken. */
final class DataRules {
  /** Matches the failure of a simulation: the seed, the event, and the check that failed. */
  private static final Pattern CHECK = Pattern.compile("(?s)seed \\d+ event \\d+: ([A-Z]\\w*): .*");

  /** The checks of a simulation whose failure does not mean that data is lost or wrong. */
  private static final Set<String> HARMLESS =
      Set.of(
          "Liveness",
          "Stability",
          "Progress",
          "NoLonger",
          "NoServerStops",
          "StopsAtAnError",
          "LogIsBounded",
          "EverybodyIsTold",
          "DiskRefused",
          "NoMemberDisplaced",
          "OnlyRaftExceptions",
          "OnlyKnownExceptions");

  private final RuleBook book = RuleBook.read();

  /**
   * Describes the first failure that endangers data; empty if there is none. Only a test of a
   * single rule shows which rule is broken, because the other tests run all exercises together.
   */
  Optional<String> firstDanger(List<Line> lines) {
    return lines.stream()
        .filter(line -> line.grade().state() == State.FAILED && concernsData(line))
        .flatMap(
            line ->
                line.test().rules().stream()
                    .filter(this::protectsData)
                    .map(rule -> inWords(line.test().section(), rule)))
        .findFirst();
  }

  private boolean protectsData(String rule) {
    return book.find(rule).filter(RuleBook.Entry::protectsData).isPresent();
  }

  private static String inWords(Section section, String rule) {
    return section == Section.RULES
        ? rule + " is broken, because this rule protects data"
        : "the " + section.inWords() + " finds a run that endangers data";
  }

  /**
   * Returns whether a failure concerns data. A simulation checks many things at once, so its
   * failure concerns data only if the check that failed does. A scenario compares each step with
   * the reference, and a run that takes another way may be right.
   */
  private static boolean concernsData(Line line) {
    if (HarmlessFailure.isIn(line.grade().why())) {
      return false;
    }
    Matcher check = CHECK.matcher(line.grade().why());
    Section section = line.test().section();
    return check.matches()
        ? !HARMLESS.contains(check.group(1))
        : section != Section.SIMULATION && section != Section.SCENARIOS;
  }
}
