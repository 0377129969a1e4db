package io.raftlessons.emptypage;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.check.Checker;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.check.Rule;
import io.raftlessons.emptypage.check.Story;
import io.raftlessons.emptypage.check.Verdict;
import io.raftlessons.emptypage.lab.RaftLesson;
import io.raftlessons.emptypage.lab.Variant;
import io.raftlessons.emptypage.lab.VariantSample;
import io.raftlessons.emptypage.lab.VariantsContract;
import java.io.IOException;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that a stage without Raft tells a short story for every bug. */
public abstract class TrialVariantsContract extends VariantsContract {
  private final Set<Rule> rules;

  protected TrialVariantsContract(RaftLesson lesson, Set<Rule> rules) throws IOException {
    super(lesson);
    this.rules = rules;
  }

  protected Verdict grade(Implementation implementation) {
    return Checker.grade(implementation, goal, runs -> {});
  }

  private static Rule expectedRule(Variant variant) {
    return VariantSample.namedRule(variant).orElseThrow();
  }

  @ParameterizedTest
  @MethodSource("sampleOfWrong")
  protected void knownBugBreaksItsRuleInAShortStory(Variant variant) {
    // Unlike grade, check skips the runs that only compute the partial credit.
    Verdict verdict = Checker.check(load(variant), goal);

    Story story = verdict.story().orElseThrow();
    assertThat(story.rule()).as(String.join("\n", story.lines())).isEqualTo(expectedRule(variant));
    assertThat(verdict.passed()).isEqualTo(variant.onlyCostsTime());
    assertThat(story.moves()).hasSizeBetween(1, Story.MAX_MOVES);
  }

  @Test
  protected void eachRuleOfTheStageIsBrokenByAVariantOfTheSample() {
    assertThat(sampleOfWrong().map(TrialVariantsContract::expectedRule)).containsAll(rules);
  }
}
