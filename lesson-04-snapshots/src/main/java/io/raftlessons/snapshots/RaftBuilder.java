package io.raftlessons.snapshots;

import io.raftlessons.membership.Configurations;
import io.raftlessons.replication.DurableStateMachine;
import io.raftlessons.replication.SegmentedLogStore;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.runtime.Address;
import io.raftlessons.runtime.DataDirectory;
import io.raftlessons.runtime.Disk;
import io.raftlessons.runtime.FileStableStore;
import io.raftlessons.runtime.Host;
import io.raftlessons.runtime.InmemTransport;
import io.raftlessons.runtime.NetworkTransport;
import io.raftlessons.runtime.RealDisk;
import io.raftlessons.runtime.RealHost;
import io.raftlessons.runtime.TcpOptions;
import io.raftlessons.runtime.TcpTransport;
import io.raftlessons.runtime.Transport;
import io.raftlessons.wire.Configuration;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Starts a server that keeps its data in one directory. The server owns its stores, its transport
 * and its threads, and {@link Raft#close} or {@link Raft#shutdown} ends them all. Not thread-safe.
 *
 * <pre>{@code
 * Raft raft = Raft.builder(RaftConfig.defaults("s1"))
 *     .listen("127.0.0.1:7001")
 *     .bootstrap()
 *     .open(Path.of("data"), machine);
 * }</pre>
 */
public final class RaftBuilder {
  private static final String LOG_DIRECTORY = "log";
  private static final String STATE_DIRECTORY = "state";

  private final Raft.Setup setup;
  private final String id;
  private Supplier<Transport> transports;

  /**
   * Creates the first configuration from this server's address; null if the server joins a group.
   */
  private @Nullable Function<String, Configuration> first;

  /** The address at which the others reach this server; "" for the one at which it listens. */
  private String advertisedAddress = "";

  private boolean direct;

  /** Returns the host that the server uses in place of the real one. Only tests replace it. */
  private UnaryOperator<Host> hostWrapper = UnaryOperator.identity();

  RaftBuilder(Raft.Setup setup) {
    this.setup = setup;
    id = setup.config().localId();
    transports = () -> new InmemTransport(id);
  }

  /**
   * Lets the server use a {@link TcpTransport}, which has no encryption and no authentication.
   * Without this call or {@link #transport}, the server cannot reach any other one.
   *
   * @param address the "host:port" at which the server listens, with IPv6 in brackets. The others
   *     reach the server there, unless {@link #advertisedAddress} names another address
   * @throws IllegalArgumentException if the address has another form
   */
  public RaftBuilder listen(String address) {
    Address at = Address.parse(address);
    transports = () -> new TcpTransport(tcpOptions(at));
    return this;
  }

  /**
   * Sets the "host:port" at which the others reach a server that uses {@link #listen}. A server
   * that listens on all addresses ({@code 0.0.0.0} or {@code [::]}) needs this call to be reached
   * from other machines.
   *
   * @throws IllegalArgumentException if the address has another form
   */
  public RaftBuilder advertisedAddress(String address) {
    advertisedAddress = Address.parse(address).toString();
    return this;
  }

  private TcpOptions tcpOptions(Address at) {
    return TcpOptions.builder(id, setup.config().cluster())
        .bind(at.host(), at.port())
        .advertisedAddress(advertisedAddress)
        .allowFor(setup.config().electionTimeout())
        .build();
  }

  /**
   * Lets the server use another transport, or one with other settings. {@link #open} starts a
   * {@link NetworkTransport} that does not listen yet, and closes the transport if the start fails.
   */
  public RaftBuilder transport(Transport transport) {
    transports = () -> transport;
    return this;
  }

  /**
   * Creates a group with this server as its only voter, unless the directory already has state. Do
   * this on one server only, and add the others with {@link Raft#addVoter}.
   */
  public RaftBuilder bootstrap() {
    first =
        address -> Configuration.newBuilder().addServers(Configurations.voter(id, address)).build();
    return this;
  }

  /**
   * Creates a group with these members, unless the directory already has state. Do this on one
   * voter or on all, with the same configuration. Never do it on a server that joins a group later.
   */
  public RaftBuilder bootstrap(Configuration configuration) {
    first = address -> configuration;
    return this;
  }

  /**
   * Runs the state machine, callbacks and observers on the raft loop. They must never block. {@link
   * RealHost#direct} has the rules and the limit.
   *
   * @deprecated Omit this call. The default threads are at least as fast, and a slow state machine
   *     does not cost them the leadership.
   */
  @Deprecated(since = "0.7")
  public RaftBuilder direct() {
    direct = true;
    return this;
  }

  /** Lets a test wrap the server's host, for example to shorten a timer. */
  RaftBuilder wrapHost(UnaryOperator<Host> wrapper) {
    hostWrapper = wrapper;
    return this;
  }

  /**
   * Opens the stores and starts the server. If that fails, nothing stays open.
   *
   * @param directory created if it is missing. The log is in its subdirectory {@code log}; term,
   *     vote and snapshots are in {@code state}
   * @param machine a new state machine that has applied nothing, or a {@link DurableStateMachine}
   * @throws IOException if the directory or the port is in use, if the directory belongs to another
   *     server or cluster, or if the data cannot be read. The message says what to do
   * @throws IllegalArgumentException if the first configuration is invalid, if the settings
   *     contradict those of the transport, or if the server listens on {@code 0.0.0.0} without an
   *     advertised address
   */
  public Raft open(Path directory, StateMachine machine) throws IOException {
    OwnedResources owned = new OwnedResources(id);
    try {
      Raft raft = open(directory, machine, owned);
      raft.own(owned);
      return raft;
    } catch (Throwable e) {
      owned.closeAfter(e);
      throw e;
    }
  }

  @SuppressWarnings("deprecation") // The direct mode must keep working.
  private Raft open(Path directory, StateMachine machine, OwnedResources owned) throws IOException {
    Transport transport = transports.get();
    owned.add(transport::close);
    Disk disk = new RealDisk(directory);
    owned.add(DataDirectory.open(disk, "", setup.config().cluster(), id));
    var log = SegmentedLogStore.open(disk, SegmentedLogStore.Options.defaults(LOG_DIRECTORY));
    owned.add(log::close);
    var stable = new FileStableStore(disk, STATE_DIRECTORY);
    owned.add(stable::close);
    var snapshots =
        FileSnapshotStore.open(
            disk, System::currentTimeMillis, FileSnapshotStore.Options.defaults(STATE_DIRECTORY));
    String address = start(transport); // first, so that no group begins with an unusable address
    if (first != null && !Raft.hasExistingState(stable, log, snapshots)) {
      Raft.bootstrapCluster(stable, log, snapshots, first.apply(address));
    }
    RealHost host = direct ? RealHost.direct(id, transport) : new RealHost(id, transport);
    owned.add(host::close);
    return Raft.create(setup, machine, log, stable, snapshots, hostWrapper.apply(host));
  }

  /** Lets a transport listen, and returns the address of this server. */
  private String start(Transport transport) throws IOException {
    if (transport instanceof NetworkTransport network) {
      if (network.port() < 0) {
        network.start();
      }
      return network.advertisedAddress();
    }
    return id;
  }
}
