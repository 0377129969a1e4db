package io.raftlessons.snapshots;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Role;
import io.raftlessons.wire.SnapshotMeta;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a server with real threads after a restore has timed out in a read of its stream. */
class StalledRestoreTest {
  /** Less than the time for which a host waits for a busy loop when it is closed. */
  private static final Duration SOON = Duration.ofSeconds(4);

  private static final byte[] BACKUP = new byte[100];

  /** Blocks in each read until the test releases it, and then returns one byte. */
  private static final class StalledStream extends InputStream {
    final Semaphore release = new Semaphore(0);
    final AtomicInteger reads = new AtomicInteger();
    final CompletableFuture<Thread> reader = new CompletableFuture<>();
    volatile boolean disturbed;

    @Override
    public int read() {
      reads.incrementAndGet();
      reader.complete(Thread.currentThread());
      release.acquireUninterruptibly();
      disturbed |= Thread.currentThread().isInterrupted();
      return 0;
    }

    @Override
    public int read(byte[] bytes, int from, int length) {
      bytes[from] = (byte) read();
      return 1;
    }

    @Override
    public void close() {
      disturbed = true;
    }
  }

  private final StalledStream stalled = new StalledStream();
  private Raft raft;

  private static SnapshotMeta meta() {
    SnapshotChecksum checksum = new SnapshotChecksum();
    checksum.update(ByteBuffer.wrap(BACKUP));
    return SnapshotMeta.newBuilder().setSize(BACKUP.length).setChecksum(checksum.value()).build();
  }

  @BeforeEach
  void letRestoreTimeOut(@TempDir Path directory) throws IOException {
    raft =
        Raft.builder(RaftConfig.defaults("s1"))
            .bootstrap()
            .open(directory, new ManualCluster.Lines());
    await().until(() -> raft.state() == Role.LEADER);
    // On a busy machine, a restore may time out before its first read.
    while (!stalled.reader.isDone()) {
      assertThat(raft.restore(meta(), stalled, Duration.ofMillis(100)))
          .failsWithin(SOON)
          .withThrowableThat()
          .withCauseInstanceOf(RestoreException.class);
    }
  }

  @AfterEach
  void close() throws IOException {
    stalled.release.release(1_000);
    raft.close();
  }

  @Test
  void stalledReadDelaysNeitherNextRestoreNorShutdown() {
    assertThat(raft.restore(meta(), new ByteArrayInputStream(BACKUP), Duration.ZERO))
        .succeedsWithin(SOON);
    assertThat(raft.shutdown()).succeedsWithin(SOON);
  }

  @Test
  void serverBeginsNoReadAfterTimeoutAndLeavesStreamAlone() throws Exception {
    stalled.release.release(1_000);
    raft.close();
    stalled.reader.join().join(SOON.toMillis());
    assertThat(stalled.reader.join().isAlive()).isFalse();
    assertThat(stalled.reads).hasValue(1);
    assertThat(stalled.disturbed).isFalse();
  }
}
