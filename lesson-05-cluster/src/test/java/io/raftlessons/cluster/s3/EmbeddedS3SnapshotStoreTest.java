package io.raftlessons.cluster.s3;

import static io.raftlessons.cluster.s3.S3Snapshots.OWNER;
import static io.raftlessons.cluster.s3.S3Snapshots.publish;
import static io.raftlessons.cluster.s3.S3Snapshots.read;
import static io.raftlessons.snapshots.TestSnapshots.content;
import static io.raftlessons.snapshots.TestSnapshots.received;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.wire.SnapshotMeta;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the snapshot store over HTTP and with real files. */
class EmbeddedS3SnapshotStoreTest {
  private static final int SEEDS = Integer.getInteger("s3.seeds", 2);
  private static final int SNAPSHOTS = 4;

  @TempDir static Path files;
  private static EmbeddedS3 server;
  private static S3ObjectStore objects;

  @BeforeAll
  static void start() throws IOException {
    server = EmbeddedS3.start(files.resolve("s3"), 0, Optional.empty(), List.of("bucket"));
    objects = new S3ObjectStore(EmbeddedS3Test.config(server, "bucket"));
  }

  @AfterAll
  static void stop() throws IOException {
    objects.close();
    server.close();
  }

  private static S3SnapshotStore open(int destination) {
    return new S3SnapshotStore(
        objects, () -> 5, OWNER, S3Snapshots.options("destination-" + destination, true));
  }

  /** The results of one writer. */
  private record Written(List<SnapshotMeta> published, int superseded) {}

  private static Written write(String name, int seed) throws IOException {
    SplittableRandom random = new SplittableRandom(seed + name.hashCode());
    S3SnapshotStore store = open(seed);
    List<SnapshotMeta> published = new ArrayList<>();
    int superseded = 0;
    for (long index = 1; published.size() + superseded < SNAPSHOTS; index += random.nextInt(3)) {
      byte[] content = content(3000, index);
      SnapshotMeta meta = received(name + "-" + (published.size() + superseded), index, content);
      try {
        published.add(publish(store, meta, content));
      } catch (SnapshotRefusedException e) {
        superseded++;
      }
    }
    return new Written(published, superseded);
  }

  @Test
  void concurrentWritersListOnlyCompleteSnapshots() throws Exception {
    int superseded = 0;
    int published = 0;
    ExecutorService threads = Executors.newFixedThreadPool(2);
    try {
      for (int seed = 0; seed < SEEDS; seed++) {
        int destination = seed;
        Future<Written> one = threads.submit(() -> write("a", destination));
        Future<Written> two = threads.submit(() -> write("b", destination));
        long newest = 0;
        for (Written written : List.of(one.get(), two.get())) {
          superseded += written.superseded();
          published += written.published().size();
          for (SnapshotMeta meta : written.published()) {
            newest = Math.max(newest, meta.getIndex());
          }
        }
        assertWhole(destination, newest);
      }
    } finally {
      threads.shutdownNow();
    }
    assertThat(published).isPositive();
    assertThat(superseded).isPositive();
  }

  private static void assertWhole(int destination, long newest) throws IOException {
    S3SnapshotStore store = open(destination);
    List<SnapshotMeta> named = store.list();
    assertThat(named.get(0).getIndex()).isEqualTo(newest);
    for (SnapshotMeta meta : named) {
      assertThat(read(store, meta.getId())).isEqualTo(content(3000, meta.getIndex()));
    }
    Path group = files.resolve("s3/objects/bucket/destination-" + destination + "/main");
    List<String> versions;
    try (var names = Files.list(group)) {
      versions =
          names
              .map(name -> name.getFileName().toString())
              .filter(name -> name.startsWith("retained_"))
              .sorted()
              .toList();
    }
    assertThat(Files.readString(group.resolve("latest.json"), StandardCharsets.UTF_8))
        .isEqualTo(Files.readString(group.resolve(versions.get(versions.size() - 1))));
  }
}
