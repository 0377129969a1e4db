package io.raftlessons.cluster.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.backup.BackupFile;
import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.ClusterIdentity;
import io.raftlessons.cluster.config.ConfigLoader;
import io.raftlessons.cluster.launcher.Commands;
import io.raftlessons.cluster.node.Restoration;
import io.raftlessons.cluster.released.ReleasedData.Exchange;
import io.raftlessons.cluster.s3.EmbeddedS3;
import io.raftlessons.cluster.s3.S3SnapshotStore;
import io.raftlessons.replication.keyvalue.wire.KeyValueCommand;
import io.raftlessons.replication.keyvalue.wire.Reply;
import io.raftlessons.wire.Entry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that the current program can open the data of a released program, unchanged or by a
 * migration. If this test fails, fix the program and do not change the recorded answers.
 */
class ReleasedDataTest {
  @TempDir Path temporary;

  private Path released;
  private Path restored;
  private ClusterConfig config;
  private ClusterIdentity identity;

  @BeforeEach
  void prepare() throws Exception {
    released = Files.createDirectory(temporary.resolve("released"));
    restored = Files.createDirectory(temporary.resolve("restored"));
    Commands commands = new Commands(released);
    commands.environment.remove("RAFT_WORKER__SNAPSHOTS__DESTINATION");
    config = ConfigLoader.load(Map.of(), commands.environment);
    identity = ClusterIdentity.create("restored").afterBootstrap();
    Files.writeString(restored.resolve(ClusterIdentity.FILE), identity.json());
  }

  @Test
  void releasedDataDirectoryGivesTheRecordedAnswers() throws Exception {
    ReleasedData.copyDirectory(released);
    try (ReopenedCluster cluster = new ReopenedCluster(released)) {
      assertSessionsRemember(cluster);
      assertSameAnswers(
          cluster,
          ReleasedData.answersAtTheSnapshot().stream()
              .filter(exchange -> !exchange.idempotencyKey().isEmpty())
              .toList());
      assertSameAnswers(cluster, ReleasedData.answersAtTheEnd());
    }
  }

  @Test
  void releasedBackupRestoresToTheRecordedAnswers() throws Exception {
    try (BackupFile backup = BackupFile.open(ReleasedData.copyBackup(temporary))) {
      new Restoration(config, identity).makeNodes(restored, backup);
    }
    assertRestored();
  }

  @Test
  void releasedBucketRestoresToTheRecordedAnswers() throws Exception {
    ReleasedData.copyBucket(released);
    try (EmbeddedS3 store = EmbeddedS3.start(config);
        S3SnapshotStore snapshots = S3SnapshotStore.ofLostCluster(config)) {
      assertThat(store.endpoint()).isEqualTo(config.s3Endpoint());
      new Restoration(config, identity).makeNodes(restored, snapshots);
    }
    assertRestored();
  }

  private void assertRestored() throws Exception {
    try (ReopenedCluster cluster = new ReopenedCluster(restored)) {
      assertSameAnswers(cluster, ReleasedData.answersAtTheSnapshot());
    }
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
    for (Exchange exchange : ReleasedData.answersAtTheEnd()) {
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
