package io.raftlessons.emptypage.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.ElectionOnlyRaft;
import io.raftlessons.emptypage.InboxRaft;
import io.raftlessons.emptypage.WholeLogRaft;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.lesson2.TunedRaft;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class Figure2StepsTest extends StepsContract {
  Figure2StepsTest() throws IOException {
    super(RaftLesson.FIGURE_2);
  }

  /** This design leaves out rule 3 of chapter 5, because its leader always sends the whole rest. */
  @Override
  protected Set<String> designsWithOtherRules() {
    return Set.of("commitsWhatLeaderSays");
  }

  @Test
  void tunedSolutionLacksNoStep() {
    assertThat(nextStep(Implementation.of(TunedRaft::new))).isEmpty();
  }

  @Test
  void designThatActsOnlyAtATickLacksNoStep() {
    assertThat(nextStep(Implementation.of(InboxRaft::new))).isEmpty();
  }

  @Test
  void leaderThatHeedsOnlyTheReplyToItsLastRequestLacksNoStep() throws IOException {
    String edits =
        """
        heedsOnlyLastRequest
        - private int ticksLeft;
        + private int ticksLeft; private final int[] sentUpTo = new int[9];
        - int prev = nextIndex[peer] - 1;
        + int prev = nextIndex[peer] - 1; sentUpTo[peer] = log.size();
        - if (reply.success()) {
        + if (reply.prevLogIndex() + reply.count() != sentUpTo[from]) { return; }
        + if (reply.success()) {
        """;
    Variant design = Variant.parse(RaftLesson.FIGURE_2, edits, Map.of());

    assertThat(nextStep(design.load(Variant.compile(List.of(design))))).isEmpty();
  }

  /** Its follower understands only requests that begin at the first entry. */
  @Test
  void designThatSendsItsWholeLogLacksNoStep() {
    assertOnlyTheStagePasses(Implementation.of(WholeLogRaft::new));
  }

  @Test
  void electionThatDoesNotAnswerHeartbeatsCompletesChapter2() {
    assertThat(nextStep(Implementation.of(ElectionOnlyRaft::new)).orElseThrow().step().id())
        .isEqualTo("step-4.1");
  }
}
