package io.raftlessons.runtime;

import io.raftlessons.runtime.StreamHeader.Lane;
import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.Server;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects servers over a network, as {@link TcpTransport} or as {@link GrpcTransport}. All servers
 * of a group need the same one of the two. A server listens on one port and opens three ordered
 * streams to each peer: one for the chunks of snapshots, one for all other messages, and the {@link
 * ControlLane}, on which heartbeats, votes and replies overtake a backlog. Messages that are queued
 * while a frame is being sent go into the next frame.
 *
 * <p>One daemon thread sends to all peers and receives from all. A handler that blocks therefore
 * stops all receiving. The queues of the peers fill up, the peers drop messages, and after {@code
 * aliveTimeout} they close the connection.
 *
 * <p>The addresses of the peers come from the configuration of the group. If a peer opens a stream
 * to this server and advertises another address, it is reached there. Addresses that were set with
 * {@link #addPeer} take precedence over both, as long as the peer answers there.
 *
 * <p>When a peer gets another address, the connections to and from its old address end, because a
 * removed machine may still run there. A leader never uses the old address again. A follower's
 * configuration may be outdated, so a follower does while no server answers at the new address.
 *
 * <p>{@link #close} must be called even if {@link #start} was not. Thread-safe.
 */
public abstract class NetworkTransport implements Transport {
  /** How long a close waits for each step. After this time the step goes on in the background. */
  private static final long CLOSE_WAIT_SECONDS = 2;

  /** How many different reasons for lost messages are logged. */
  private static final int MAX_REASONS = 100;

  private final Logger log = LoggerFactory.getLogger(getClass());
  private final TcpOptions options;

  /** A random number, never 0, that distinguishes this process from others with the same id. */
  private final long process = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);

  private final StreamLayer layer;
  private final HostResolver resolver;
  private final NetworkThread thread;
  private final PeerService service;
  private final PeerAddresses addresses;

  /** Why messages could not be sent, as far as that was logged. */
  private final Set<String> logged = ConcurrentHashMap.newKeySet();

  private final AtomicLong received = new AtomicLong();
  private final AtomicLong unhandled = new AtomicLong();
  private final AtomicLong undeliverable = new AtomicLong();
  private final RareEvent tooLarge = new RareEvent();

  /** Orders start, close and changes of the peers. Its holder never waits for another thread. */
  private final Object lifecycle = new Object();

  private volatile @Nullable Consumer<Envelope> handler;
  private volatile Consumer<Throwable> whenBroken =
      cause -> log.error("the transport broke, and no server has registered to be informed", cause);

  /** Whether a call of {@link #start} is running. */
  private volatile boolean starting;

  private volatile boolean started;

  private volatile VersionLimit versionLimit = VersionLimit.DEFAULT;

  /** The newest configuration, with its malformed addresses. */
  private volatile Configuration members = Configuration.getDefaultInstance();

  private volatile int port = -1;
  private volatile boolean closed;

  /**
   * @param layers creates the stream layer from the name of its thread and from a listener for the
   *     death of this thread
   */
  NetworkTransport(
      TcpOptions options,
      HostResolver.Lookup lookup,
      BiFunction<String, Consumer<Throwable>, StreamLayer> layers) {
    this.options = options;
    layer = layers.apply("network-" + options.localId(), this::threadDied);
    resolver = new HostResolver("resolver-" + options.localId(), lookup);
    thread = layer.thread();
    addresses = new PeerAddresses(options, lifecycle, new PeerNetwork());
    service =
        new PeerService(
            options,
            layer.optionsName(),
            process,
            this::receive,
            addresses::learn,
            addresses::peerProcess);
  }

  /**
   * Starts to listen, and connects to the peers that were added.
   *
   * @throws IOException if the port cannot be bound, or if the transport is closed during this
   *     call; then the transport can only be closed
   * @throws IllegalStateException if the transport was already started or closed
   */
  public void start() throws IOException {
    synchronized (lifecycle) {
      if (starting || started || closed || !thread.retain()) {
        throw new IllegalStateException("a transport can be started only once");
      }
      starting = true;
    }
    try {
      // gRPC waits here for the network thread, whose tasks may need the lock to add a peer.
      if (!finishStart(layer.listen(service))) {
        stopListening(List.of());
        throw new IOException(
            "the transport of " + options.localId() + " was closed while it started");
      }
    } finally {
      starting = false;
      thread.release(CLOSE_WAIT_SECONDS);
    }
    warnOfWildcardAddress();
    ownAddressProblem().ifPresent(log::warn); // A server without peers still works.
  }

  private void warnOfWildcardAddress() {
    String address = advertisedAddress();
    if (Address.of(address).filter(own -> Address.isWildcard(own.host())).isPresent()) {
      log.warn(
          "{} advertises {}, which means all addresses, so servers on other machines cannot reach it there. Advertise an address of this machine",
          options.localId(),
          address);
    }
  }

  /** Begins to send. Returns false if the transport was closed while it bound its port. */
  private boolean finishStart(int boundPort) {
    synchronized (lifecycle) {
      if (closed) {
        return false;
      }
      port = boundPort;
      started = true;
      service.start(thread, this::stalledPeers);
      addresses.connectAdded();
      return true;
    }
  }

  /** Returns the port on which this server listens; -1 before the start and after the close. */
  public int port() {
    return port;
  }

  /** Returns the longest wait between two attempts to connect to a peer. */
  public Duration maxBackoff() {
    return options.maxBackoff();
  }

  /** Returns the address at which other servers reach this one, as "host:port". */
  public String advertisedAddress() {
    if (!options.advertisedAddress().isEmpty()) {
      return options.advertisedAddress();
    }
    return Address.withBrackets(options.bindHost()) + ":" + port();
  }

  /**
   * Sets the address of a peer. The peer need not run there yet.
   *
   * @throws IllegalArgumentException if the address does not have the form "host:port"
   */
  public void addPeer(String id, String address) {
    StreamHeader.checkId(id);
    addresses.add(id, Address.parse(address));
  }

  /** Removes the address of a peer. Messages that wait for it are dropped. */
  public void removePeer(String id) {
    addresses.remove(id);
  }

  /** {@inheritDoc} An address that does not have the form "host:port" is ignored. */
  @Override
  public void members(Configuration latest) {
    members = latest;
    addresses.setMembers(latest);
  }

  /**
   * {@inheritDoc} The address must have the form "host:port", unless the server is reached in
   * another way, such as {@link #addPeer}. An address that equals the id stands for such a way,
   * unless it replaces the "host:port" of a member.
   */
  @Override
  public Optional<String> addressProblem(String id, String address) {
    boolean losesAddress = Address.of(address).isEmpty() && hasHostAndPort(id);
    if (id.equals(options.localId()) && !(losesAddress && peersUseConfiguredAddresses())) {
      return Optional.empty(); // The peers learn the advertised address.
    }
    boolean isLabel = address.equals(id) && !losesAddress;
    if (Address.of(address).isPresent() || isLabel || addresses.needsNoAddress(id)) {
      return ownAddressProblem();
    }
    return Optional.of(
        "the address of " + id + " is " + Address.refusal(address) + addressAdvice());
  }

  /** Returns whether the newest configuration gives a server an address of the form "host:port". */
  private boolean hasHostAndPort(String id) {
    return members.getServersList().stream()
        .anyMatch(
            server -> server.getId().equals(id) && Address.of(server.getAddress()).isPresent());
  }

  /**
   * Returns whether other members look for this server at its address in the configuration. A
   * program that calls {@link #addPeer} here may do so on the other servers too.
   */
  private boolean peersUseConfiguredAddresses() {
    List<Server> servers = members.getServersList();
    return servers.size() > 1
        && servers.stream().noneMatch(server -> addresses.isAdded(server.getId()));
  }

  private String addressAdvice() {
    return ". Correct it with addVoter or addNonvoter, or call " + name() + ".addPeer";
  }

  /** Returns why this server can open no stream: it would advertise a malformed bind host. */
  private Optional<String> ownAddressProblem() {
    if (!options.advertisedAddress().isEmpty()) {
      return Optional.empty();
    }
    return AddressSyntax.hostProblem(options.bindHost())
        .map(
            why ->
                "%s cannot advertise its bindHost %s (%s). Set advertisedAddress"
                    .formatted(options.localId(), options.bindHost(), why));
  }

  @Override
  public void leadership(BooleanSupplier isLeader) {
    addresses.setLeadership(isLeader);
  }

  @Override
  public void storage(long id) {
    service.setStorage(id);
  }

  /** {@inheritDoc} This transport waits for at most {@code aliveTimeout}. */
  @Override
  public CompletableFuture<Optional<PeerIdentity>> identify(
      String id, String address, Duration limit) {
    return probe(id, Address.of(address), limit)
        .thenApply(found -> found.filter(identity -> identity.process() != process));
  }

  /** {@inheritDoc} A label leaves a member at the address at which this transport reaches it. */
  @Override
  public CompletableFuture<Boolean> answersAt(String id, String address, Duration limit) {
    Optional<Address> target = Address.of(address);
    if (target.isEmpty() && id.equals(options.localId())) {
      return CompletableFuture.completedFuture(true);
    }
    return probe(id, target.or(() -> presentAddress(id)), limit).thenApply(Optional::isPresent);
  }

  private Optional<Address> presentAddress(String id) {
    return Optional.ofNullable(addresses.peer(id)).map(peer -> peer.messages().address());
  }

  private CompletableFuture<Optional<PeerIdentity>> probe(
      String id, Optional<Address> target, Duration limit) {
    if (target.isEmpty() || !started || closed) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    // A new stream replaces the open one of its lane, and the control lane is usually idle.
    AddressProbe probe = new AddressProbe(layer, target.get(), hello(id, Lane.CONTROL));
    Duration wait = limit.compareTo(options.aliveTimeout()) < 0 ? limit : options.aliveTimeout();
    return probe.start(resolver, wait);
  }

  @Override
  public void handle(Consumer<Envelope> handler) {
    this.handler = handler;
  }

  @Override
  public Demands demands() {
    return new Demands(
        options.maxMessageBytes(),
        OptionalLong.of(options.clusterFingerprint()),
        Optional.of(options.localId()));
  }

  @Override
  public void whenBroken(Consumer<Throwable> listener) {
    whenBroken = listener;
  }

  /** Returns a loop on the thread of this transport; empty if that thread has ended. */
  Optional<NetworkLoop> loop(String name) {
    return thread.retain() ? Optional.of(new NetworkLoop(name, thread)) : Optional.empty();
  }

  private void threadDied(Throwable cause) {
    whenBroken.accept(cause);
  }

  /**
   * {@inheritDoc} An envelope larger than {@code maxMessageBytes} is dropped, too, and that is
   * logged.
   */
  @Override
  public void send(Envelope envelope) {
    String to = envelope.getTo();
    if (closed || (starting && !started)) {
      undeliverable.incrementAndGet();
      return;
    }
    if (!started) {
      undeliverable(to, "this transport was not started. Call " + name() + ".start()");
      return;
    }
    if (to.equals(options.localId())) {
      receive(envelope);
      return;
    }
    addresses.noticeLeadership();
    PeerLanes peer = addresses.peer(to);
    if (peer == null) {
      undeliverable(
          to,
          "its address is unknown. If it is a member, put its address into the configuration as"
              + " host:port, or call "
              + name()
              + ".addPeer"
              + configuredAddressProblem(to));
    } else if (envelope.getSerializedSize() > options.maxMessageBytes()) {
      undeliverable.incrementAndGet();
      if (tooLarge.isDue()) {
        log.error(
            "dropped {} to {}: its {} bytes exceed the {} of {}.maxMessageBytes. Raise"
                + " that on all servers",
            envelope.getBodyCase(),
            to,
            envelope.getSerializedSize(),
            options.maxMessageBytes(),
            layer.optionsName());
      }
    } else {
      peer.send(envelope);
    }
  }

  /** Returns a further sentence about a member's malformed address; "" for any other server. */
  private String configuredAddressProblem(String id) {
    return members.getServersList().stream()
        .filter(server -> server.getId().equals(id))
        .flatMap(server -> AddressSyntax.addressProblem(server.getAddress()).stream())
        .map(problem -> ". Its address in the configuration is malformed: " + problem)
        .collect(Collectors.joining());
  }

  private String name() {
    return getClass().getSimpleName();
  }

  private void undeliverable(String to, String why) {
    undeliverable.incrementAndGet();
    if (logged.size() < MAX_REASONS && logged.add(to + why)) {
      log.warn("{} cannot send messages to {}: {}", options.localId(), to, why);
    }
  }

  /**
   * Returns counters: {@code sent}, {@code received}, {@code dropped} (for all peers, including
   * messages without a known receiver), {@code unhandled} (there was no handler, or it threw),
   * {@code misdirected} (the message named another sender, receiver or cluster than its stream),
   * {@code refused} (streams) and {@code learned} (peers that were not added with {@link
   * #addPeer}). For each peer there are {@code peer.ID.connected} (0 or 1), {@code connects},
   * {@code sent}, {@code dropped} and {@code queued}, and the same under {@code peer.ID.snapshots.}
   * for the stream of snapshots and under {@code peer.ID.control.} for the control lane.
   */
  public SortedMap<String, Long> stats() {
    SortedMap<String, Long> stats = new TreeMap<>();
    addresses.allPeers().forEach(peer -> peer.stats(stats));
    stats.put("sent", links().stream().mapToLong(PeerLink::sent).sum());
    stats.put("dropped", undeliverable.get() + links().stream().mapToLong(PeerLink::dropped).sum());
    stats.put("received", received.get());
    stats.put("unhandled", unhandled.get());
    stats.put("misdirected", service.misdirected());
    stats.put("refused", service.refused());
    stats.put("learned", (long) addresses.learnedCount());
    return stats;
  }

  /** Returns the reason of each peer that refuses this server's streams, by peer. */
  public SortedMap<String, String> refusals() {
    return reasons(PeerLink::refusal);
  }

  @Override
  public SortedMap<String, String> unreachable() {
    SortedMap<String, String> reasons = reasons(PeerLink::failure);
    // An added address replaces the configured one, whose fault then explains no failure.
    reasons.replaceAll(
        (id, why) -> addresses.isAdded(id) ? why : why + configuredAddressProblem(id));
    for (PeerLanes peer : addresses.allPeers()) {
      if (peer.losesLargeMessages()) {
        PeerLink link = peer.messages();
        reasons.put(link.id(), link.address() + ": large messages do not arrive. Check the MTU");
      }
    }
    for (Server member : members.getServersList()) {
      if (!member.getId().equals(options.localId())) {
        ownAddressProblem()
            .or(() -> missingAddress(member))
            .ifPresent(why -> reasons.put(member.getId(), member.getAddress() + ": " + why));
      }
    }
    return reasons;
  }

  @Override
  public List<StalledLink> stalledLinks() {
    List<StalledLink> stalled = new ArrayList<>();
    stalledPeers().forEach(peer -> stalled.add(new StalledLink(options.localId(), peer)));
    for (PeerLanes peer : addresses.allPeers()) {
      peer.stalledAtPeer().forEach(to -> stalled.add(new StalledLink(peer.messages().id(), to)));
    }
    return stalled;
  }

  private List<String> stalledPeers() {
    return addresses.allPeers().stream()
        .filter(PeerLanes::losesLargeMessages)
        .map(peer -> peer.messages().id())
        .toList();
  }

  /** Returns the fault of a member's address; empty if this transport knows a usable address. */
  private Optional<String> missingAddress(Server member) {
    if (addresses.needsNoAddress(member.getId())) {
      return Optional.empty();
    }
    return AddressSyntax.addressProblem(member.getAddress())
        .map(fault -> "the address is malformed (" + fault + ")" + addressAdvice());
  }

  private SortedMap<String, String> reasons(Function<PeerLink, @Nullable String> ofLink) {
    SortedMap<String, String> reasons = new TreeMap<>();
    for (PeerLanes peer : addresses.allPeers()) {
      String reason = ofLink.apply(peer.messages());
      if (reason != null) {
        reasons.put(peer.messages().id(), reason);
      }
    }
    return reasons;
  }

  /** Calls {@link #refuseVersionsBelow} with the content version of this server. */
  public void refuseEarlierVersions(String why) {
    refuseVersionsBelow(StreamHeader.CONTENT_VERSION, why);
  }

  /**
   * Refuses servers of earlier versions from now on: accepts no streams from them, and sends
   * nothing to them. Call this when such a server would interpret the log in another way.
   *
   * @param content the lowest version of the log's content that is accepted. A version below 9 is
   *     refused in any case
   * @param why the reason, which both servers log
   */
  public void refuseVersionsBelow(int content, String why) {
    VersionLimit limit = new VersionLimit(content, why);
    versionLimit = limit;
    thread.post(() -> service.limitVersions(limit));
    links().forEach(PeerLink::checkVersion);
  }

  /** Returns the peers that answer, whatever their content version. */
  public SortedSet<String> answeringPeers() {
    return peers(link -> link.process() != 0);
  }

  /** Returns the peers that answer and do not have an earlier version. */
  public SortedSet<String> currentPeers() {
    return peers(link -> link.process() != 0 && link.version() >= StreamHeader.CONTENT_VERSION);
  }

  /** Returns the peers that had an earlier version when they last answered. */
  public SortedSet<String> earlierPeers() {
    return peers(link -> link.version() < StreamHeader.CONTENT_VERSION);
  }

  /** Returns the peers to which this server sends nothing, because it refuses their version. */
  public SortedSet<String> peersOfRefusedVersions() {
    return peers(link -> versionLimit.refusalReason(link.version()) != null);
  }

  private SortedSet<String> peers(Predicate<PeerLink> which) {
    return addresses.allPeers().stream()
        .map(PeerLanes::messages)
        .filter(which)
        .map(PeerLink::id)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /**
   * Returns the processes that use the id of a peer and were refused because the peer itself
   * answers at its address. Such a process probably runs on a copy of the peer's disk.
   *
   * @return the address that each such process advertised, by peer; only those of the last seconds
   */
  public SortedMap<String, String> copies() {
    return service.copies();
  }

  /**
   * Closes all connections. Waits at most a few seconds for each connection and thread to end. If
   * loops of a {@link RealHost} use the thread of this transport, the thread ends with that host.
   */
  @Override
  public void close() {
    List<PeerLink> links;
    synchronized (lifecycle) {
      if (closed) {
        return;
      }
      closed = true;
      links = links();
      port = -1;
    }
    links.forEach(PeerLink::close);
    stopListening(links);
    thread.release(CLOSE_WAIT_SECONDS);
  }

  /** Closes the port, and waits until the port and some closed links have no connection. */
  private void stopListening(List<PeerLink> closing) {
    // The network thread closes the connections, so it would wait for itself.
    long seconds = thread.isCurrent() ? 0 : CLOSE_WAIT_SECONDS;
    try {
      layer.stopListening(seconds);
      for (PeerLink link : closing) {
        link.awaitClosed(seconds);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private StreamHeader hello(String to, Lane lane) {
    return new StreamHeader(
        StreamHeader.VERSION,
        options.clusterFingerprint(),
        options.localId(),
        to,
        advertisedAddress(),
        lane,
        process,
        StreamHeader.CONTENT_VERSION,
        options.maxMessageBytes());
  }

  private List<PeerLink> links() {
    return addresses.allPeers().stream().flatMap(peer -> peer.links().stream()).toList();
  }

  private void receive(Envelope envelope) {
    received.incrementAndGet();
    Consumer<Envelope> to = handler;
    if (to == null || closed) {
      unhandled.incrementAndGet();
      return;
    }
    try {
      to.accept(envelope);
    } catch (Throwable e) { // even an OutOfMemoryError only loses this message, which is allowed
      unhandled.incrementAndGet();
      log.error("the handler of {} failed", options.localId(), e);
    }
  }

  /** Gives {@link PeerAddresses} access to the connections and the state of this transport. */
  private final class PeerNetwork implements PeerAddresses.Network {
    @Override
    public PeerLink newLink(
        String id, Lane lane, Address at, Supplier<Address> otherAddress, boolean eager) {
      return new PeerLink(
          options,
          layer,
          resolver,
          () -> hello(id, lane),
          () -> versionLimit,
          id,
          at,
          otherAddress,
          eager);
    }

    @Override
    public void closeIncoming(String id, Predicate<Address> isReplaced) {
      thread.post(() -> service.closeStreams(id, isReplaced));
    }

    @Override
    public void schedule(long delayNanos, Runnable task) {
      thread.schedule(delayNanos, task);
    }

    @Override
    public boolean isStarted() {
      return started;
    }

    @Override
    public boolean isClosed() {
      return closed;
    }
  }
}
