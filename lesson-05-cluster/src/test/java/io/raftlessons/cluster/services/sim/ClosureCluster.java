package io.raftlessons.cluster.services.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.config.MemoryBudget;
import io.raftlessons.cluster.node.Node;
import io.raftlessons.cluster.node.NodeBuilder;
import io.raftlessons.cluster.node.RaftParts;
import io.raftlessons.cluster.node.Resources;
import io.raftlessons.cluster.node.SimulatedDownloads;
import io.raftlessons.cluster.node.SimulatedPartitions;
import io.raftlessons.cluster.raft.SharedTransport;
import io.raftlessons.cluster.router.Router;
import io.raftlessons.cluster.services.calls.ServiceCalls;
import io.raftlessons.cluster.services.invoker.AttemptOptions;
import io.raftlessons.cluster.services.invoker.ServiceClient;
import io.raftlessons.cluster.services.machine.InvocationIds;
import io.raftlessons.cluster.services.machine.Limits;
import io.raftlessons.cluster.services.machine.ReferenceSuspensionRules;
import io.raftlessons.cluster.services.protocol.wire.Signal;
import io.raftlessons.cluster.services.protocol.wire.Void;
import io.raftlessons.cluster.services.wire.Deployment;
import io.raftlessons.cluster.services.wire.Handler;
import io.raftlessons.cluster.services.wire.Invoke;
import io.raftlessons.cluster.services.wire.PutDeployment;
import io.raftlessons.cluster.services.wire.SendSignal;
import io.raftlessons.cluster.services.wire.Service;
import io.raftlessons.cluster.services.wire.ServiceCommand;
import io.raftlessons.cluster.services.wire.ServiceReply;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.StepObserver;
import io.raftlessons.membership.Configurations;
import io.raftlessons.replication.SegmentedLogStore;
import io.raftlessons.sim.SimHost;
import io.raftlessons.sim.SimRandom;
import io.raftlessons.sim.SimWorld;
import io.raftlessons.snapshots.SnapshotConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** A simulated node with one partition, and a service whose handler and closures a test chooses. */
final class ClosureCluster {
  static final int SLOTS = 2;
  static final Duration INACTIVITY = Duration.ofSeconds(4);
  static final Duration ABORT = Duration.ofSeconds(16);

  private static final String NODE = "n1";
  private static final String SERVICE = "Steps";
  private static final long MILLI = 1_000_000;
  private static final long TIMEOUT = Duration.ofMinutes(10).toNanos();

  /** The code of the service. */
  interface Code {
    /** Runs the handler of an invocation from its beginning, and returns its output. */
    String handle(String invocation, HandlerContext context);

    /** Notes that a closure begins, and returns how long it takes. */
    Duration closureBegins(String invocation, int completion);
  }

  private final SimRandom random = new SimRandom(1);
  private final SimWorld world = new SimWorld(1, List.of(NODE), this::start, List.of());
  private final Map<String, Node> nodes = new TreeMap<>();
  private final List<Connection> connections = new ArrayList<>();
  private final Code code;

  ClosureCluster(Code code) {
    this.code = code;
    world.start(NODE);
    pass(Duration.ofSeconds(2));
    Handler.Builder handler =
        Handler.newBuilder()
            .setName("run")
            .setInactivityTimeout(INACTIVITY.toMillis())
            .setAbortTimeout(ABORT.toMillis());
    Deployment.Builder deployment =
        Deployment.newBuilder()
            .setId("dp_steps")
            .setUri("http://services/steps")
            .addServices(Service.newBuilder().setName(SERVICE).addHandlers(handler));
    append(
        ServiceCommand.newBuilder()
            .setPutDeployment(
                PutDeployment.newBuilder().setDeployment(deployment).setLimits(Limits.NEWEST)));
  }

  private void start(SimHost host, StepObserver observer) throws IOException {
    Node.Setup setup =
        new Node.Setup(
            RaftParts.REFERENCE.raft(
                RaftConfig.defaults(NODE), SnapshotConfig.defaults(), observer),
            Configurations.ofVoters(List.of(NODE)),
            SimulatedPartitions.options(1, RaftParts.REFERENCE.log()),
            ReferenceSuspensionRules::new,
            Router.MAX_CALLS,
            AttemptOptions.DEFAULTS.withMaxAttempts(SLOTS),
            new MemoryBudget(MemoryBudget.BASE_HEAP),
            directory -> new SegmentedLogStore.Options(directory, 1 << 18, 1 << 18, 1 << 18),
            Limits.defaults());
    ServiceClient client = (deployment, path, id, listener) -> new Connection(id, listener);
    SharedTransport transport = new SharedTransport(host.transport());
    nodes.put(
        NODE,
        new NodeBuilder(setup, host, transport, Optional.empty(), new Resources())
            .build(new SimulatedDownloads(nodes, world.reach()), client, observer::failed));
  }

  private ServiceCalls calls() {
    return nodes.get(NODE).services();
  }

  private ServiceReply append(ServiceCommand.Builder command) {
    CompletableFuture<ServiceReply> reply = calls().append(command.build(), TIMEOUT);
    world.runUntil(world.now() + TIMEOUT, reply::isDone);
    assertThat(reply).isCompleted();
    return reply.join();
  }

  /** Calls the handler, and returns the id of the invocation. */
  String call() {
    byte[] unique = new byte[InvocationIds.UNIQUE_BYTES];
    random.nextBytes(unique);
    String id = InvocationIds.create(SERVICE, "", unique);
    Invoke.Builder invoke = Invoke.newBuilder().setId(id).setService(SERVICE).setHandler("run");
    return append(ServiceCommand.newBuilder().setInvoke(invoke)).getId();
  }

  void cancel(String id) {
    Signal signal =
        Signal.newBuilder().setIdx(KnownJournal.CANCEL).setVoid(Void.getDefaultInstance()).build();
    append(
        ServiceCommand.newBuilder()
            .setSignal(SendSignal.newBuilder().setId(id).setSignal(signal.toByteString())));
  }

  void breakConnections() {
    connections.forEach(connection -> connection.close("connection reset"));
  }

  void pass(Duration time) {
    world.runUntil(world.now() + time.toNanos());
  }

  long clockMillis() {
    return SimulatedServices.START_MILLIS + world.now() / MILLI;
  }

  /** The stream of one attempt. Each message needs a millisecond. */
  private final class Connection implements ServiceClient.Stream {
    private final ServiceClient.Listener listener;
    private final ServiceSession session;
    private boolean closed;

    Connection(String invocation, ServiceClient.Listener listener) {
      this.listener = listener;
      session = new ServiceSession("steps", "/invoke/Steps/run", new Answer(this), random.split());
      session.use(context -> code.handle(invocation, context));
      connections.add(this);
      later(MILLI, () -> listener.started(200));
    }

    void close(String reason) {
      later(
          MILLI,
          () -> {
            closed = true;
            listener.ended(reason);
          });
    }

    void later(long nanos, Runnable task) {
      world.after(
          nanos,
          () -> {
            if (!closed) {
              task.run();
            }
          });
    }

    @Override
    public void send(ByteString bytes) {
      later(MILLI, () -> session.received(bytes));
    }

    @Override
    public void endRequest() {
      later(MILLI, session::requestEnded);
    }

    @Override
    public void abort() {
      close("aborted");
    }
  }

  /** The half of a connection that the service writes. */
  private final class Answer implements ServiceSession.Process {
    private final Connection connection;

    Answer(Connection connection) {
      this.connection = connection;
    }

    @Override
    public void send(ByteString bytes) {
      later(MILLI, () -> connection.listener.received(bytes, () -> {}));
    }

    @Override
    public void end() {
      later(MILLI, () -> connection.close(""));
    }

    @Override
    public void later(long nanos, Runnable task) {
      connection.later(nanos, task);
    }

    @Override
    public long closureBegins(String invocation, int completion) {
      return code.closureBegins(invocation, completion).toNanos();
    }

    @Override
    public void handlerFailed(String invocation) {}

    @Override
    public long clockMillis() {
      return ClosureCluster.this.clockMillis();
    }

    @Override
    public RunLimits limits() {
      return RunLimits.DEFAULTS;
    }

    @Override
    public ProgramFailures failures() {
      return new ProgramFailures(limits(), world.reach());
    }

    @Override
    public String unique() {
      return "result";
    }

    @Override
    public void count(String what) {}
  }
}
