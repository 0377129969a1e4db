package io.raftlessons.replication;

import static io.raftlessons.core.CoreFixture.message;
import static io.raftlessons.replication.NodeFixture.outcome;
import static io.raftlessons.replication.ReplicationFixture.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.core.StepObserver;
import io.raftlessons.wire.AppendEntriesReply;
import io.raftlessons.wire.Envelope;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the commands that a leader gets before it knows the clocks of a quorum. */
class FirstCommandsTest {
  /** The time of the last entry of a group that has no commands yet. */
  private static final long NEW_GROUP = 0;

  /** The time of the last entry before a restart of all servers. */
  private static final long RESTARTED = 1;

  private static NodeFixture elected(long lastTime) throws IOException {
    InmemLogStore store = new InmemLogStore();
    store.write(1, List.of(entry(1, 1).toBuilder().setTime(lastTime).build()));
    return new NodeFixture(3, ReplicationConfig.defaults(), StepObserver.NONE, 1, store).lead();
  }

  /** Lets s2 refuse the leader's first message, so that nothing is committed. */
  private static void answer(NodeFixture f, long term) {
    AppendEntriesReply.Builder reply =
        AppendEntriesReply.newBuilder().setPrevLogIndex(1).setTime(1);
    f.host.deliver(message("s2", term, Envelope.newBuilder().setAppendEntriesReply(reply)));
    f.host.settle();
  }

  @ParameterizedTest
  @ValueSource(longs = {NEW_GROUP, RESTARTED})
  void commandsWaitInOrderUntilAQuorumHasAnswered(long lastTime) throws IOException {
    NodeFixture f = elected(lastTime);
    CompletableFuture<Applied> a = f.apply("a");
    CompletableFuture<Applied> b = f.apply("b");
    f.host.settle();
    assertThat(f.node.indexes().lastLogIndex()).as("the index of the no-op").isEqualTo(2);

    answer(f, f.term());
    assertThat(f.node.indexes().lastLogIndex()).isEqualTo(4);
    f.acknowledge(4);
    f.host.settle();
    assertThat(List.of(outcome(a), outcome(b))).containsExactly("3 A", "4 B");
  }

  @Test
  void waitingCommandFailsWithoutAnEntryIfTheLeaderStepsDown() throws IOException {
    NodeFixture f = elected(RESTARTED);
    CompletableFuture<Applied> a = f.apply("a");
    f.host.settle();
    answer(f, f.term() + 1);
    assertThat(outcome(a)).startsWith("NotLeader");
    assertThat(f.node.indexes().lastLogIndex()).isEqualTo(2);
  }
}
