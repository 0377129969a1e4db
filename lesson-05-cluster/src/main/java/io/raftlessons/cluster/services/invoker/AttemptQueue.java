package io.raftlessons.cluster.services.invoker;

import io.raftlessons.cluster.services.AttemptStart;
import io.raftlessons.cluster.services.monitor.PostponedSlots;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.runtime.EventLoop;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The queue in which the attempts of all partitions of a node wait: to start, or to read a long
 * message. Only {@link #admit} lets an attempt out.
 *
 * <p>The calls of one handler are admitted by age, so old calls end before younger ones fill the
 * journals. Handlers take turns by the bytes that they ask for (self-clocked fair queueing), so a
 * backlog of one handler causes no head-of-line blocking for another.
 *
 * <p>An attempt gets memory if the <em>other</em> attempts hold less than the limit, so a message
 * of any size fits. Attempts cannot deadlock, because the messages that they hold go to the log
 * without further memory; see {@link AttemptMemory}.
 *
 * <p>All state belongs to the loop of the invokers. Any thread may call {@link #waiting} and {@link
 * #postponedSlots}.
 */
public final class AttemptQueue {
  /** The most bytes that an attempt may hold without asking the queue. */
  private static final int SMALL_BYTES = 16 << 10;

  /** How many calls of a handler may always start together. */
  private static final int STARTS_AT_ONCE = 8;

  /** How many running attempts may wait for memory, however low the limit is. */
  private static final int MIN_UNREAD_STREAMS = 256;

  private static final long WARNING_NANOS = 60_000_000_000L;
  private static final Logger LOG = LoggerFactory.getLogger(AttemptQueue.class);

  private static final Comparator<Ticket> BY_AGE =
      Comparator.<Ticket>comparingLong(ticket -> ticket.since)
          .thenComparingLong(ticket -> ticket.number);

  private static final Comparator<Ticket> BY_TURN =
      Comparator.comparingLong(Ticket::turn).thenComparing(BY_AGE);

  /** The resource that an attempt in the queue lacks. */
  public enum Lack {
    /** All slots of the deployment are occupied. */
    SLOT,

    /** The service has not taken the replays of the handler's earlier attempts yet. */
    CONNECTION,

    MEMORY,

    /** The deployment has used up its share of the file descriptors of this node. */
    FILES
  }

  /** The slots of one deployment in one partition. Each started attempt occupies one. */
  static final class Slots {
    private final IntSupplier limit;
    private int used;
    private int waiting;

    /**
     * @param limit returns the number of slots. Call {@link AttemptQueue#admit} when it grows
     */
    Slots(IntSupplier limit) {
      this.limit = limit;
    }

    /** Returns how many attempts wait because no slot is free. */
    int missing() {
      return isFull() ? waiting : 0;
    }

    boolean hasWaiting() {
      return waiting > 0;
    }

    private boolean isFull() {
      return used >= limit.getAsInt();
    }
  }

  /** The part of the queue that belongs to one handler of one deployment. */
  private final class HandlerQueue {
    final String deployment;

    /** The tickets that wait, by the slots that they need. No set is empty. */
    final Map<Slots, NavigableSet<Ticket>> tickets = new LinkedHashMap<>();

    /** The value of {@link AttemptQueue#admittedBytes} when the handler began to wait. */
    long waitsSince;

    /** The bytes of replays and long results that the handler has not read yet. */
    long unsentBytes;

    /** The number of the handler's attempts that occupy a slot. */
    int started;

    /** How many of the {@link #started} attempts have not sent their replays. */
    int connecting;

    /**
     * The bytes that a new attempt reserves for its first message; 0 unless the handler has sent a
     * long message during its current backlog. Without this reservation, a backlog would start all
     * at once when the last message is read, and the service would have to hold all results.
     */
    long expectedBytes;

    HandlerQueue(String deployment) {
      this.deployment = deployment;
    }

    /** Returns what the tickets in this line lack if they wait. */
    Lack lack(Slots line) {
      if (line.isFull()) {
        return Lack.SLOT;
      }
      if (!line.equals(running) && !streams.hasRoomFor(deployment)) {
        return Lack.FILES;
      }
      // A service that is short of processor time accepts connections slowly, and one whose
      // handlers merely take long accepts them at once. Without this limit, a busy service runs the
      // first closures of a whole burst before it sends one result, and no call ends for minutes.
      boolean isBusy = connecting >= Math.max(STARTS_AT_ONCE, (started - connecting) / 2);
      return isBusy && !line.equals(running) ? Lack.CONNECTION : Lack.MEMORY;
    }

    /** Returns the oldest ticket that lacks at most memory; null if there is none. */
    @Nullable Ticket oldest() {
      Ticket oldest = null;
      for (Map.Entry<Slots, NavigableSet<Ticket>> line : tickets.entrySet()) {
        Ticket first = line.getValue().first();
        if (lack(line.getKey()) == Lack.MEMORY
            && (oldest == null || BY_AGE.compare(first, oldest) < 0)) {
          oldest = first;
        }
      }
      return oldest;
    }
  }

  private final EventLoop loop;
  private final long limit;
  private final StreamShares streams;
  private final PostponedSlots postponedSlots = new PostponedSlots();

  /** The most running attempts that may wait. Their buffers take eight times the limit. */
  private final long maxUnreadStreams;

  /** Stands for the slots of running attempts, which need no further one. */
  private final Slots running = new Slots(() -> Integer.MAX_VALUE);

  /** The queue of each handler, by the deployment's id and the handler's path. */
  private final Map<String, HandlerQueue> handlers = new HashMap<>();

  /** The queues that have tickets. */
  private final Set<HandlerQueue> backlog = new LinkedHashSet<>();

  /** The bytes of all tickets, for messages and replays. */
  private long usedBytes;

  /** The bytes by which the windows of all streams are wider than usual; at most the limit. */
  private long windowBytes;

  /** The virtual time of fair queueing: the latest turn that was admitted, in bytes. */
  private long admittedBytes;

  /** The earliest time of the next warning, by the clock of the loop. */
  private long nextWarning = Long.MIN_VALUE;

  /** The earliest time of the next warning about file descriptors, by the clock of the loop. */
  private long nextFileWarning = Long.MIN_VALUE;

  private final List<Runnable> fileObservers = new CopyOnWriteArrayList<>();
  private long lastNumber;
  private Runnable waitObserver = () -> {};

  /** How many attempts wait, by the ordinal of their {@link Lack}. */
  private final AtomicIntegerArray waiting = new AtomicIntegerArray(Lack.values().length);

  public AttemptQueue(EventLoop loop, AttemptOptions options) {
    this.loop = loop;
    limit = options.memoryBytes();
    streams = new StreamShares(options.maxStreams());
    maxUnreadStreams = Math.max(MIN_UNREAD_STREAMS, limit / ServiceClient.WINDOW_BYTES * 8);
  }

  /** Returns how many attempts wait for this resource. */
  public int waiting(Lack lack) {
    return waiting.get(lack.ordinal());
  }

  /** Returns the report of all invokers about calls that wait long for postponed attempts. */
  public PostponedSlots postponedSlots() {
    return postponedSlots;
  }

  /** Runs the observer whenever an attempt begins to wait for memory. */
  public void observeWaits(Runnable observer) {
    waitObserver = observer;
  }

  /** Runs the observer on the loop whenever attempts are left waiting for a file descriptor. */
  void observeLackOfFiles(Runnable observer) {
    fileObservers.add(observer);
  }

  Ticket newTicket(AttemptStart start) {
    String deployment = start.deployment().getId();
    HandlerQueue handler =
        handlers.computeIfAbsent(deployment + start.path(), key -> new HandlerQueue(deployment));
    return new Ticket(handler, start.since());
  }

  /** Admits attempts until each one that is left has a {@link Lack}. */
  void admit() {
    while (true) {
      Ticket next = null;
      for (HandlerQueue handler : backlog) {
        Ticket oldest = handler.oldest();
        if (oldest != null
            && oldest.fits()
            && (next == null || BY_TURN.compare(oldest, next) < 0)) {
          next = oldest;
        }
      }
      if (next == null) {
        countWaiting();
        reportLackOfFiles();
        return;
      }
      next.grant();
    }
  }

  private void countWaiting() {
    int[] counts = new int[waiting.length()];
    for (HandlerQueue handler : backlog) {
      handler.tickets.forEach(
          (line, tickets) -> counts[handler.lack(line).ordinal()] += tickets.size());
    }
    for (int lack = 0; lack < counts.length; lack++) {
      waiting.set(lack, counts[lack]);
    }
  }

  private void reportLackOfFiles() {
    if (waiting(Lack.FILES) == 0) {
      return;
    }
    fileObservers.forEach(Runnable::run);
    if (loop.now() >= nextFileWarning) {
      nextFileWarning = loop.now() + WARNING_NANOS;
      LOG.warn(
          "calls wait, because all deployments share {} connections at this node. Raise the hard limit of open files (ulimit -Hn)",
          streams.limit());
    }
  }

  private void warnOfUnreadStreams() {
    if (running.waiting > maxUnreadStreams * 4 / 5 && loop.now() >= nextWarning) {
      nextWarning = loop.now() + WARNING_NANOS;
      LOG.warn(
          "{} attempts wait for memory to send long messages. Beyond {}, this node cuts attempts and repeats their steps later. Give the nodes a larger heap",
          running.waiting,
          maxUnreadStreams);
    }
  }

  /** The place of one attempt in the queue, and the slot and the bytes that the attempt holds. */
  final class Ticket {
    private final HandlerQueue handler;
    private final long since;
    private final long number = ++lastNumber;

    /** The slots in whose line this ticket waits; null if the ticket does not wait. */
    private @Nullable Slots line;

    /** The slots of which this ticket occupies one; null before the start and after the end. */
    private @Nullable Slots occupied;

    /** The size of the replay or of the messages for which this ticket waits, in bytes. */
    private long wantedBytes;

    private long replayBytes;
    private long messageBytes;

    /** The bytes that count for the results that the service has not read. */
    private long resultBytes;

    /** The part of {@link #messageBytes} that was reserved at the start and is still unused. */
    private long expectedBytes;

    /** Runs after a wait; null if the ticket has not had to wait. */
    private @Nullable Runnable whenAdmitted;

    private Ticket(HandlerQueue handler, long since) {
      this.handler = handler;
      this.since = since;
    }

    /** Returns whether an attempt may hold this many bytes without asking the queue. */
    boolean isSmall(long bytes) {
      return bytes <= Math.max(Frame.HEADER_BYTES, Math.min(SMALL_BYTES, limit / 8));
    }

    boolean isWaiting() {
      return line != null;
    }

    /** Returns what this ticket waits for; null if it does not wait. */
    @Nullable Lack lack() {
      return line == null ? null : handler.lack(line);
    }

    long messageBytes() {
      return messageBytes;
    }

    /** Returns whether this attempt must end, because too many streams buffer unread bytes. */
    boolean isOneStreamTooMany() {
      // Only a waiting attempt of the same handler holds back the next start. Without one, the
      // call would repeat its closure and be cut again, many times a second.
      Set<Ticket> unread = handler.tickets.get(running);
      return isWaiting()
          && running.waiting > maxUnreadStreams
          && unread != null
          && unread.size() > 1;
    }

    /**
     * Asks for a slot and for the memory of a replay.
     *
     * @param admitted runs later if the ticket {@link #isWaiting} after this call
     */
    void requestStart(Slots slots, long bytes, Runnable admitted) {
      request(slots, bytes, admitted);
    }

    /**
     * Asks for the memory to hold this many bytes of messages in all.
     *
     * @param admitted runs later if the ticket {@link #isWaiting} after this call
     */
    void requestMessages(long bytes, Runnable admitted) {
      expectedBytes = 0;
      request(running, bytes, admitted);
      if (!handler.tickets.isEmpty()) {
        handler.expectedBytes = Math.min(bytes, limit / STARTS_AT_ONCE);
      }
      warnOfUnreadStreams();
    }

    private void request(Slots slots, long bytes, Runnable admitted) {
      line = slots;
      wantedBytes = bytes;
      whenAdmitted = null;
      slots.waiting++;
      handler.tickets.computeIfAbsent(slots, key -> new TreeSet<>(BY_AGE)).add(this);
      if (backlog.add(handler)) {
        handler.waitsSince = admittedBytes;
      }
      admit();
      if (isWaiting()) {
        whenAdmitted = admitted;
        if (lack() == Lack.MEMORY) {
          waitObserver.run();
        }
      }
    }

    private boolean isStart() {
      return occupied == null;
    }

    private long neededBytes() {
      return wantedBytes + (isStart() ? handler.expectedBytes : 0);
    }

    private long turn() {
      return handler.waitsSince + Math.max(SMALL_BYTES, neededBytes());
    }

    private boolean fits() {
      // Only the service can free the memory of a replay. So a handler's own replays count twice,
      // and a handler that does not read them leaves half of the free memory to others.
      long others = usedBytes - messageBytes + (isStart() ? handler.unsentBytes : 0);
      return isSmall(neededBytes()) || others < limit;
    }

    private void grant() {
      admittedBytes = Math.max(admittedBytes, turn());
      handler.waitsSince = admittedBytes;
      if (isStart() && line != null) {
        occupied = line;
        occupied.used++;
        handler.started++;
        streams.take(handler.deployment);
        expectedBytes = isSmall(handler.expectedBytes) ? 0 : handler.expectedBytes;
        hold(wantedBytes, expectedBytes);
      } else {
        hold(replayBytes, wantedBytes);
      }
      leaveLine();
      if (whenAdmitted != null) {
        loop.execute(whenAdmitted);
      }
    }

    private void leaveLine() {
      if (line == null) {
        return;
      }
      line.waiting--;
      handler.tickets.computeIfPresent(
          line, (slots, tickets) -> tickets.remove(this) && tickets.isEmpty() ? null : tickets);
      line = null;
      if (handler.tickets.isEmpty()) {
        backlog.remove(handler);
        handler.expectedBytes = 0;
      }
    }

    private void hold(long replay, long messages) {
      usedBytes += replay - replayBytes + messages - messageBytes;
      handler.unsentBytes += replay - replayBytes;
      handler.connecting += Long.signum(replay) - Long.signum(replayBytes);
      replayBytes = replay;
      messageBytes = messages;
    }

    /** Sets the size of the replay that is not sent yet. */
    void holdReplay(long bytes) {
      hold(bytes, messageBytes);
      admit();
    }

    /**
     * Sets the size of the results that the service has not read. They share the memory of the
     * journal, so they hold back only further starts of the same handler. Those would fill the
     * journals with first steps while the older calls wait for their service.
     */
    void holdResults(long bytes) {
      // One slow reader alone must not stop its handler.
      long counted = isStart() ? 0 : Math.min(bytes, limit / 4);
      handler.unsentBytes += counted - resultBytes;
      resultBytes = counted;
      admit();
    }

    /** Frees the memory for messages, except for this many bytes. */
    void keepMessages(long bytes) {
      if (bytes < messageBytes) {
        hold(replayBytes, bytes);
        admit();
      }
    }

    /** Notes that no long message has come. The handler's next calls then reserve half as much. */
    void expectLess() {
      if (expectedBytes > 0) {
        handler.expectedBytes = Math.min(handler.expectedBytes, expectedBytes / 2);
        expectedBytes = 0;
      }
    }

    /** Withdraws the request for memory. */
    void stopWaiting() {
      leaveLine();
      admit();
    }

    /** Withdraws any request, and frees the slot and the memory of the replay. */
    void close() {
      leaveLine();
      expectLess();
      if (occupied != null) {
        occupied.used--;
        handler.started--;
        streams.release(handler.deployment);
        occupied = null;
      }
      hold(0, messageBytes);
      holdResults(0);
    }

    /** Returns the most bytes by which the window of one stream should be wider than usual. */
    long widestWindow() {
      return Math.min(limit / 4, ServiceClient.MAX_EXTRA_WINDOW_BYTES);
    }

    /**
     * Takes up to this many bytes for a wider window, and returns their number. Nobody waits for
     * these bytes: HTTP/2 cannot take a window back, and a narrow window is only slower.
     */
    long takeWindow(long bytes) {
      long taken = Math.min(bytes, limit - windowBytes);
      windowBytes += taken;
      return taken;
    }

    void returnWindow(long bytes) {
      windowBytes -= bytes;
    }
  }
}
