package io.raftlessons.cluster.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlessons.cluster.config.Settings.Listener;
import io.raftlessons.cluster.http.LocalHttp;
import io.raftlessons.cluster.launcher.ThreeNodes;
import io.raftlessons.cluster.s3.EmbeddedS3;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Deletes the directories of nodes, and restores their data from snapshots. */
@Tag("slow")
@Tag("cluster")
class SnapshotsTest {
  private static final JsonMapper JSON = new JsonMapper();

  @TempDir Path temporary;

  private Path data;
  private ThreeNodes cluster;
  private Ingresses ingresses;
  private long counted;

  @BeforeEach
  void prepare() throws IOException {
    data = temporary.resolve("raft-data");
    cluster = new ThreeNodes(data);
    cluster.useS3();
    cluster.set("RAFT_WORKER__SNAPSHOTS__SNAPSHOT_INTERVAL_NUM_RECORDS", "10");
    ingresses = new Ingresses(cluster);
  }

  @AfterEach
  void noProcessIsLeft() {
    cluster.close();
  }

  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void lostNodesAndLostClustersCanBeRestored() throws Exception {
    cluster.up("--detach");
    assertThat(cluster.run("restore", "--from-s3").err()).contains("not overwritten");
    if (cluster.leaderOnceAllAgree(List.of(1, 2, 3)).equals("node-3")) {
      cluster.done("transfer", "1"); // Node 3 will lose its data, so it must not be the leader.
    }
    count(25);
    assertThat(cluster.done("snapshot")).contains("uploaded to s3://raft/snapshots");
    count(15); // The next snapshot truncates the log, because this one is in the bucket.
    assertThat(cluster.done("snapshot")).contains("uploaded to s3://raft/snapshots");

    // Lose one directory.
    assertThat(cluster.done("kill", "3")).contains("was killed");
    cluster.loseDirectory(3);
    count(10);
    assertThat(cluster.done("remove", "3")).contains("node-3 is removed");
    assertThat(cluster.done("add", "3")).contains("node-3 is a voter");
    assertThat(value(3)).isEqualTo(counted);
    try (Stream<Path> snapshots = Files.list(data.resolve("node-3").resolve("snapshots"))) {
      assertThat(snapshots)
          .as("the leader has sent a snapshot, because its log is truncated")
          .isNotEmpty();
    }

    // Lose all directories, including writes after the last snapshot.
    Path backup = temporary.resolve("backup.zip");
    assertThat(cluster.done("backup", backup.toString())).contains("is a backup of the cluster");
    assertThat(cluster.run("backup", backup.toString()).err()).contains("already exists");
    count(1);
    assertThat(cluster.done("snapshot")).contains("uploaded to s3://raft/snapshots");
    assertThat(cluster.done("status")).contains("s3://raft/snapshots lacks no write");
    count(1); // Only the stop uploads this write.
    long inBucket = counted;
    assertThat(cluster.done("down")).contains("stopped");
    assertThat(cluster.done("snapshots")).contains("cluster raft-lessons in s3://raft/snapshots");
    for (int node : List.of(1, 2, 3)) {
      cluster.loseDirectory(node);
    }
    assertThat(cluster.run("restore", backup.toString()).err()).contains("not overwritten");
    Files.delete(data.resolve("cluster.json"));
    assertThat(cluster.done("restore", "--from-s3")).contains("restored cluster raft-lessons");
    cluster.up("--detach");
    for (int node : List.of(1, 2, 3)) {
      assertThat(value(node)).isEqualTo(inBucket);
    }
    counted = inBucket;
    count(1);
    assertThat(cluster.done("snapshot"))
        .as("the new cluster owns the bucket")
        .contains("uploaded to s3://");
  }

  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  @Tag("release")
  void clusterWorksWithoutItsBucketAndUploadsSnapshotsLater() throws Exception {
    AwsBasicCredentials user = AwsBasicCredentials.create("somebody", "a-secret-of-somebody");
    cluster.set("RAFT_WORKER__SNAPSHOTS__AWS_ENDPOINT_URL", "http://127.0.0.1:" + cluster.s3Port());
    cluster.set("RAFT_WORKER__SNAPSHOTS__AWS_ACCESS_KEY_ID", user.accessKeyId());
    cluster.set("RAFT_WORKER__SNAPSHOTS__AWS_SECRET_ACCESS_KEY", user.secretAccessKey());
    assertThat(cluster.up("--detach"))
        .contains("warning: cannot upload snapshots to s3://raft/snapshots: no answer");
    count(25);
    int leader = ThreeNodes.numberOf(cluster.leaderOnceAllAgree(List.of(1, 2, 3)));
    await()
        .atMost(ThreeNodes.TIMEOUT)
        .until(() -> !archive(leader).path("problem").asString("").isEmpty());
    // The node may report the problem before it has taken a snapshot.
    await()
        .atMost(ThreeNodes.TIMEOUT)
        .until(() -> health(leader).path("last_snapshot_index").asLong(0) > 0);
    assertThat(health(leader).path("status").asString("")).isEqualTo("ok");
    assertThat(cluster.run("snapshot").err())
        .contains("could not be uploaded to s3://raft/snapshots");
    assertThat(metrics(leader)).containsPattern("raft_snapshot_archive_up\\{[^}]*} 0.0");
    count(1);

    try (EmbeddedS3 store =
        EmbeddedS3.start(
            temporary.resolve("s3"), cluster.s3Port(), Optional.of(user), List.of("raft"))) {
      assertThat(store.credentials()).isEqualTo(user);
      await()
          .atMost(ThreeNodes.TIMEOUT)
          .until(() -> archive(leader).path("newest_index").asLong(0) > 0);
      assertThat(archive(leader).path("problem").isNull()).isTrue();
      assertThat(cluster.done("snapshots")).contains("cluster raft-lessons in s3://raft/snapshots");
    }
    for (int node : List.of(1, 2, 3)) {
      assertThat(cluster.done("logs", "" + node, "--lines", "5000"))
          .doesNotContain(user.secretAccessKey());
    }
    var down = cluster.run("down");
    assertThat(down.out()).contains("stopped", "warning: the last upload");
    assertThat(down.code()).isOne();
  }

  /**
   * Increments a counter at different nodes. The idempotency keys make each addition count once.
   */
  private void count(int additions) {
    for (int i = 0; i < additions; i++) {
      long next = counted + 1;
      String key = "count-" + next;
      await()
          .atMost(ThreeNodes.TIMEOUT)
          .pollDelay(Duration.ZERO)
          .until(
              () -> ingresses.post(1 + (int) (next % 2), "Counter/c/add", "1", Optional.of(key)),
              new Ingresses.Attempt.Answered(Long.toString(next))::equals);
      counted = next;
    }
  }

  private long value(int node) {
    return await()
                .atMost(ThreeNodes.TIMEOUT)
                .until(
                    () -> ingresses.post(node, "Counter/c/get", "", Optional.empty()),
                    Ingresses.Attempt.Answered.class::isInstance)
            instanceof Ingresses.Attempt.Answered answer
        ? Long.parseLong(answer.body())
        : -1;
  }

  private JsonNode health(int node) throws IOException, InterruptedException {
    return JSON.readTree(admin(node, "/health"));
  }

  private JsonNode archive(int node) throws IOException, InterruptedException {
    return health(node).path("archive");
  }

  private String metrics(int node) throws IOException, InterruptedException {
    return admin(node, "/metrics");
  }

  private String admin(int node, String path) throws IOException, InterruptedException {
    return LocalHttp.get(cluster.port(node, Listener.ADMIN), path);
  }
}
