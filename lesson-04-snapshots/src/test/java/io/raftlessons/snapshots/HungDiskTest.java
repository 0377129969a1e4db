package io.raftlessons.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import io.raftlessons.core.Role;
import io.raftlessons.replication.Applied;
import io.raftlessons.runtime.CapturedLog;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests three servers of which one does not finish a sync. The election timeout is 150 ms. */
class HungDiskTest {
  private final ManualCluster group = ManualCluster.running(3);
  private final Raft first = group.leader();

  @AutoClose
  private final CapturedLog log =
      new CapturedLog("io.raftlessons.core.SyncWatch").muted().atLevel(Level.INFO);

  HungDiskTest() throws IOException {}

  private List<String> lines() {
    return log.events().stream().map(ILoggingEvent::toString).toList();
  }

  /** Proposes 1,024 commands with 20 MiB. Returns the last one, which has to wait for room. */
  private CompletableFuture<Applied> overfill() {
    for (int i = 1; i < 1_024; i++) {
      var unused = first.apply(new byte[20 << 10], Duration.ZERO);
    }
    return first.apply(new byte[20 << 10], Duration.ZERO);
  }

  @Test
  void leaderThatMustRefuseCommandsForItsHungDiskHandsOverWithAWarning() {
    group.hungDisks.add(first.id());
    CompletableFuture<Applied> refused = overfill();
    group.run(320); // too short for an election after the leader has stepped down

    assertThat(group.leader().id()).isNotEqualTo(first.id());
    assertThat(refused).isCompletedExceptionally();
    assertThat(lines())
        .singleElement()
        .asString()
        .startsWith("[WARN] " + first.id() + " gives up leading the Raft group");
    group.write(1, 3);
  }

  @Test
  void oneSlowSyncUnderFullLoadDoesNotDeposeTheLeader() {
    long term = first.status().term();
    group.hungDisks.add(first.id());
    CompletableFuture<Applied> waiting = overfill();
    group.run(290);
    assertThat(waiting).isNotDone();
    group.hungDisks.clear();

    group.await(waiting);
    assertThat(group.leader().status().term()).isEqualTo(term);
    assertThat(lines()).isEmpty();
  }

  @Test
  void leaderThatRefusesNothingLeadsForTwentyElectionTimeoutsAndThenHandsOver() {
    group.hungDisks.add(first.id());
    group.write(1, 3);
    group.run(2_900);
    assertThat(first.state()).isEqualTo(Role.LEADER);
    group.run(140);
    assertThat(group.leader().id()).isNotEqualTo(first.id());
  }

  /** No other server could commit either, so an election would only fail the waiting commands. */
  @Test
  void leaderStaysWhileTheDisksOfItsFollowersStallToo() {
    group.hungDisks.addAll(group.rafts.keySet());
    CompletableFuture<Applied> waiting = overfill();
    group.run(1_000);
    group.hungDisks.clear();
    assertThat(group.await(waiting).index()).isGreaterThan(1_024);
  }

  @Test
  void followerReportsAHungSyncOnceAndThenItsEnd() {
    Raft follower = group.raft(group.follower());
    group.hungDisks.add(follower.id());
    group.write(1, 1);
    group.run(10_000);
    assertThat(follower.pendingSync()).isBetween(Duration.ofSeconds(10), Duration.ofSeconds(11));
    assertThat(lines())
        .singleElement()
        .asString()
        .startsWith("[WARN] the disk of " + follower.id() + " hangs: a sync of the Raft log");

    group.hungDisks.clear();
    group.run(100);
    assertThat(follower.pendingSync()).isZero();
    assertThat(lines()).hasSize(2).last().asString().contains("works again");
  }
}
