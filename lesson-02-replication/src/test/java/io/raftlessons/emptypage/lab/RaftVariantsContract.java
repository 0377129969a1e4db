package io.raftlessons.emptypage.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.play.PlayAnswers;
import io.raftlessons.emptypage.TickDrivenRaft;
import io.raftlessons.emptypage.check.Checker;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.check.Rule;
import io.raftlessons.emptypage.check.Story;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that one of the stages 4 to 6 tells a short story for every bug. */
public abstract class RaftVariantsContract extends VariantsContract {
  protected RaftVariantsContract(RaftLesson lesson) throws IOException {
    super(lesson);
  }

  @Test
  protected void rightDesignThatActsOnlyAtTicksPasses() {
    // The store counts its loops, and only this guard resets the count for each call.
    Implementation raft = Implementation.of(TickDrivenRaft::new).guardedBy(LoopLimit::run);
    assertPasses(load("plain").store().map(raft::withStore).orElse(raft), goal, GRADINGS);
  }

  @Test
  protected void ourSolutionPassesTheEarlierStages() {
    Implementation ours = load("plain");
    RaftLesson.of(goal).goals().stream().skip(1).forEach(earlier -> assertPasses(ours, earlier, 1));
  }

  @ParameterizedTest
  @MethodSource("sampleOfWrong")
  protected void knownBugIsToldInAShortStoryThatThePlayRepeats(Variant variant) {
    Implementation implementation = load(variant);
    Goal failed = Goal.values()[variant.failedStage() - 1];

    Optional<Story> told = Checker.check(implementation, failed).story();

    assertThat(told).as("a story").isPresent();
    Story story = told.orElseThrow();
    assertThat(story.rule().onlyCostsTime()).isEqualTo(variant.onlyCostsTime());
    VariantSample.assertBreaksNamedRule(variant, story);
    assertThat(story.moves()).hasSizeBetween(1, Story.MAX_MOVES);
    StoryPlay play = new StoryPlay(implementation, failed);
    String answer =
        new PlayAnswers((lesson, bug) -> Optional.of(play))
            .answer(play.lesson() + " free\n" + String.join("\n", story.script()));
    String seen = story.seen().replaceFirst(" in \\w+ \\(.*", "").replace("\"", "\\\"");
    assertThat(answer).contains(story.rule().sentence(), seen);
  }

  protected Story story(String name) {
    return Checker.check(load(name), goal).story().orElseThrow();
  }

  protected String playStrictly(Implementation implementation, List<String> script) {
    List<String> strict = new ArrayList<>(script);
    strict.add(1, "strict");
    StoryPlay play = new StoryPlay(implementation, goal);
    return new PlayAnswers((lesson, bug) -> Optional.of(play))
        .answer(play.lesson() + " free\n" + String.join("\n", strict));
  }

  protected void assertLacks(Implementation implementation, String type) {
    Story story = Checker.check(implementation, goal).story().orElseThrow();
    assertThat(story.rule()).isEqualTo(Rule.HAS_INTERFACE);
    assertThat(story.moves()).isEmpty();
    assertThat(story.seen()).contains(type);
  }
}
