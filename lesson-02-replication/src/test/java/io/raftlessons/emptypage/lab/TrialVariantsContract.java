package io.raftlessons.emptypage.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.check.Checker;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.check.Rule;
import io.raftlessons.emptypage.check.Story;
import io.raftlessons.emptypage.check.Verdict;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that a stage without Raft passes every right design, and tells a short story for every bug.
 * With {@code -Demptypage.gradings=N}, a right design gets N times the seeds of one grading.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class TrialVariantsContract {
  private final Goal goal;
  private final Set<Rule> rules;
  private final List<Variant> variants;
  private final Map<String, byte[]> classes;

  TrialVariantsContract(RaftLesson lesson, Set<Rule> rules) throws IOException {
    this.rules = rules;
    goal = lesson.goals().get(0);
    variants = Variant.of(lesson);
    classes = Variant.compile(variants);
  }

  Stream<Variant> right() {
    return variants.stream().filter(variant -> variant.failedStage() == 0);
  }

  Stream<Variant> wrong() {
    return variants.stream().filter(variant -> variant.failedStage() > 0);
  }

  Implementation load(String name) {
    return variants.stream()
        .filter(variant -> variant.name().equals(name))
        .findAny()
        .orElseThrow()
        .load(classes);
  }

  Verdict grade(Implementation implementation) {
    return Checker.grade(implementation, goal, runs -> {});
  }

  private static Rule expectedRule(Variant variant) {
    return Rule.valueOf(variant.comment().replaceFirst("Breaks (\\w+)\\..*", "$1"));
  }

  @ParameterizedTest
  @MethodSource("right")
  void rightVariantGetsFullPoints(Variant variant) {
    LaterVariantsTest.assertPasses(variant.load(classes), goal, LaterVariantsTest.GRADINGS);
  }

  @ParameterizedTest
  @MethodSource("wrong")
  void knownBugBreaksItsRuleInAShortStory(Variant variant) {
    // Unlike grade, check skips the runs that only compute the partial credit.
    Verdict verdict = Checker.check(variant.load(classes), goal);

    Story story = verdict.story().orElseThrow();
    assertThat(story.rule()).as(String.join("\n", story.lines())).isEqualTo(expectedRule(variant));
    assertThat(verdict.passed()).isEqualTo(variant.onlyCostsTime());
    assertThat(story.moves()).hasSizeBetween(1, Story.MAX_MOVES);
  }

  @Test
  void eachRuleOfTheStageIsBrokenByAVariant() {
    assertThat(wrong().map(TrialVariantsContract::expectedRule)).containsAll(rules);
  }
}
