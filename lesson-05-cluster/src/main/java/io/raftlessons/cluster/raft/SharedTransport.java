package io.raftlessons.cluster.raft;

import io.raftlessons.cluster.group.Place;
import io.raftlessons.runtime.Disk;
import io.raftlessons.runtime.EventLoop;
import io.raftlessons.runtime.Host;
import io.raftlessons.runtime.PeerIdentity;
import io.raftlessons.runtime.StalledLink;
import io.raftlessons.runtime.Transport;
import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.Envelope;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Shares one transport between the Raft core, the calls that are forwarded to the leader, and the
 * logs of the partitions. The core uses this object as its transport and does not see the other
 * messages.
 */
public final class SharedTransport implements Transport {
  private static final Consumer<Envelope> NOBODY = envelope -> {};

  private record SharingHost(Host host, Transport transport) implements Host {
    @Override
    public EventLoop loop(String name) {
      return host.loop(name);
    }

    @Override
    public Disk disk() {
      return host.disk();
    }

    @Override
    public RandomGenerator random() {
      return host.random();
    }

    @Override
    public long wallClockMillis() {
      return host.wallClockMillis();
    }

    @Override
    public Executor callbacks() {
      return host.callbacks();
    }

    /** Logs nothing, because a node logs its failure itself. */
    @Override
    public void serverFailed(String id, Throwable cause) {}

    @Override
    public void scheduleWatchdog(long delayNanos, Runnable task) {
      host.scheduleWatchdog(delayNanos, task);
    }
  }

  private final Transport transport;
  private final Consumer<Configuration> members;
  private volatile Consumer<Envelope> core = NOBODY;

  /** The handlers of forwarded calls, by the number of their group. */
  private final Map<Integer, Consumer<Envelope>> forwards = new ConcurrentSkipListMap<>();

  private volatile Consumer<Envelope> segments = NOBODY;
  private volatile boolean isolated;

  public SharedTransport(Transport transport) {
    this(transport, transport::members);
  }

  /**
   * @param members receives the configurations of the Raft group instead of the transport
   */
  public SharedTransport(Transport transport, Consumer<Configuration> members) {
    this.transport = transport;
    this.members = members;
  }

  /**
   * Returns a host for the Raft server. The returned host is the given one, but with this
   * transport.
   */
  public Host on(Host host) {
    return new SharingHost(host, this);
  }

  /**
   * Drops all messages from and to other nodes until it is called again with false. For drills: the
   * other nodes see a node that is cut off.
   */
  public void isolate(boolean isolated) {
    this.isolated = isolated;
  }

  private void receive(Envelope envelope) {
    if (isolated) {
      return;
    }
    Consumer<Envelope> receiver =
        switch (envelope.getBodyCase()) {
          case FORWARD -> forwards.getOrDefault(envelope.getForward().getGroup(), NOBODY);
          case FORWARD_REPLY ->
              forwards.getOrDefault(envelope.getForwardReply().getGroup(), NOBODY);
          case SEGMENT_MESSAGE -> segments;
          default -> core;
        };
    receiver.accept(envelope);
  }

  @Override
  public void send(Envelope envelope) {
    if (!isolated) {
      transport.send(envelope);
    }
  }

  /** Sets the handler for the core's messages. No message is received before this call. */
  @Override
  public void handle(Consumer<Envelope> handler) {
    core = handler;
    transport.handle(this::receive);
  }

  /** Sets the handler for the forwarded calls of a place, and for their answers. */
  public void handleForwards(Place place, Consumer<Envelope> handler) {
    forwards.put(place.number(), handler);
  }

  /** Sets the handler for messages about the logs of the partitions. */
  public void handleSegments(Consumer<Envelope> handler) {
    segments = handler;
  }

  @Override
  public void members(Configuration latest) {
    members.accept(latest);
  }

  @Override
  public void leadership(BooleanSupplier isLeader) {
    transport.leadership(isLeader);
  }

  @Override
  public void storage(long id) {
    transport.storage(id);
  }

  @Override
  public CompletableFuture<Optional<PeerIdentity>> identify(
      String id, String address, Duration limit) {
    return transport.identify(id, address, limit);
  }

  @Override
  public CompletableFuture<Boolean> answersAt(String id, String address, Duration limit) {
    return transport.answersAt(id, address, limit);
  }

  @Override
  public SortedMap<String, String> unreachable() {
    return transport.unreachable();
  }

  @Override
  public List<StalledLink> stalledLinks() {
    return transport.stalledLinks();
  }

  @Override
  public void whenBroken(Consumer<Throwable> listener) {
    transport.whenBroken(listener);
  }

  @Override
  public Demands demands() {
    return transport.demands();
  }

  @Override
  public void close() {
    transport.close();
  }
}
