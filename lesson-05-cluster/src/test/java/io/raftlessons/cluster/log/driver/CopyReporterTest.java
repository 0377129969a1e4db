package io.raftlessons.cluster.log.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.log.Segment;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class CopyReporterTest {
  private static final long MILLI = 1_000_000;
  private static final List<String> VOTERS = List.of("n1", "n2", "n3");

  private final PeerContacts peers = new PeerContacts();
  private final List<String> lines = new ArrayList<>();

  private CopyReporter reporter(String node, long disk) {
    return new CopyReporter(new LogNode.Identity(node, 0, disk), 2, 300 * MILLI, peers, lines::add);
  }

  /** Returns a segment of n1 with copies on disks that have the id 1. */
  private static Segment on(String... nodes) {
    SortedMap<String, Long> disks = new TreeMap<>();
    List.of(nodes).forEach(node -> disks.put(node, 1L));
    return new Segment("a", 1, 1, "n1", 2, disks);
  }

  @Test
  void leaderWritesOneLineWhenACopyStopsToCountAndOneWhenItCountsAgain() {
    CopyReporter leader = reporter("n1", 1);
    leader.report(on("n1", "n2", "n3"), VOTERS, 0);
    peers.sent("n3", 0);
    leader.report(on("n1", "n2"), VOTERS, 400 * MILLI);
    leader.report(on("n1", "n2"), VOTERS, 500 * MILLI);
    leader.report(on("n1", "n2", "n3"), VOTERS, 600 * MILLI);
    leader.report(on("n1", "n2", "n3"), VOTERS, 700 * MILLI);
    assertThat(lines)
        .containsExactly(
            "n1: the copy of partition 2 on n3 does not count: no message has come from n3 for 400 ms",
            "n1: the copy of partition 2 on n3 counts: n1 has opened a segment that includes it");
  }

  @Test
  void copyThatStaysOutIsReportedOnceMoreWithItsRoundTrip() {
    CopyReporter leader = reporter("n1", 1);
    peers.measured("n3", 450 * MILLI);
    for (long seconds = 0; seconds < 200; seconds++) {
      leader.report(on("n1", "n2"), VOTERS, seconds * 1_000 * MILLI);
    }
    assertThat(lines).hasSize(2);
    assertThat(lines.get(1)).contains("still", "took 450 ms", "election-timeout, which is 300 ms");
  }

  @Test
  void followerReportsOnlyItsOwnCopy() {
    reporter("n2", 1).report(on("n1", "n2"), VOTERS, 0);
    reporter("n3", 1).report(on("n1", "n2"), VOTERS, 0);
    assertThat(lines).singleElement().asString().startsWith("n3: ").contains("confirm in time");
  }

  @Test
  void nodeWithANewDiskNamesTheDiskAsTheReason() {
    reporter("n3", 7).report(on("n1", "n2", "n3"), VOTERS, 0);
    assertThat(lines).singleElement().asString().endsWith("opened with another disk of n3");
  }
}
