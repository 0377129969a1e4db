package io.raftlessons.cluster.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.released.ReleasedData.Exchange;
import io.raftlessons.cluster.s3.StoredSnapshot;
import io.raftlessons.replication.keyvalue.wire.KeyValueCommand;
import io.raftlessons.replication.keyvalue.wire.Reply;
import io.raftlessons.wire.Entry;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that the current program can open the data of a released program, unchanged or by a
 * migration. If this test fails, fix the program and do not change the recorded answers.
 */
@Tag("slow")
@Tag("cluster")
class ReleasedDataTest {
  /** The data of the release that ran the built-in services in the Raft group. */
  private static final ReleasedData IN_THE_RAFT_GROUP = new ReleasedData("2b3c005");

  @TempDir Path temporary;

  @ParameterizedTest
  @MethodSource("io.raftlessons.cluster.released.ReleasedData#builtIn")
  void releasedDataDirectoryGivesTheRecordedAnswers(ReleasedData data) throws Exception {
    data.copyDirectory(temporary);
    try (ReopenedCluster cluster = new ReopenedCluster(temporary, data.written())) {
      if (data.equals(IN_THE_RAFT_GROUP)) {
        assertSessionsRemember(cluster);
      }
      assertFinalState(cluster, data);
    }
  }

  @ParameterizedTest
  @MethodSource("io.raftlessons.cluster.released.ReleasedData#builtIn")
  void releasedBackupRestoresToTheRecordedAnswers(ReleasedData data) throws Exception {
    Path restored = new RestoredCluster(data, temporary).fromBackup();
    try (ReopenedCluster cluster = new ReopenedCluster(restored, data.written())) {
      assertSameAnswers(cluster, data.answersAtTheSnapshot());
    }
  }

  @ParameterizedTest
  @MethodSource("io.raftlessons.cluster.released.ReleasedData#builtIn")
  void releasedBucketRestoresToTheRecordedAnswers(ReleasedData data) throws Exception {
    Path restored = new RestoredCluster(data, temporary).fromBucket();
    try (ReopenedCluster cluster = new ReopenedCluster(restored, data.written())) {
      if (data.hasLastUpload()) {
        assertFinalState(cluster, data);
      } else {
        assertSameAnswers(cluster, data.answersAtTheSnapshot());
      }
    }
  }

  @ParameterizedTest
  @MethodSource("io.raftlessons.cluster.released.ReleasedData#withHistory")
  void releasedHistoryRestoresToTheManualSnapshot(ReleasedData data) throws Exception {
    Path restored = new RestoredCluster(data, temporary).fromBucket(ReleasedDataTest::lastManual);
    try (ReopenedCluster cluster = new ReopenedCluster(restored, data.written())) {
      assertSameAnswers(cluster, data.answersAtTheSnapshot());
    }
  }

  private static Optional<String> lastManual(List<StoredSnapshot> listed) {
    List<StoredSnapshot> manual =
        listed.stream().filter(snapshot -> snapshot.reason().equals("manual")).toList();
    assertThat(manual).hasSize(2);
    return Optional.of(manual.get(0).id());
  }

  @ParameterizedTest
  @MethodSource("io.raftlessons.cluster.released.ReleasedData#library")
  void groupsOfAReleasedLibraryKeepTheirMembersAndCommands(ReleasedData data) throws Exception {
    data.copyDirectory(temporary);
    for (String name : List.of("bootstrapped", "imported")) {
      try (EmbeddedGroup group = new EmbeddedGroup(temporary.resolve(name), 3)) {
        group.submit(0, " three");
        assertThat(List.of(0, 1, 2))
            .as(name)
            .map(group::read)
            .containsOnly("snapshot one two three");
      }
    }
  }

  /** Three nodes of 0.10 have written this data in the region fa_IR, without a bucket. */
  @Test
  void directoryWithRegionalDigitsOpensWhole() throws Exception {
    ReleasedData data = new ReleasedData("0.10.0/persian");
    data.copyDirectory(temporary);
    try (ReopenedCluster cluster = new ReopenedCluster(temporary, data.written())) {
      // The reads come first, because a repeated write would replace a lost one.
      assertSameAnswers(
          cluster,
          data.answersAtTheEnd().stream().filter(one -> one.method().equals("GET")).toList());
      assertFinalState(cluster, data);
      assertThat(cluster.chainWarnings()).isEmpty();
    }
  }

  /**
   * One node of 0.10 has added 100 to six counters in the region fa_IR, taken a snapshot, and added
   * 1. Then 0.11 has overlooked the last additions, and added 5.
   */
  @Test
  void directoryWithASecondLogKeepsItsStateAndWarns() throws Exception {
    ReleasedData data = new ReleasedData("0.11.0/second-log");
    data.copyDirectory(temporary);
    try (ReopenedCluster cluster = new ReopenedCluster(temporary, data.written())) {
      assertSameAnswers(cluster, data.answersAtTheEnd());
      assertThat(cluster.chainWarnings()).singleElement().asString().contains("may be missing");
    }
  }

  /** Checks the final state, and that the cluster remembers the idempotency keys of both phases. */
  private static void assertFinalState(ReopenedCluster cluster, ReleasedData data)
      throws Exception {
    assertSameAnswers(
        cluster,
        data.answersAtTheSnapshot().stream()
            .filter(exchange -> !exchange.idempotencyKey().isEmpty())
            .toList());
    assertSameAnswers(cluster, data.answersAtTheEnd());
  }

  /**
   * Repeats the requests and compares the answers. The reads are the last requests, so they show
   * whether a repeated write took effect twice.
   */
  private static void assertSameAnswers(ReopenedCluster cluster, List<Exchange> recorded)
      throws Exception {
    List<Exchange> repeatable = recorded.stream().filter(Exchange::repeatable).toList();
    assertThat(repeatable).isNotEmpty();
    assertThat(cluster.repeat(repeatable)).containsExactlyElementsOf(repeatable);
  }

  /**
   * Repeats the last command of each session, as a node does if it got no answer. The state machine
   * must return the recorded replies. The last commands in the log are additions to {@code
   * Counter/last-1} to {@code last-4}.
   */
  private static void assertSessionsRemember(ReopenedCluster cluster) throws Exception {
    Map<String, String> recorded = new TreeMap<>();
    for (Exchange exchange : IN_THE_RAFT_GROUP.answersAtTheEnd()) {
      if (exchange.path().matches("/Counter/last-./add")) {
        recorded.put(exchange.path(), exchange.answer());
      }
    }
    Map<String, String> repeated = new TreeMap<>();
    for (Entry entry : cluster.log()) {
      if (entry.getType() == Entry.Type.COMMAND) {
        KeyValueCommand command = KeyValueCommand.parseFrom(entry.getData());
        String key = command.getRequest().getAdd().getKey();
        if (key.startsWith("Counter/last-")) {
          Reply reply = Reply.parseFrom(cluster.append(command.toByteArray()));
          repeated.put("/" + key + "/add", "200 " + reply.getText());
        }
      }
    }
    assertThat(repeated).hasSize(4).isEqualTo(recorded);
  }
}
