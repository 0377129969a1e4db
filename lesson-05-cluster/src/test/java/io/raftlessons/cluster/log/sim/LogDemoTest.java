package io.raftlessons.cluster.log.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.log.Chain;
import io.raftlessons.cluster.log.LogConfig;
import io.raftlessons.cluster.log.Segment;
import io.raftlessons.cluster.log.TestedLog;
import io.raftlessons.sim.SimWorld;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/**
 * Prints how the log of a partition grows while its leaders crash. Each line is a segment.
 *
 * <pre>./mvnw -q -pl lesson-05-cluster -am test -Dtest=LogDemoTest</pre>
 */
class LogDemoTest {
  private static final long MILLI = 1_000_000;

  private final SimLogCluster cluster =
      new SimLogCluster(
          7, new SimLogCluster.Settings(3, 1, LogConfig.defaults(), 65_536), TestedLog.PARTS);
  private final SimWorld world = cluster.world();
  private final PartitionChecks log = cluster.partition(0);
  private int appended;
  private boolean done;

  private String leader() {
    return cluster.leader(0);
  }

  /** Appends a record every 20 ms, at whatever node leads. */
  private void append() {
    if (!done) {
      ByteString record = ByteString.copyFromUtf8("record " + ++appended);
      cluster.node(leader()).ifPresent(node -> node.append(0, record));
    }
    world.after(20 * MILLI, this::append);
  }

  private void untilSegment(int number) {
    assertThat(
            world.runUntil(
                world.now() + 5_000 * MILLI, () -> log.chain().segments().size() == number))
        .as("a segment is opened within 5 s")
        .isTrue();
  }

  @Test
  void logGrowsWhileItsLeadersCrash() {
    world.ids().forEach(world::start);
    world.after(0, this::append);
    untilSegment(1);
    StringBuilder times = new StringBuilder();
    for (int crash = 1; crash <= 3; crash++) {
      world.runUntil(world.now() + 1_000 * MILLI);
      String crashed = leader();
      long since = world.now();
      world.crash(crashed);
      untilSegment(crash + 1);
      assertThat(leader()).as("the leader after the crash of " + crashed).isNotEqualTo(crashed);
      times.append(
          String.format(
              Locale.ROOT,
              "%s crashed, and %s led after %d ms%n",
              crashed,
              leader(),
              (world.now() - since) / MILLI));
      world.start(crashed);
    }
    world.runUntil(world.now() + 1_000 * MILLI);
    done = true;
    world.runUntil(world.now() + 1_000 * MILLI);
    System.out.println(text(log.chain()) + times);
    assertThat(log.complete(world.ids())).as("every node has delivered all records").isTrue();
  }

  private static String text(Chain chain) {
    StringBuilder text = new StringBuilder("first record  leader  copies on\n");
    for (Segment segment : chain.segments()) {
      text.append(
          String.format(
              Locale.ROOT,
              "%12d  %-6s  %s%n",
              segment.base(),
              segment.writer(),
              String.join(" ", segment.disks().keySet())));
    }
    return text.toString();
  }
}
