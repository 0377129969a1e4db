package io.raftlessons.runtime;

import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.Frame;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The sending half of one {@link StreamHeader.Lane} of a {@link NetworkTransport} to one peer: a
 * bounded queue, and the stream that empties it. While the peer cannot be reached, messages are
 * dropped, so that it does not receive old ones when it is back.
 *
 * <p>{@link #send} may be called from any thread: it appends to the queue and wakes the sending
 * thread if that is necessary. Everything else runs on the sending thread unless a method says
 * otherwise.
 */
final class PeerLink {
  private static final Logger LOG = LoggerFactory.getLogger(PeerLink.class);

  /**
   * How many different reasons are logged. Without a limit a peer could fill the log with new ones.
   */
  private static final int MAX_REASONS = 16;

  private enum State {
    /** Not connected, because there is nothing to send. */
    IDLE,
    /** The peer has not accepted the stream yet. Messages wait. */
    CONNECTING,
    OPEN,
    /** The last stream broke. Messages are dropped until the backoff is over. */
    BACKOFF,
    CLOSED
  }

  private final TcpOptions options;
  private final StreamLayer layer;
  private final NetworkThread thread;
  private final Supplier<StreamHeader> hello;
  private final Supplier<VersionLimit> versionLimit;
  private final String id;
  private final Address address;
  private final Supplier<Address> otherAddress;
  private final boolean eager;

  /** The address of the connection in use, or of the next one. */
  private Address target;

  private final EnvelopeQueue queue;

  /** Whether a {@link #flush} is already posted to the sending thread. */
  private final AtomicBoolean woken = new AtomicBoolean();

  private final AtomicLong sent = new AtomicLong();
  private final AtomicLong dropped = new AtomicLong();
  private final AtomicLong connects = new AtomicLong();
  private volatile State state = State.IDLE;

  /**
   * Whether a message was dropped during the backoff, so that a new connection is needed after it.
   */
  private volatile boolean wanted;

  private volatile @Nullable String refusal;
  private volatile @Nullable Connection connection;
  private volatile long latestProcess;

  /** The peer's content version when it last accepted a stream. Until then, this server's. */
  private volatile long version = StreamHeader.CONTENT;

  /** Reasons for a refusal that were logged for this peer. */
  private final Set<String> logged = new TreeSet<>();

  /** The number of failures in a row, which determines the backoff. */
  private int failures;

  private long openedAt;

  /**
   * @param hello creates the header of each new stream
   * @param versionLimit returns which versions are refused at the moment
   * @param otherAddress returns where the peer may be if it does not answer at {@code address}
   * @param eager whether to connect at once and again after each failure; otherwise the link
   *     connects only when there is something to send
   */
  PeerLink(
      TcpOptions options,
      StreamLayer layer,
      Supplier<StreamHeader> hello,
      Supplier<VersionLimit> versionLimit,
      String id,
      Address address,
      Supplier<Address> otherAddress,
      boolean eager) {
    this.options = options;
    this.layer = layer;
    thread = layer.thread();
    this.hello = hello;
    this.versionLimit = versionLimit;
    this.id = id;
    this.address = address;
    this.otherAddress = otherAddress;
    target = address;
    this.eager = eager;
    queue = new EnvelopeQueue(options);
  }

  String id() {
    return id;
  }

  Address address() {
    return address;
  }

  /**
   * Queues a message, or drops it if the queue is full or the peer cannot be reached. May be called
   * from any thread.
   */
  void send(Envelope envelope) {
    State now = state;
    if (now == State.BACKOFF || now == State.CLOSED) {
      wanted = true;
      dropped.incrementAndGet();
      return;
    }
    if (!queue.add(envelope)) {
      dropped.incrementAndGet();
      return;
    }
    if (!woken.get() && woken.compareAndSet(false, true)) {
      wake();
    }
  }

  private void wake() {
    boolean posted = false;
    try {
      posted = thread.post(this::flush);
    } finally {
      if (!posted) {
        woken.set(false); // otherwise no later message would wake the thread
        dropAll();
      }
    }
  }

  /** Connects if the link is eager. May be called from any thread. */
  void start() {
    if (eager) {
      thread.post(this::connectIfIdle);
    }
  }

  /** Closes the connection and drops all messages. May be called from any thread. Idempotent. */
  void close() {
    thread.post(
        () -> {
          state = State.CLOSED;
          Connection open = connection;
          if (open != null) {
            open.close("closed by the sender");
          }
          dropAll();
        });
  }

  /** Waits until the connection is closed. Call {@link #close} first. */
  void awaitClosed(long seconds) throws InterruptedException {
    Connection last = connection;
    if (last != null) {
      last.stream.awaitClosed(seconds);
    }
  }

  long dropped() {
    return dropped.get();
  }

  long sent() {
    return sent.get();
  }

  /**
   * Returns why the peer refuses this server's stream; null if it has not refused the latest one.
   */
  @Nullable String refusal() {
    return refusal;
  }

  /**
   * Returns the number of the process that answers at the peer's address; 0 if none answers, or if
   * it has an earlier version. May be called from any thread.
   */
  long process() {
    Connection open = connection;
    // The connection may still be open although the peer was killed together with its machine.
    return state == State.OPEN && open != null
        ? open.process(2 * options.aliveInterval().toNanos())
        : 0;
  }

  /**
   * Returns the number of the process that last identified itself at the peer's address; 0 if none
   * has. That process may have refused the stream, and it may have ended. May be called from any
   * thread.
   */
  long latestProcess() {
    return latestProcess;
  }

  void stats(String prefix, Map<String, Long> stats) {
    stats.put(prefix + "connected", state == State.OPEN ? 1L : 0L);
    stats.put(prefix + "connects", connects.get());
    stats.put(prefix + "dropped", dropped.get());
    stats.put(prefix + "queued", (long) queue.size());
    stats.put(prefix + "sent", sent.get());
  }

  /** Called when the peer has accepted the stream. */
  private void opened(Connection by) {
    if (by == connection && state == State.CONNECTING) {
      version = by.contentVersion;
      if (refuseVersion(by)) {
        return;
      }
      openedAt = System.nanoTime();
      refusal = null;
      connects.incrementAndGet();
      state = State.OPEN;
      LOG.debug("{} is connected to {} at {}", options.localId(), id, target);
      flush();
    }
  }

  /** Returns the content version that the peer had when it last accepted a stream. */
  long version() {
    return version;
  }

  /** Closes the connection if the peer's version is refused. May be called from any thread. */
  void checkVersion() {
    thread.post(
        () -> {
          Connection open = connection;
          if (state == State.OPEN && open != null) {
            refuseVersion(open);
          }
        });
  }

  /** Ends a connection if its peer has an earlier version and such versions are refused. */
  private boolean refuseVersion(Connection by) {
    String why = versionLimit.get().objection(version);
    if (why == null) {
      return false;
    }
    if (logged.size() < MAX_REASONS && logged.add(why)) {
      LOG.warn("{} sends nothing to {} at {}: {}", options.localId(), id, target, why);
    }
    ended(by, StreamEnd.cancelled(why));
    return true;
  }

  /** Sends queued messages. Called when the stream has room or a message was queued. */
  private void flush() {
    woken.set(false);
    switch (state) {
      case IDLE -> connectIfIdle();
      case CONNECTING -> {}
      case OPEN -> sendFrames();
      case BACKOFF, CLOSED -> dropAll();
    }
  }

  /** Called when the stream has ended, or when the peer has not reported for too long. */
  private void ended(Connection which, StreamEnd end) {
    boolean open = state == State.OPEN || state == State.CONNECTING;
    if (which != connection || !open) {
      return; // closing an unresponsive connection ends its stream a second time
    }
    which.close("the stream has ended");
    boolean wasOpen = state == State.OPEN;
    // Reset the backoff only after a long connection. A peer that accepts and breaks streams again
    // and again must not be called every 50 ms.
    if (wasOpen && System.nanoTime() - openedAt > options.maxBackoff().toNanos()) {
      failures = 0;
      logged.clear();
    }
    report(end, wasOpen);
    if (!wasOpen) {
      target = target.equals(address) ? otherAddress.get() : address;
    }
    wanted = false;
    state = State.BACKOFF;
    dropAll();
    thread.schedule(backoffNanos(), this::retry);
    failures++;
  }

  private void connectIfIdle() {
    if (state == State.IDLE) {
      state = State.CONNECTING;
      Connection next = new Connection();
      connection = next;
      try {
        next.open();
      } catch (RuntimeException e) {
        ended(next, StreamEnd.unavailable(e.toString()));
      }
    }
  }

  private void retry() {
    if (state == State.BACKOFF) {
      state = State.IDLE;
      if (eager || wanted) {
        connectIfIdle();
      }
    }
  }

  private void sendFrames() {
    Connection open = connection;
    while (open != null && open.stream.isReady() && !queue.isEmpty()) {
      Frame frame = queue.nextFrame();
      if (refuseVersion(open)) {
        return; // The frame may have an entry that was appended because such peers are refused.
      }
      sent.addAndGet(frame.getEnvelopesCount());
      open.stream.send(frame);
    }
  }

  private void dropAll() {
    dropped.addAndGet(queue.clear());
  }

  private void report(StreamEnd end, boolean wasOpen) {
    String reason = end.toString();
    if (end.isRefusal() || end.isInsecure()) {
      refusal = reason;
      if (logged.size() >= MAX_REASONS || !logged.add(reason)) {
        return;
      }
    }
    if (end.isRefusal()) {
      LOG.warn("server {} at {} refuses {}: {}", id, target, options.localId(), reason);
    } else if (end.isInsecure()) {
      LOG.warn(
          "{} has no secure connection to {} at {}: {}", options.localId(), id, target, reason);
    } else if (wasOpen) {
      LOG.info("{} lost {} at {}: {}", options.localId(), id, target, reason);
    } else {
      LOG.debug("{} cannot reach {} at {}: {}", options.localId(), id, target, reason);
    }
  }

  private long backoffNanos() {
    long min = options.minBackoff().toNanos();
    long max = options.maxBackoff().toNanos();
    long step = failures >= 20 ? max : Math.min(max, min << failures);
    return step / 2 + ThreadLocalRandom.current().nextLong(step / 2 + 1);
  }

  /**
   * One attempt to reach a peer: a stream, and a check that the peer is alive. The peer regularly
   * reports that on the stream. If no report arrives for {@code aliveTimeout}, the connection is
   * closed, whether it hangs while connecting or later. Everything runs on the sending thread
   * unless a method says otherwise.
   */
  private final class Connection implements StreamLayer.Listener {
    private final long aliveTimeout = options.aliveTimeout().toNanos();
    private final StreamLayer.Outgoing stream = layer.newStream();
    private EventLoop.Timer watch = () -> {};

    /** When the peer last reported that it is alive, in nanoseconds of {@link System#nanoTime}. */
    private volatile long heardAt = System.nanoTime();

    /** The number of the process that answered; see {@link StreamHeader}. */
    private volatile long process;

    /** See {@link StreamHeader#CONTENT}. */
    private long contentVersion;

    void open() {
      watch();
      stream.open(target, hello.get(), this);
    }

    /** Closes the stream. Idempotent. */
    void close(String why) {
      watch.cancel();
      stream.close(why);
    }

    /**
     * Returns the number of the process that answers, if it reported within this time; else 0. Also
     * 0 for a peer of an earlier version. May be called from any thread.
     */
    long process(long withinNanos) {
      return System.nanoTime() - heardAt <= withinNanos ? process : 0;
    }

    @Override
    public void identified(long number, long content) {
      process = number;
      contentVersion = content;
      if (number != 0) {
        latestProcess = number;
      }
    }

    @Override
    public void alive() {
      heardAt = System.nanoTime();
      opened(this);
    }

    @Override
    public void ready() {
      flush();
    }

    @Override
    public void ended(StreamEnd end) {
      PeerLink.this.ended(this, end);
    }

    private void watch() {
      watch = thread.schedule(aliveTimeout / 4, this::watch);
      long silent = System.nanoTime() - heardAt;
      if (silent > aliveTimeout) {
        ended(StreamEnd.timedOut("no answer for " + TimeUnit.NANOSECONDS.toMillis(silent) + " ms"));
      }
    }
  }
}
