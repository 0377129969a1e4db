package io.raftlessons.snapshots;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.membership.Configurations;
import io.raftlessons.membership.MembershipNode;
import io.raftlessons.replication.SegmentedLogStore;
import io.raftlessons.replication.keyvalue.KeyValueCommands;
import io.raftlessons.replication.keyvalue.KeyValueMachine;
import io.raftlessons.runtime.Disk;
import io.raftlessons.runtime.FileStableStore;
import io.raftlessons.runtime.InmemTransport;
import io.raftlessons.runtime.RealDisk;
import io.raftlessons.runtime.RealHost;
import io.raftlessons.runtime.ThreadEventLoop;
import io.raftlessons.wire.Entry;
import io.raftlessons.wire.HardState;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures how long the only server of a group needs to start with a long log, and with a snapshot
 * instead. The measurement ends when the state machine has applied everything. Also measures the
 * bytes that a start reads, and that log and snapshots take with the default settings.
 *
 * <p>Run {@code ./mvnw -q -Pbench -pl lesson-04-snapshots -am test -Dtest=RestartBenchmark}. {@code
 * -Dbench.entries=} sets the length of the log.
 */
class RestartBenchmark {
  private static final int ENTRIES = Integer.getInteger("bench.entries", 1_000_000);
  private static final int BATCH = 1_000;
  private static final int KEYS = 10_000;
  private static final Duration PATIENCE = Duration.ofMinutes(10);

  @TempDir Path directory;

  @Test
  void measureStartWithLogAndWithSnapshot() throws Exception {
    RealDisk disk = new RealDisk(directory);
    fill(disk);
    List<Double> log = new ArrayList<>();
    List<Double> snapshot = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      log.add(seconds(disk, false));
    }
    ReadCounter reads = new ReadCounter();
    seconds(reads.around(disk), false);
    System.out.printf(
        Locale.ROOT, "a start reads the log %.2f times%n", 1.0 * reads.bytes.get() / logBytes());
    seconds(disk, true);
    for (int i = 0; i < 3; i++) {
      snapshot.add(seconds(disk, false));
    }
    log.sort(null);
    snapshot.sort(null);
    System.out.printf(
        Locale.ROOT,
        "%d entries, %d keys: start with only the log %.2f s, with a snapshot %.2f s"
            + " (medians of 3)%n",
        ENTRIES,
        KEYS,
        log.get(1),
        snapshot.get(1));
  }

  @Test
  void measureBytesWithLargeCommands() throws Exception {
    measureBytes(SnapshotConfig.defaults(), 32, 64_000, 16_000);
  }

  @Test
  void measureBytesWithSmallCommands() throws Exception {
    // The short interval lets a few seconds stand for hours of a light load.
    measureBytes(SnapshotConfig.defaults().withInterval(Duration.ofMillis(20)), 32, ENTRIES, 200);
  }

  private void measureBytes(SnapshotConfig config, int stateMib, int commands, int commandBytes)
      throws Exception {
    FixedSizeMachine machine = new FixedSizeMachine(stateMib << 10);
    byte[] command = new byte[commandBytes];
    long largestLog = 0;
    Disk disk = new RealDisk(directory);
    try (RealHost host = new RealHost("s1", new InmemTransport("s1"), disk);
        FileStableStore stable = new FileStableStore(disk, "");
        SegmentedLogStore log =
            SegmentedLogStore.open(disk, SegmentedLogStore.Options.defaults("log"))) {
      MembershipNode.bootstrapCluster(stable, log, Configurations.ofVoters(List.of("s1")));
      SnapshotStore snapshots =
          FileSnapshotStore.open(
              disk, host::wallClockMillis, FileSnapshotStore.Options.defaults(""));
      Raft.Setup setup = Raft.Setup.reference(RaftConfig.defaults("s1"), config);
      try (Raft raft = Raft.create(setup, machine, log, stable, snapshots, host)) {
        await().until(() -> raft.indexes().lastApplied() > 1);
        for (int i = 1; i <= commands; i++) {
          CompletableFuture<?> applied = raft.apply(command, PATIENCE);
          if (i % 200 == 0) {
            applied.join();
            largestLog = Math.max(largestLog, logBytes());
          }
        }
      }
    }
    double logToState = 1.0 * largestLog / (stateMib << 20);
    double written = 1.0 * machine.snapshotBytes.get() / machine.commandBytes.get();
    System.out.printf(
        Locale.ROOT,
        "%d commands of %d bytes, state of %d MiB: the log takes up to %.1f times the state,"
            + " snapshots write %.2f times the commands%n",
        commands,
        commandBytes,
        stateMib,
        logToState,
        written);
    assertThat(logToState).as("largest log against state").isLessThan(8);
    assertThat(written).as("snapshots against commands").isLessThan(1);
  }

  private long logBytes() {
    File[] segments = directory.resolve("log").toFile().listFiles((in, n) -> n.endsWith(".log"));
    return Arrays.stream(requireNonNull(segments)).mapToLong(File::length).sum();
  }

  private static void fill(RealDisk disk) throws Exception {
    FileStableStore stable = new FileStableStore(disk, "");
    ThreadEventLoop preallocation = new ThreadEventLoop("prealloc");
    try (SegmentedLogStore log = log(disk, preallocation)) {
      MembershipNode.bootstrapCluster(stable, log, Configurations.ofVoters(List.of("s1")));
      stable.save(HardState.newBuilder().setCurrentTerm(1).build());
      byte[] open = KeyValueCommands.openSession();
      List<Entry> batch = new ArrayList<>();
      for (int i = 2; i <= ENTRIES; i++) {
        byte[] command =
            i == 2
                ? open
                : KeyValueCommands.inSession(
                    KeyValueCommands.put("key-" + i % KEYS, "value-" + i), 2, i, i);
        batch.add(
            Entry.newBuilder()
                .setIndex(i)
                .setTerm(1)
                .setTime(1)
                .setData(ByteString.copyFrom(command))
                .build());
        if (batch.size() == BATCH || i == ENTRIES) {
          log.write(batch.get(0).getIndex(), batch);
          batch.clear();
        }
      }
      log.sync();
    }
    stable.close();
    preallocation.close();
  }

  private static SegmentedLogStore log(RealDisk disk, ThreadEventLoop preallocation)
      throws IOException {
    return SegmentedLogStore.open(disk, preallocation, SegmentedLogStore.Options.defaults("log"));
  }

  /** Returns the time from the opening of the stores until all entries are applied. */
  private static double seconds(Disk disk, boolean takeSnapshot) throws Exception {
    long begun = System.nanoTime();
    InmemTransport transport = new InmemTransport("s1");
    double took;
    try (RealHost host = new RealHost("s1", transport, disk)) {
      FileStableStore stable = new FileStableStore(disk, "");
      SegmentedLogStore log =
          SegmentedLogStore.open(
              disk, host.loop("prealloc"), SegmentedLogStore.Options.defaults("log"));
      SnapshotConfig bounds =
          new SnapshotConfig(
              Long.MAX_VALUE, Duration.ofHours(1), 0, SnapshotConfig.MAX_CHUNK_BYTES, 64L << 20);
      Raft raft =
          Raft.create(
              Raft.Setup.reference(RaftConfig.defaults("s1"), bounds),
              new KeyValueMachine(),
              log,
              stable,
              FileSnapshotStore.open(
                  disk, host::wallClockMillis, FileSnapshotStore.Options.defaults("")),
              host);
      await()
          .atMost(PATIENCE)
          .pollInterval(Duration.ofMillis(5))
          .until(() -> raft.indexes().lastApplied() > ENTRIES);
      took = (System.nanoTime() - begun) / 1e9;
      if (takeSnapshot) {
        assertThat(raft.snapshot().get(1, TimeUnit.MINUTES).getIndex()).isGreaterThan(ENTRIES);
        await().atMost(PATIENCE).until(() -> log.firstIndex() != 1);
      }
      raft.shutdown().get(1, TimeUnit.MINUTES);
      log.close();
      stable.close();
    }
    return took;
  }
}
