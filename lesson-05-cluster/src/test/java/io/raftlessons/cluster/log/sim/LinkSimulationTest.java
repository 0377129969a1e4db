package io.raftlessons.cluster.log.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.log.Chain;
import io.raftlessons.cluster.log.LogConfig;
import io.raftlessons.cluster.log.TestedLog;
import io.raftlessons.course.Bugs;
import io.raftlessons.sim.SimRandom;
import io.raftlessons.sim.SimWorld;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Simulates the log of a partition on thin and on long links, and counts bytes and round trips. */
class LinkSimulationTest {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;
  private static final int RECORD_BYTES = 20_000;

  /** A record takes 400 ms on a thin link, which is more than the election timeout of 300 ms. */
  private static final int BYTES_PER_SECOND = 50_000;

  private static final LogConfig CONFIG =
      new LogConfig(300 * MILLI, 60 * MILLI, 50 * MILLI, 1_024, 200_000, 50_000, 1);

  private final SimLogCluster cluster =
      new SimLogCluster(
          1,
          new SimLogCluster.Settings(3, 1, CONFIG, 1 << 20, Duration.ofMillis(300)),
          TestedLog.PARTS);
  private final SimWorld world = cluster.world();
  private final PartitionChecks partition = cluster.partition(0);

  @BeforeEach
  void startAndWaitUntilTheHomeNodeLeads() {
    world.ids().forEach(world::start);
    world.runUntil(20 * SECOND);
    assertThat(cluster.leader(0)).isEqualTo("n1");
    write(1, 1, 1);
  }

  @Bugs({"P60", "P61"})
  @Test
  void thinLinksCarryEachRecordOnceToEachCopyAndChangeNoLeader() {
    makeLinksThin();
    Chain before = partition.chain();
    long sent = world.network().bytesSent();
    long start = world.now();

    write(30, RECORD_BYTES, 4);

    assertThat(partition.chain()).isEqualTo(before);
    assertThat(sentPerByte(sent, 30)).as("bytes sent for each committed byte").isBetween(2.0, 2.4);
    assertThat((world.now() - start) / MILLI).as("milliseconds").isBetween(12_000L, 14_000L);
  }

  @Bugs("P62")
  @Test
  void writeOnLongLinksTakesOneRoundTrip() {
    world.ids().forEach(id -> world.network().distance(id, 25 * MILLI));
    world.crash("n1"); // the next segment measures the new round trip
    world.start("n1");
    world.runUntil(world.now() + 30 * SECOND);
    write(1, 1, 1);

    for (int clients : List.of(1, 16, 200)) {
      List<Long> times = write(20 * clients, 10, clients).stream().sorted().toList();
      assertThat(times.get(times.size() / 2) / MILLI)
          .as("median milliseconds with %s clients", clients)
          .isBetween(100L, 130L);
    }
  }

  @Test
  void returningNodeFetchesEachRecordOnceOverAThinLink() {
    world.crash("n3");
    write(30, RECORD_BYTES, 4);
    makeLinksThin();
    long sent = world.network().bytesSent();

    world.start("n3");

    assertThat(world.runUntil(world.now() + 18 * SECOND, () -> hasAllRecords("n3")))
        .as("n3 has 12 s of records after 18 s")
        .isTrue();
    assertThat(sentPerByte(sent, 30)).as("bytes sent for each missing byte").isBetween(1.0, 1.4);
  }

  /** The attempt copies the uncommitted records, which takes more than ten election timeouts. */
  @Test
  void leaderOpensItsNextSegmentOverThinLinks() {
    makeLinksThin();
    for (int i = 0; i < 10; i++) {
      cluster.node("n1").orElseThrow().append(0, record(RECORD_BYTES));
    }
    world.runUntil(world.now() + 100 * MILLI);
    Chain before = partition.chain();

    world.crash("n3");
    world.crash("n1");
    world.start("n1");

    assertThat(world.runUntil(world.now() + 20 * SECOND, () -> !partition.chain().equals(before)))
        .as("a node leads again")
        .isTrue();
  }

  private void makeLinksThin() {
    for (String from : world.ids()) {
      world.ids().forEach(to -> world.network().limit(from, to, BYTES_PER_SECOND));
    }
  }

  private double sentPerByte(long sentBefore, int records) {
    return (double) (world.network().bytesSent() - sentBefore) / (records * RECORD_BYTES);
  }

  private boolean hasAllRecords(String node) {
    return partition.nextOf(node) >= partition.acknowledged();
  }

  /**
   * Lets clients append records at the leader, each after its previous one is committed. They pause
   * at random, so that they do not write in step.
   *
   * @return how long each record took until its commit, in nanoseconds
   */
  private List<Long> write(int count, int bytes, int clients) {
    SimRandom random = new SimRandom(count);
    ArrayDeque<Long> starts = new ArrayDeque<>();
    List<Long> times = new ArrayList<>();
    long first = Math.max(1, partition.acknowledged());
    long deadline = world.now() + 60 * SECOND;
    while (times.size() < count) {
      assertThat(world.now()).as("time, with %s commits", times.size()).isLessThan(deadline);
      if (starts.size() < clients && times.size() + starts.size() < count) {
        cluster.node(cluster.leader(0)).orElseThrow().append(0, record(bytes));
        starts.add(world.now());
      }
      world.runUntil(world.now() + random.between(1, 100 * MILLI / Math.max(50, 2 * clients)));
      while (first + times.size() < partition.acknowledged()) {
        times.add(world.now() - starts.remove());
      }
    }
    return times;
  }

  private static ByteString record(int bytes) {
    return ByteString.copyFromUtf8("x".repeat(bytes));
  }
}
