package io.raftlessons.cluster.http;

import io.raftlessons.cluster.config.ClientBudget;
import java.util.concurrent.RejectedExecutionException;
import org.eclipse.jetty.http.HttpException;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.Callback;

/**
 * A connection of the ingress. It reads requests only during its {@linkplain Turns turn}, and
 * reserves the heap that it keeps beyond a turn. A turn ends with the answer, or when the client
 * only waits for an output. Thread-safe.
 */
final class AdmittedConnection extends TimedConnection {
  /** The most header fields of a request. A short field takes many times its size in the heap. */
  static final int MAX_FIELDS = 2_000;

  /** The heap for heads that each connection has without a reservation. */
  private static final int FREE_HEAD_BYTES = 4 << 10;

  /** The heap for one byte of a head: a text, and the parser's buffer, which grows by doubling. */
  private static final int HEAD_COST = 3;

  private static final int FIELD_BYTES = 128;

  private final Turns turns;
  private final BufferShare buffers;

  /** The heap that the latest head needs beyond {@link #FREE_HEAD_BYTES}; may be negative. */
  private volatile long headBytes;

  /** The bytes reserved for the largest head. Jetty's parser never shrinks its buffers. */
  private long reservedForHead;

  /** The bytes reserved for a request that has given up its turn; otherwise 0. */
  private long reservedForRequest;

  AdmittedConnection(
      HttpConfiguration http,
      Connector connector,
      EndPoint endPoint,
      String source,
      Turns turns,
      BufferShare buffers) {
    super(http, connector, endPoint, source);
    this.turns = turns;
    this.buffers = buffers;
  }

  static AdmittedConnection of(Request request) {
    return (AdmittedConnection) request.getConnectionMetaData().getConnection();
  }

  @Override
  public void onFillable() {
    if (turns.take(this)) {
      super.onFillable();
    }
  }

  void resumeReading() {
    try {
      getExecutor()
          .execute(
              () -> {
                leaveQueue();
                onFillable();
              });
    } catch (RejectedExecutionException stopping) {
      // The server closes all connections. A close here would recurse through the whole queue.
    }
  }

  /** Jetty calls this method after an answer. The next request queues behind the other clients. */
  @Override
  public void run() {
    endTurn();
    super.run();
  }

  /** Jetty calls this method if it has nothing to read, except in a body. */
  @Override
  public void fillInterested(Callback callback) {
    if (!isInHead()) {
      endTurn();
    }
    super.fillInterested(callback);
  }

  @Override
  public void onClose(Throwable cause) {
    turns.forget(this);
    synchronized (this) {
      buffers.release(reservedForHead + reservedForRequest);
      reservedForHead = 0;
      reservedForRequest = 0;
    }
    super.onClose(cause);
  }

  /** Returns whether the connection can answer no further request. */
  boolean isClosing() {
    return !getEndPoint().isOpen() || getEndPoint().isOutputShutdown();
  }

  /** Ends the turn, and closes the connection if there is no room for the buffers of its head. */
  void endTurn() {
    synchronized (this) {
      buffers.release(reservedForRequest);
      reservedForRequest = 0;
    }
    if (!reserveHead()) {
      getEndPoint().close();
    }
    turns.end(this);
  }

  /** Exchanges the turn for a reservation if the request is incomplete, so others can proceed. */
  void yieldTurnIfIncomplete() {
    boolean inHead = isInHead();
    // Only a complete head has its own reservation. A field has at least three bytes.
    long head = inHead ? (long) (HEAD_COST + FIELD_BYTES / 3) * getParser().getHeaderLength() : 0;
    if ((inHead || getParser().inContentState())
        && !buffers.isShort()
        && reserveRequest(ClientBudget.TURN_BYTES + head)) {
      turns.end(this);
    }
  }

  /** Raises the reservation to this size. A head takes a new turn for each of its pieces. */
  private synchronized boolean reserveRequest(long bytes) {
    long missing = Math.max(0, bytes - reservedForRequest);
    boolean fits = getEndPoint().isOpen() && buffers.reserve(missing);
    if (fits) {
      reservedForRequest += missing;
    }
    return fits;
  }

  /** Reserves the heap for the latest head, and returns whether there was enough. */
  synchronized boolean reserveHead() {
    long missing = headBytes - reservedForHead;
    if (missing > 0 && getEndPoint().isOpen()) {
      if (!buffers.reserve(missing)) {
        return false;
      }
      reservedForHead += missing;
    }
    return true;
  }

  synchronized boolean hasLargeHead() {
    return reservedForHead > 0;
  }

  @Override
  protected RequestHandler newRequestHandler() {
    return new HeadMeter();
  }

  /** Measures each head, including one that Jetty refuses. Only the parser's thread calls it. */
  private final class HeadMeter extends RequestHandler {
    private int fields;

    @Override
    public void parsedHeader(HttpField field) {
      if (++fields > MAX_FIELDS) {
        throw new HttpException.RuntimeException(HttpStatus.REQUEST_HEADER_FIELDS_TOO_LARGE_431);
      }
      super.parsedHeader(field);
    }

    @Override
    public boolean headerComplete() {
      measure();
      return super.headerComplete();
    }

    @Override
    public void badMessage(HttpException failure) {
      measure();
      super.badMessage(failure);
    }

    private void measure() {
      long text = (long) HEAD_COST * getParser().getHeaderLength();
      headBytes = text + (long) FIELD_BYTES * fields - FREE_HEAD_BYTES;
      fields = 0;
    }
  }
}
