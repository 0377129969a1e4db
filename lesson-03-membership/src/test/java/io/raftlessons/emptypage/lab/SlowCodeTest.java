package io.raftlessons.emptypage.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.check.Checker;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.check.Rule;
import io.raftlessons.emptypage.check.Story;
import io.raftlessons.emptypage.check.WalkResult;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the limits on loops with our solution, to which each test adds needless work. */
@Tag("slow")
@Tag("release")
class SlowCodeTest {
  private static final String TICK = "ticksSinceLeader++;";
  private static final String EACH_UNCOMMITTED_ENTRY = "int wanted = index;";

  /** A walk of stage 3 in which a leader has a long log of uncommitted entries. */
  private static final int LONG_LOG = 1_624;

  @Test
  void commitLoopThatSearchesTheLogTwiceForEachServerPassesALongLog() throws IOException {
    Implementation raft =
        adding(EACH_UNCOMMITTED_ENTRY, "for (int i = 0; i < 2 * MAX_SERVERS; i++) findVoters();");

    assertThat(WalkResult.play(raft, Goal.CRASHES, LONG_LOG).broken()).isNull();
  }

  @Test
  void longLoopInEachTickIsTooSlowToJudge() throws IOException {
    Implementation raft = adding(TICK, "for (int i = 0; i < 150_000; i++) {}");

    Story story = Checker.check(raft, Goal.ELECTION).story().orElseThrow();

    assertThat(story.seen()).contains("in tick (slow.java:1)", "too slow to judge");
  }

  @Test
  void endlessLoopEndsEarlyWhileTheLogsAreShort() throws IOException {
    Implementation raft = adding(TICK, "for (int i = 0; i < 250_000; i++) {} log.get(-1);");

    assertThat(WalkResult.play(raft, Goal.CRASHES, 0).broken()).isEqualTo(Rule.CALLS_RETURN);
  }

  @Test
  void slowCodeWithABugIsReplayedFarLessOftenThanFastCode() throws IOException {
    String neverCommits = "Arrays.fill(matchIndex, 0);";
    String slowly = "if (index == log.size()) for (int i = 0; i < 50_000; i++) {}";

    int fastCalls = callsUntilStory(adding(EACH_UNCOMMITTED_ENTRY, neverCommits));
    int slowCalls = callsUntilStory(adding(EACH_UNCOMMITTED_ENTRY, neverCommits + slowly));

    assertThat(slowCalls).isLessThan(fastCalls / 2);
  }

  private static int callsUntilStory(Implementation raft) {
    AtomicInteger calls = new AtomicInteger();
    Implementation counted =
        raft.guardedBy(
            call -> {
              calls.incrementAndGet();
              call.run();
            });
    Story story = Checker.check(counted, Goal.REPLICATION).story().orElseThrow();
    assertThat(story.rule()).isEqualTo(Rule.COMMANDS_ARE_APPLIED);
    return calls.get();
  }

  private static Implementation adding(String place, String code) throws IOException {
    List<Variant.Edit> edits = List.of(new Variant.Edit(place, place + code));
    Variant variant = new Variant(RaftLesson.MEMBERS, "slow", 0, false, edits);
    return variant.load(Variant.compile(List.of(variant)));
  }
}
