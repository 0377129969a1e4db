package io.raftlessons.cluster.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.io.MoreFiles;
import io.raftlessons.cluster.launcher.ThreeNodes;
import io.raftlessons.cluster.s3.EmbeddedS3;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Tag("cluster")
class DeletedDirectoryTest {
  @TempDir Path temporary;

  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void clusterWithoutItsDirectoryUploadsItsMemoryAndEnds() throws Exception {
    Path data = temporary.resolve("raft-data");
    try (ThreeNodes cluster = new ThreeNodes(data);
        EmbeddedS3 store =
            EmbeddedS3.start(
                temporary.resolve("s3"), cluster.s3Port(), Optional.empty(), List.of("raft"))) {
      cluster.useS3();
      cluster.set(
          "RAFT_WORKER__SNAPSHOTS__AWS_ENDPOINT_URL", "http://127.0.0.1:" + cluster.s3Port());
      cluster.set("RAFT_WORKER__SNAPSHOTS__AWS_ACCESS_KEY_ID", store.credentials().accessKeyId());
      cluster.set(
          "RAFT_WORKER__SNAPSHOTS__AWS_SECRET_ACCESS_KEY", store.credentials().secretAccessKey());
      cluster.up("--detach", "--nodes", "1");
      cluster.done("snapshot"); // The next regular upload is a minute away.
      Ingresses ingresses = new Ingresses(cluster);
      await()
          .atMost(ThreeNodes.TIMEOUT)
          .until(
              () -> ingresses.post(1, "KeyValue/k/put", "\"last-write\"", Optional.empty()),
              Ingresses.Attempt.Answered.class::isInstance);
      List<ProcessHandle> processes = cluster.processes();

      Files.move(data, temporary.resolve("trash"));
      ThreeNodes.awaitEndOf(processes);

      assertThat(data).doesNotExist();
      assertThat(cluster.done("snapshots")).contains("newest", "manual");
      cluster.done("restore", "--from-s3");
      Path restored = MoreFiles.listFiles(data.resolve("node-1/snapshots")).get(0);
      assertThat(restored.resolve("state.bin"))
          .content(StandardCharsets.ISO_8859_1)
          .contains("last-write");
    }
  }
}
