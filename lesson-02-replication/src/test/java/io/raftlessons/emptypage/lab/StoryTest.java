package io.raftlessons.emptypage.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.course.compiler.MutantCompiler;
import io.raftlessons.course.play.PlayAnswers;
import io.raftlessons.emptypage.RaftServer;
import io.raftlessons.emptypage.check.Checker;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.check.Rule;
import io.raftlessons.emptypage.check.Story;
import io.raftlessons.emptypage.lesson2.PlainRaft;
import io.raftlessons.script.CommandRun;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a story shows what the servers did, in its text and in its diagram. */
@Tag("slow")
@Tag("variants")
@Tag("release")
class StoryTest {
  @Test
  void leaderThatNeverBacksUpEndsWithTheRefusedExchange() {
    Story story = story(Implementation.of(NeverBacksUp::new), Goal.REPLICATION);

    assertThat(story.rule()).isEqualTo(Rule.COMMANDS_ARE_APPLIED);
    assertThat(story.moves()).hasSizeLessThan(10).noneMatch(move -> move.contains(": 1 tick"));
    assertThat(story.moves()).last().asString().containsPattern("s\\d refuses, and s\\d sends");
    assertThat(story.lastMessages()).hasSize(2).last().asString().contains("refused");
    assertThat(story.lines().get(0)).startsWith("Broken rule: ");
  }

  @Test
  void diagramOfAStallKeepsEveryMoveNumberAndHidesTheRepetitions() {
    Story story = story(Implementation.of(NeverBacksUp::new), Goal.REPLICATION);
    StoryPlay play = new StoryPlay(Implementation.of(NeverBacksUp::new), Goal.REPLICATION);

    String answer =
        new PlayAnswers((lesson, bug) -> Optional.of(play))
            .answer(play.lesson() + " free\n" + String.join("\n", story.script()));

    assertThat(answer).contains(story.seen(), "goes on like this").hasSizeLessThan(60_000);
    for (int move = 1; move <= story.moves().size(); move++) {
      assertThat(answer).contains("\"Move " + move + "\"");
    }
  }

  @Test
  void endlessElectionsEndWithOneWholeTerm() throws IOException {
    Story story = story(variant("needsAllVotes"), Goal.ELECTION);

    assertThat(story.moves()).last().asString().contains("Then one term follows another.");
    assertThat(story.lastMessages().get(0)).contains("RequestVote ");
    assertThat(story.lastMessages()).anyMatch(line -> line.endsWith("granted"));
    assertThat(story.seen()).startsWith("No server becomes the only leader.");
  }

  @Test
  void heartbeatOfADeposedLeaderIsShown() {
    List<String> moves =
        story(Implementation.of(KeepsSendingHeartbeats::new), Goal.ELECTION).moves();

    assertThat(moves).anyMatch(move -> move.endsWith("; steps down"));
    assertThat(moves).last().asString().containsPattern(": heartbeat\nsends s\\d  AppendEntries");
  }

  @Test
  void leaderThatGoesOnInAHigherTermIsNotAccusedOfCountingVotes() throws IOException {
    Story story = story(variant("noStepDown"), Goal.ELECTION);

    assertThat(story.seen()).endsWith("it has not asked for votes in this term.");
    assertThat(story.cause()).contains("go on as a leader after it has adopted a higher term");
  }

  @Test
  void storyOfDifferentLogsNamesTheEntriesThatDiffer() throws IOException {
    Story story = story(variant("prevTermUnchecked"), Goal.CRASHES);

    assertThat(story.seen()).containsPattern("s\\d has saved (.+), but s\\d has saved (?!\\1\\.)");
  }

  @Test
  void leaderThatFailsWhileItStepsDownIsNotShownAsALeaderOfTheNewTerm() {
    StoryPlay play = new StoryPlay(Implementation.of(FailsWhenDeposed::new), Goal.ELECTION);
    CommandRun run = new CommandRun(play.servers(), play.commands(), play.wording(), play.checks());
    List.of("cluster s0 s1 s2", "timeout s0", "deliver all", "timeout s1").forEach(run::run);

    assertThatThrownBy(() -> run.run("deliver s1 > s0")).hasMessageContaining("deposed");
    assertThat(run.situation().server("s0").field("role")).isEqualTo("FOLLOWER");
  }

  @ParameterizedTest
  @CsvSource({
    "matchNotReset, REPLICATION, confirmed index \\d in term \\d \\(move \\d+\\)",
    "oldVoteReply, ELECTION, granted its vote in term \\d \\(move \\d+\\)",
    "nextIndexBelowOne, ELECTION, answers an old request of term \\d \\(move \\d+\\)"
  })
  void lastLinePointsToTheOldMessage(String name, Goal goal, String cause) throws IOException {
    assertThat(story(variant(name), goal).lines()).last().asString().containsPattern(cause);
  }

  private static Story story(Implementation implementation, Goal goal) {
    return Checker.check(implementation, goal).story().orElseThrow();
  }

  private static Implementation variant(String name) throws IOException {
    Variant variant =
        Variant.all().stream().filter(one -> one.name().equals(name)).findFirst().orElseThrow();
    try (MutantCompiler compiler = new MutantCompiler()) {
      Map<String, byte[]> classes =
          compiler.compile(Map.of(name + ".java", variant.source()), IllegalStateException::new);
      return new RaftClass("io.raftlessons.emptypage." + name, classes).implementation();
    }
  }

  /** A right server, in which a subclass changes one thing. */
  private static class Changed implements RaftServer {
    private final RaftServer right;

    Changed(int me, int servers, Saved saved, Outside outside) {
      right = new PlainRaft(me, servers, saved, outside);
    }

    @Override
    public void tick() {
      right.tick();
    }

    @Override
    public void receive(int from, Message message) {
      right.receive(from, message);
    }

    @Override
    public boolean isLeader() {
      return right.isLeader();
    }

    @Override
    public void propose(String command) {
      right.propose(command);
    }
  }

  private static final class FailsWhenDeposed extends Changed {
    FailsWhenDeposed(int me, int servers, Saved saved, Outside outside) {
      super(me, servers, saved, outside);
    }

    @Override
    public void receive(int from, Message message) {
      boolean led = isLeader();
      super.receive(from, message);
      if (led && !isLeader()) {
        throw new IllegalStateException("deposed");
      }
    }
  }

  private static final class NeverBacksUp extends Changed {
    NeverBacksUp(int me, int servers, Saved saved, Outside outside) {
      super(me, servers, saved, outside);
    }

    @Override
    public void receive(int from, Message message) {
      // A refused vote carries the same term as the refusal, but makes no leader back up.
      super.receive(
          from,
          message instanceof AppendEntriesReply reply && !reply.success()
              ? new RequestVoteReply(reply.term(), false)
              : message);
    }
  }

  private static final class KeepsSendingHeartbeats extends Changed {
    private final Outside outside;
    private final int neighbour;
    private boolean hasLed;
    private int term;
    private int ticksAsFollower;

    KeepsSendingHeartbeats(int me, int servers, Saved saved, Outside outside) {
      super(me, servers, saved, outside);
      this.outside = outside;
      neighbour = (me + 1) % servers;
    }

    @Override
    public void receive(int from, Message message) {
      super.receive(from, message);
      term = Math.max(term, message.term());
      hasLed |= isLeader();
    }

    @Override
    public void tick() {
      if (hasLed && !isLeader() && ++ticksAsFollower == 5) {
        outside.send(neighbour, new AppendEntries(term, 0, 0, List.of(), 0));
      }
      super.tick();
    }
  }
}
