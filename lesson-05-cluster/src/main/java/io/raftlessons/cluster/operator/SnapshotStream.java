package io.raftlessons.cluster.operator;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.raftlessons.cluster.operator.wire.SnapshotPiece;
import io.raftlessons.runtime.Reasons;
import io.raftlessons.snapshots.MetaJson;
import io.raftlessons.snapshots.SnapshotSource;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a snapshot to an operator. The snapshot is read only as fast as the operator receives it,
 * so that only a few pieces are in memory. All methods run on the call's own executor, one at a
 * time.
 */
final class SnapshotStream {
  /** The receiver sees progress only in whole pieces, so they are small enough for thin links. */
  private static final int PIECE_BYTES = 64 << 10;

  private static final Logger log = LoggerFactory.getLogger(SnapshotStream.class);

  private final SnapshotSource source;
  private final InputStream content;
  private final ServerCallStreamObserver<SnapshotPiece> receiver;
  private final Runnable ended;
  private long left;
  private boolean closed;

  /**
   * @param content the content of the source, from the byte {@code offset} on
   */
  private SnapshotStream(
      SnapshotSource source,
      InputStream content,
      long offset,
      ServerCallStreamObserver<SnapshotPiece> receiver,
      Runnable ended) {
    this.source = source;
    this.content = content;
    this.receiver = receiver;
    this.ended = ended;
    left = source.meta().getSize() - offset;
  }

  /**
   * Waits until a snapshot is open. Closes a snapshot that opens after the limit.
   *
   * @throws CompletionException if the snapshot cannot be opened, or not within the limit
   */
  static SnapshotSource awaitOpen(CompletableFuture<SnapshotSource> opening, Duration limit) {
    try {
      // A timeout of the original future would discard the snapshot while it is open.
      return opening.copy().orTimeout(limit.toNanos(), TimeUnit.NANOSECONDS).join();
    } catch (CompletionException e) {
      opening.thenAccept(SnapshotStream::closeSource);
      throw e;
    }
  }

  /**
   * Starts to send a snapshot. Must be called within the service method that answers the call.
   *
   * @param source closed when the stream ends
   * @param offset how many bytes of the content the receiver already has
   * @param ended runs after everything was sent or the receiver has disconnected; it does not run
   *     if this method throws
   * @throws IOException if the source cannot be read from the offset on. In this case nothing was
   *     sent, and the source is closed
   */
  static void begin(
      SnapshotSource source,
      long offset,
      ServerCallStreamObserver<SnapshotPiece> receiver,
      Runnable ended)
      throws IOException {
    InputStream content;
    try {
      if (offset < 0 || offset > source.meta().getSize()) {
        throw new IOException(
            "snapshot %s has no byte %s"
                .formatted(source.meta().getId(), Long.toUnsignedString(offset)));
      }
      content = source.stream();
      content.skipNBytes(offset);
    } catch (IOException e) {
      source.close();
      throw e;
    }
    SnapshotStream stream = new SnapshotStream(source, content, offset, receiver, ended);
    receiver.setOnCancelHandler(stream::close);
    receiver.setOnReadyHandler(stream::send);
    ByteString meta = ByteString.copyFrom(MetaJson.encode(source.meta()));
    receiver.onNext(SnapshotPiece.newBuilder().setMeta(meta).setOffset(offset).build());
    stream.send();
  }

  private void send() {
    try {
      while (!closed && left > 0 && receiver.isReady()) {
        byte[] piece = content.readNBytes((int) Math.min(PIECE_BYTES, left));
        if (piece.length == 0) {
          throw new IOException("snapshot " + source.meta().getId() + " ends early");
        }
        left -= piece.length;
        receiver.onNext(SnapshotPiece.newBuilder().setData(ByteString.copyFrom(piece)).build());
      }
      if (!closed && left == 0) {
        close();
        receiver.onCompleted();
      }
    } catch (IOException e) {
      log.warn("cannot read a snapshot that an operator asked for", e);
      close();
      receiver.onError(Status.DATA_LOSS.withDescription(Reasons.of(e)).asRuntimeException());
    }
  }

  private void close() {
    if (closed) {
      return;
    }
    closed = true;
    closeSource(source);
    ended.run();
  }

  private static void closeSource(SnapshotSource source) {
    try {
      source.close();
    } catch (IOException e) {
      log.warn("cannot close a snapshot", e);
    }
  }
}
