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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

  @ParameterizedTest
  @ValueSource(ints = {5, 10})
  void leaderThatSendsEachEntryOnceWithAHeartbeatLacksNoStep(int ticks) throws IOException {
    String edits =
        """
        pipelinesAtHeartbeats
        - HEARTBEAT_TICKS = 5;
        + HEARTBEAT_TICKS = %s;
        - log.add(new Entry(currentTerm, command)); save(); sendToAll();
        + log.add(new Entry(currentTerm, command)); save();
        - int prev = nextIndex[peer] - 1;
        + int prev = nextIndex[peer] - 1; nextIndex[peer] = log.size() + 1;
        - nextIndex[from] = matchIndex[from] + 1;
        + nextIndex[from] = Math.max(nextIndex[from], matchIndex[from] + 1);
        - reply.prevLogIndex() == nextIndex[from] - 1 && nextIndex[from] > 1
        + reply.prevLogIndex() > matchIndex[from]
        - nextIndex[from]--;
        + nextIndex[from] = reply.prevLogIndex();
        """;
    Variant design = Variant.parse(RaftLesson.FIGURE_2, edits.formatted(ticks), Map.of());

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
