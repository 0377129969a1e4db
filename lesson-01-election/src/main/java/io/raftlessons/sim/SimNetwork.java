package io.raftlessons.sim;

import io.raftlessons.runtime.ControlLane;
import io.raftlessons.runtime.Internal;
import io.raftlessons.runtime.StalledLink;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.Envelope.BodyCase;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The network between simulated servers. It delays, loses, duplicates and reorders messages at
 * random. A cut blocks one direction between two servers.
 */
@Internal
public final class SimNetwork {
  /** The current quality of the network. Delays are in nanoseconds. */
  public static final class Weather {
    public long minDelay = 100_000;
    public long maxDelay = 1_000_000;

    /** The probability that a message is late by up to {@link #maxLateness}. */
    public double late;

    public long maxLateness = 200_000_000;
    public double loss;
    public double duplication;

    /** The probability that a message may overtake earlier ones. */
    public double reordering;

    /** Makes the network reliable again. */
    public void clear() {
      late = 0;
      loss = 0;
      duplication = 0;
      reordering = 0;
    }
  }

  /** How long a transport needs in order to find out that a link loses large messages. */
  private static final long STALL_NANOS = 5_000_000_000L;

  private final SimWorld world;
  private final SimRandom random;
  private final Weather weather = new Weather();
  private final int servers;
  private final boolean[] cut;

  /** The messages that a link loses until {@link #healAll}, by link. */
  private final Map<Integer, Predicate<Envelope>> loses = new TreeMap<>();

  /** When each link of {@link #loses} has lost its first message. */
  private final Map<Integer, Long> firstLossAt = new TreeMap<>();

  /** For each link, the arrival time of the last message that kept its order. */
  private final long[] lastArrival;

  /** For each link, its bandwidth in bytes per second; 0 if it is not limited. */
  private final long[] bandwidth;

  /** For each link, until when its connection for snapshots is busy. */
  private final long[] snapshotsUntil;

  /** For each link, until when its ordinary connection is busy. */
  private final long[] othersUntil;

  /** For each link, until when its {@link ControlLane} is busy. */
  private final long[] controlUntil;

  private long bytesSent;

  /** For each server, how much longer each message from or to it takes, in nanoseconds. */
  private final long[] distance;

  /** The kind of message that {@link #detain} delays. */
  private BodyCase detained = BodyCase.BODY_NOT_SET;

  private long longestDetention;

  SimNetwork(SimWorld world, SimRandom random, int servers) {
    this.world = world;
    this.random = random;
    this.servers = servers;
    cut = new boolean[servers * servers];
    lastArrival = new long[servers * servers];
    bandwidth = new long[servers * servers];
    snapshotsUntil = new long[servers * servers];
    distance = new long[servers];
    othersUntil = new long[servers * servers];
    controlUntil = new long[servers * servers];
  }

  public Weather weather() {
    return weather;
  }

  /**
   * Drops all messages from {@code from} to {@code to}, including those in flight, until {@link
   * #healAll}.
   */
  public void cut(String from, String to) {
    cut[link(from, to)] = true;
  }

  /**
   * Drops some messages from {@code from} to {@code to} until {@link #healAll}. A link with a wrong
   * MTU, for example, loses the large ones.
   */
  public void lose(String from, String to, Predicate<Envelope> which) {
    loses.put(link(from, to), which);
  }

  /** Returns the links of {@link #lose} whose first loss is at least {@link #STALL_NANOS} old. */
  List<StalledLink> stalledLinks() {
    List<String> ids = world.ids();
    return firstLossAt.entrySet().stream()
        .filter(loss -> world.now() - loss.getValue() >= STALL_NANOS)
        .map(
            loss ->
                new StalledLink(ids.get(loss.getKey() / servers), ids.get(loss.getKey() % servers)))
        .toList();
  }

  /**
   * Delays each message of this kind, so that others can overtake it.
   *
   * @param upTo the longest additional delay in nanoseconds; 0 ends the delays
   */
  public void detain(BodyCase kind, long upTo) {
    detained = kind;
    longestDetention = upTo;
  }

  /**
   * Limits the bandwidth of a link, so that messages wait in a queue. As with real sockets,
   * snapshots have a connection of their own, and the {@link ControlLane} overtakes a backlog.
   *
   * @param bytesPerSecond the bandwidth of each connection; 0 for no limit
   */
  public void limit(String from, String to, long bytesPerSecond) {
    bandwidth[link(from, to)] = bytesPerSecond;
  }

  /** Returns the size of all messages that the servers have sent, including the lost ones. */
  public long bytesSent() {
    return bytesSent;
  }

  /** Moves a server away: each message from or to it takes this many nanoseconds longer. */
  public void distance(String id, long nanos) {
    distance[world.indexOf(id)] = nanos;
  }

  /** Removes all cuts, and ends the losses that {@link #lose} has begun. */
  public void healAll() {
    loses.clear();
    firstLossAt.clear();
    Arrays.fill(cut, false);
  }

  /** Delivers a duplicate of a message that was sent earlier, however long ago. */
  public void repeat(Envelope envelope) {
    if (deliverLater(envelope, world.indexOf(envelope.getTo()))) {
      world.noteSent(envelope);
    }
  }

  void send(Envelope envelope) {
    world.sent(envelope);
    bytesSent += envelope.getSerializedSize();
    int to = world.indexOf(envelope.getTo());
    boolean lost = to >= 0 && weather.loss > 0 && random.chance(weather.loss);
    if (to < 0 || lost || arrives(envelope, to)) {
      world.noteSent(envelope);
    }
    if (lost) {
      world.lost(envelope, "lost");
    }
  }

  private boolean arrives(Envelope envelope, int to) {
    boolean arrives = deliverLater(envelope, to);
    if (weather.duplication > 0 && random.chance(weather.duplication)) {
      world.reach().count("message doubled");
      arrives |= deliverLater(envelope, to);
    }
    return arrives;
  }

  /**
   * Schedules the arrival of a message. Returns false if the plan leaves it out; then it does not
   * appear in diagrams either.
   */
  private boolean deliverLater(Envelope envelope, int to) {
    int link = world.indexOf(envelope.getFrom()) * servers + to;
    boolean held = longestDetention > 0 && envelope.getBodyCase() == detained;
    long delay = random.between(weather.minDelay, weather.maxDelay) + lateness();
    delay += held ? random.nextLong(longestDetention) : 0;
    boolean reordered = weather.reordering > 0 && random.chance(weather.reordering) || held;
    int number = world.decisions().message();
    if (!world.decisions().arrives(number)) {
      return false;
    }
    if (world.decisions().atOnce(number)) {
      delay = weather.minDelay;
    }
    long arrival = world.now() + delay + distance[link / servers] + distance[to];
    if (bandwidth[link] > 0) {
      enqueue(envelope, link, arrival);
      return true;
    }
    if (reordered) {
      if (arrival < lastArrival[link]) {
        world.reach().count("message overtook another");
      }
    } else {
      arrival = Math.max(arrival, lastArrival[link] + 1);
      lastArrival[link] = arrival;
    }
    world.timeline().post(arrival, null, () -> arrive(envelope, link, to));
    return true;
  }

  /**
   * Puts a message into the queue of one of the connections of a limited link.
   *
   * @param earliest when the message would arrive with unlimited bandwidth
   */
  private void enqueue(Envelope envelope, int link, long earliest) {
    boolean hasBacklog = othersUntil[link] - earliest > ControlLane.BACKLOG_NANOS;
    if (envelope.hasInstallSnapshot()) {
      transmit(envelope, link, earliest, snapshotsUntil);
    } else if (hasBacklog && ControlLane.overtakes(envelope)) {
      transmit(envelope, link, earliest, controlUntil);
    } else {
      transmit(envelope, link, earliest, othersUntil);
      if (hasBacklog) {
        ControlLane.heartbeatFor(envelope).ifPresent(ahead -> sendAhead(ahead, link, earliest));
      }
    }
  }

  private void sendAhead(Envelope heartbeat, int link, long earliest) {
    world.reach().count("heartbeat overtook a backlog");
    world.noteSent(heartbeat);
    bytesSent += heartbeat.getSerializedSize();
    transmit(heartbeat, link, earliest, controlUntil);
  }

  private void transmit(Envelope envelope, int link, long earliest, long[] busyUntil) {
    long nanos = envelope.getSerializedSize() * 1_000_000_000L / bandwidth[link];
    busyUntil[link] = Math.max(earliest, busyUntil[link]) + nanos;
    world.timeline().post(busyUntil[link], null, () -> arrive(envelope, link, link % servers));
  }

  private long lateness() {
    return weather.late > 0 && random.chance(weather.late)
        ? random.nextLong(weather.maxLateness)
        : 0;
  }

  private void arrive(Envelope envelope, int link, int to) {
    if (cut[link]) {
      world.lost(envelope, "cut off");
    } else if (!loses.isEmpty() && loses.getOrDefault(link, any -> false).test(envelope)) {
      firstLossAt.putIfAbsent(link, world.now());
      world.lost(envelope, "lost");
    } else {
      world.arrived(envelope, to);
    }
  }

  private int link(String from, String to) {
    return world.indexOf(from) * servers + world.indexOf(to);
  }
}
