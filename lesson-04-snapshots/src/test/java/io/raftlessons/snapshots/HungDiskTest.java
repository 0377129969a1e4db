package io.raftlessons.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.raftlessons.core.Role;
import io.raftlessons.replication.Applied;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Tests three servers of which one does not finish a sync. The election timeout is 150 ms. */
class HungDiskTest {
  private final Logger logger = (Logger) LoggerFactory.getLogger("io.raftlessons.core.SyncWatch");
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();
  private final ManualCluster group = ManualCluster.running(3);
  private final Raft first = group.leader();

  HungDiskTest() throws IOException {}

  @BeforeEach
  void captureLog() {
    log.start();
    logger.addAppender(log);
    logger.setAdditive(false);
    logger.setLevel(Level.INFO);
  }

  @AfterEach
  void releaseLog() {
    logger.detachAppender(log);
    logger.setAdditive(true);
    logger.setLevel(Level.ERROR);
  }

  private List<String> lines() {
    return log.list.stream().map(ILoggingEvent::toString).toList();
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
