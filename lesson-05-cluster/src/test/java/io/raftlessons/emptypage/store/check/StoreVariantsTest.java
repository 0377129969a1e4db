package io.raftlessons.emptypage.store.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.check.Checker;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.check.Rule;
import io.raftlessons.emptypage.check.Story;
import io.raftlessons.emptypage.lab.LoopLimit;
import io.raftlessons.emptypage.lab.RaftLesson;
import io.raftlessons.emptypage.lab.RaftVariantsContract;
import io.raftlessons.emptypage.lesson4.PlainRaft;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests our solution and the checker of stage 6 with the variants of {@code store.txt}. */
@Tag("slow")
class StoreVariantsTest extends RaftVariantsContract {
  StoreVariantsTest() throws IOException {
    super(RaftLesson.STORE);
  }

  @ParameterizedTest
  @CsvSource("readsAtDeposedLeader, LINEARIZABLE, the answer must be \"v1\".")
  void storyEndsWithTheBrokenRule(String name, Rule rule, String seen) {
    Story story = story(name);

    assertThat(story.rule()).isEqualTo(rule);
    assertThat(story.seen()).contains(seen);
  }

  @ParameterizedTest
  @CsvSource("readIdIsClient, before the request (move")
  void lastLinePointsToTheCause(String name, String cause) {
    Story story = story(name);

    assertThat(story.lines()).last().asString().contains(cause, "(move ");
  }

  @ParameterizedTest
  @CsvSource("readsBeforeNoop, READ_IS_CURRENT")
  void strictPlayOfAStoryStopsAtThePrecaution(String name, Rule precaution) {
    Story story = story(name);

    assertThat(playStrictly(load(name), story.script())).contains(precaution.sentence());
  }

  @Test
  void legendExplainsOnlyTheNotationsOfItsStory() {
    Story story = story("commandLosesEmptyValue");

    assertThat(story.lines().get(2))
        .contains("#1\" is a client and the number of its request.")
        .doesNotContain("snapshot", "configuration");
  }

  @Test
  void storeThatCallsReadNeedsAReadServer() {
    Implementation mixed =
        Implementation.of(PlainRaft::new)
            .guardedBy(LoopLimit::run)
            .withStore(load("plain").store().orElseThrow());

    Story story = Checker.check(mixed, goal).story().orElseThrow();

    assertThat(story.seen()).contains("calls read, but your Raft does not implement ReadServer");
  }

  @Test
  void solutionOfTheLessonBeforeGetsAVerdictWithoutMoves() {
    assertLacks(Implementation.of(PlainRaft::new), "MyStore");
  }
}
