package io.raftlessons.kvstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftlessons.emptypage.lesson5.PlainRaft;
import io.raftlessons.emptypage.replica.RaftReplica;
import io.raftlessons.emptypage.storage.SavedState;
import java.io.IOException;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;

class UnreadableStateTest {
  @Test
  void startNamesTheSnapshotThatTheStoreCannotRead() throws IOException {
    TestCluster cluster = new TestCluster(Duration.ofMillis(10));
    RaftReplica<Node> leader = cluster.leader();
    leader.compact(1, leader.machine().snapshot() + ";not a session");
    leader.flush();

    int me = leader.me();
    SavedState disk = cluster.disks.get(me);
    Throwable failure =
        catchThrowable(
            () ->
                new RaftReplica<>(
                    me,
                    disk,
                    (to, packet) -> {},
                    new Random(1),
                    PlainRaft::new,
                    replica -> leader.machine()));
    assertThat(failure)
        .isInstanceOf(NumberFormatException.class)
        .hasStackTraceContaining("cannot read the snapshot at index 1. Keep its files");
  }
}
