package io.raftlessons.snapshots;

import com.google.protobuf.ByteString;
import io.raftlessons.replication.Applied;
import io.raftlessons.replication.OpenCalls;
import io.raftlessons.replication.Replica;
import io.raftlessons.replication.ServerFuture;
import io.raftlessons.runtime.EventLoop;
import io.raftlessons.runtime.Host;
import io.raftlessons.runtime.Reasons;
import io.raftlessons.snapshots.RestoreEffect.ReadPart;
import io.raftlessons.snapshots.RestoreEffect.RestoreDone;
import io.raftlessons.snapshots.RestoreEffect.RestoreFailed;
import io.raftlessons.wire.SnapshotMeta;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * The callers of {@link Raft#restore}, with their snapshots. A snapshot is read on a separate loop,
 * because its stream may block for any time.
 */
final class RestoreCalls {
  private static final byte[] NOTHING = new byte[0];

  private static final class Call extends ServerFuture<Applied> {
    final SnapshotMeta meta;
    final InputStream state;
    final SnapshotChecksum checksum = new SnapshotChecksum();
    long offset;

    Call(Replica replica, SnapshotMeta meta, InputStream state) {
      super(replica);
      this.meta = meta;
      this.state = state;
    }

    ByteString read(int bytes) throws IOException {
      byte[] data = state.readNBytes(bytes);
      offset += data.length;
      checksum.update(ByteBuffer.wrap(data));
      if (data.length < bytes) {
        throw new IOException(
            "the stream ends after " + offset + " bytes, but the meta says " + meta.getSize());
      }
      if (offset == meta.getSize()) {
        if (state.read() >= 0) {
          throw new IOException("the stream has more than the " + offset + " bytes in the meta");
        }
        long found = checksum.value();
        if (found != meta.getChecksum()) {
          throw new IOException(
              String.format(
                  "the stream has checksum %016x, but the meta says %016x",
                  found, meta.getChecksum()));
        }
      }
      return ByteString.copyFrom(data);
    }
  }

  private final Replica replica;
  private final Restores restores;
  private final boolean keepsSnapshots;
  private final EventLoop loop;
  private final OpenCalls<Call> calls;

  /**
   * @param store this server's snapshot store
   */
  RestoreCalls(Host host, Replica replica, Restores restores, SnapshotStore store) {
    this.replica = replica;
    this.restores = restores;
    keepsSnapshots = !(store instanceof DiscardSnapshotStore);
    loop = host.loop("restore");
    calls = new OpenCalls<>(replica);
    replica.on(ReadPart.class, this::read);
    replica.on(
        RestoreDone.class,
        done ->
            calls.end(done.requestId(), call -> call.succeed(new Applied(done.index(), NOTHING))));
    replica.on(RestoreFailed.class, failed -> calls.fail(failed.requestId(), failed.why()));
  }

  /** Implements {@link Raft#restore}. May be called on any thread. */
  CompletableFuture<Applied> restore(SnapshotMeta meta, InputStream state, Duration timeout) {
    if (!keepsSnapshots) {
      throw new IllegalStateException("a restore needs a snapshot store that keeps snapshots");
    }
    if (meta.getSize() < 0 || meta.getIndex() < 0 || timeout.isNegative()) {
      throw new IllegalArgumentException(
          "size, index and timeout must not be negative: " + meta + timeout);
    }
    return calls.make(
        new Call(replica, meta, state),
        (step, id) ->
            restores.restore(
                step, new Restores.Request(id, meta, OpenCalls.deadline(step.now(), timeout))));
  }

  private void read(ReadPart wanted) {
    Call call = calls.get(wanted.requestId());
    if (call != null) {
      loop.execute(() -> read(call, wanted));
    }
  }

  private void read(Call call, ReadPart wanted) {
    try {
      ByteString data = call.read(wanted.bytes());
      replica.answer(step -> restores.partRead(step, wanted.requestId(), data));
    } catch (Throwable e) {
      RestoreException why = RestoreException.nothingDone(Reasons.of(e));
      why.initCause(e);
      replica.answer(step -> restores.giveUp(step, wanted.requestId(), why));
    }
  }
}
