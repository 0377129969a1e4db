package io.raftlessons.cluster.operator;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.raftlessons.cluster.operator.OperatorClient.PieceReceiver;
import io.raftlessons.cluster.operator.wire.ReadSnapshotRequest;
import io.raftlessons.cluster.operator.wire.SnapshotPiece;
import io.raftlessons.runtime.Reasons;
import io.raftlessons.snapshots.MetaJson;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Iterator;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * Reads one snapshot from a node. If the connection breaks, the download continues at the same byte
 * in a new call, and the receiver notices nothing.
 */
final class SnapshotDownload {
  /**
   * Calls in a row that may bring no new bytes. They are few, so that another node is asked soon.
   */
  private static final int MAX_ATTEMPTS = 3;

  /** Time before each of these calls. */
  private static final long PAUSE_MILLIS = 100;

  private final Function<ReadSnapshotRequest, Iterator<SnapshotPiece>> node;
  private final PieceReceiver receiver;
  private final AtomicLong pieces = new AtomicLong();

  /** The metadata of the snapshot; empty until the first piece has arrived. */
  private ByteString meta = ByteString.EMPTY;

  /** How many bytes of the state the receiver has. */
  private long offset;

  /** The number of calls since the node last sent bytes or had no free place. */
  private int attempts;

  /**
   * @param node calls {@code ReadSnapshot}, like {@link NodeCalls#call}
   */
  SnapshotDownload(
      Function<ReadSnapshotRequest, Iterator<SnapshotPiece>> node, PieceReceiver receiver) {
    this.node = node;
    this.receiver = receiver;
  }

  /** Returns how many pieces the receiver has taken. May be called from any thread. */
  long pieces() {
    return pieces.get();
  }

  /**
   * Passes the whole snapshot to the receiver.
   *
   * @throws StatusRuntimeException if the download fails. Its code is {@code NOT_FOUND} only if the
   *     receiver has taken nothing
   */
  void run(ReadSnapshotRequest request) throws IOException {
    try {
      take(node.apply(request));
    } catch (StatusRuntimeException e) {
      if (meta.isEmpty() || !isConnectionFailure(e) || !resume(request)) {
        throw e;
      }
    }
  }

  /** Reads the rest of the snapshot, and returns whether the node could send it. */
  private boolean resume(ReadSnapshotRequest first) throws IOException {
    // The newest snapshot may be another one by now, so the request names the snapshot.
    ReadSnapshotRequest.Builder request = first.toBuilder().setId(id());
    while (attempts++ < MAX_ATTEMPTS) {
      pause();
      try {
        Iterator<SnapshotPiece> rest = node.apply(request.setOffset(offset).build());
        SnapshotPiece head = rest.next();
        if (!head.getMeta().equals(meta) || head.getOffset() != offset) {
          return false; // Other bytes than the missing ones would damage the copy.
        }
        take(rest);
        return true;
      } catch (StatusRuntimeException e) {
        if (e.getStatus().getCode() == Status.Code.NOT_FOUND) {
          return false;
        } else if (e.getStatus().getCode() == Status.Code.RESOURCE_EXHAUSTED) {
          // The broken call keeps its place until the node notices the break. The caller's
          // StallWatch ends the wait if no place becomes free.
          attempts = 0;
        } else if (!isConnectionFailure(e)) {
          throw e;
        }
      }
    }
    return false;
  }

  private void take(Iterator<SnapshotPiece> arriving) throws IOException {
    while (arriving.hasNext()) {
      SnapshotPiece piece = arriving.next();
      receiver.take(piece);
      if (piece.hasMeta()) {
        meta = piece.getMeta();
      }
      offset += piece.getData().size();
      attempts = 0;
      pieces.incrementAndGet();
    }
  }

  private static boolean isConnectionFailure(StatusRuntimeException failure) {
    Status.Code code = failure.getStatus().getCode();
    return code == Status.Code.UNAVAILABLE || code == Status.Code.FAILED_PRECONDITION;
  }

  private String id() throws IOException {
    try {
      return MetaJson.decode("the snapshot", meta.toByteArray()).getId();
    } catch (MetaJson.BrokenException e) {
      throw new IOException("the metadata of the snapshot is damaged: " + Reasons.of(e), e);
    }
  }

  private static void pause() throws InterruptedIOException {
    try {
      Thread.sleep(PAUSE_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the download of the snapshot was interrupted");
    }
  }
}
