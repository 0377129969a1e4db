package io.raftlessons.cluster.services.invoker;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftlessons.cluster.group.CallException;
import io.raftlessons.cluster.group.CallException.Outcome;
import io.raftlessons.cluster.router.VirtualLoop;
import io.raftlessons.cluster.services.AttemptStart;
import io.raftlessons.cluster.services.Leadership;
import io.raftlessons.cluster.services.ServiceEvent;
import io.raftlessons.cluster.services.machine.InvocationIds;
import io.raftlessons.cluster.services.machine.Limits;
import io.raftlessons.cluster.services.machine.ReferenceSuspensionRules;
import io.raftlessons.cluster.services.machine.ServiceMachine;
import io.raftlessons.cluster.services.machine.ServiceMessages;
import io.raftlessons.cluster.services.machine.wire.InvocationState;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.protocol.ProtocolVersion;
import io.raftlessons.cluster.services.protocol.wire.Failure;
import io.raftlessons.cluster.services.protocol.wire.OutputCommand;
import io.raftlessons.cluster.services.wire.AttemptFailed;
import io.raftlessons.cluster.services.wire.Deployment;
import io.raftlessons.cluster.services.wire.Handler;
import io.raftlessons.cluster.services.wire.Invoke;
import io.raftlessons.cluster.services.wire.Kill;
import io.raftlessons.cluster.services.wire.Lead;
import io.raftlessons.cluster.services.wire.PutDeployment;
import io.raftlessons.cluster.services.wire.SendSignal;
import io.raftlessons.cluster.services.wire.Service;
import io.raftlessons.cluster.services.wire.ServiceCommand;
import io.raftlessons.cluster.services.wire.ServiceReply;
import io.raftlessons.replication.RaftException;
import io.raftlessons.replication.keyvalue.wire.KeyValueCommand;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/**
 * An invoker and a state machine in virtual time. The test decides when a command of the leader is
 * applied, and what the service says.
 */
final class InvokerFixture implements Leadership {
  /** A command that the leader has appended, and that is not applied yet. */
  record Proposal(ServiceCommand command, CompletableFuture<byte[]> result) {}

  static final int MEMORY_BYTES = 4 << 20;

  private static final long FIRST_MILLIS = 1_000_000;

  final VirtualLoop loop = new VirtualLoop();
  final AttemptQueue queue;
  final ScriptedClient service = new ScriptedClient();
  final Deque<Proposal> proposals = new ArrayDeque<>();

  /** How many further commands the leader refuses because it has too much to do. */
  int refusals;

  /** What the invoker learns about a refused command. */
  Outcome refusal = Outcome.BUSY;

  /** How often the invoker has asked the leader to send the commit index. */
  int commitIndexSent;

  /** The last failure or wait that the machine has applied. */
  AttemptFailed lastFailure = AttemptFailed.getDefaultInstance();

  private final ServiceMachine machine =
      new ServiceMachine(Limits.defaults(), new ReferenceSuspensionRules());
  private final long start = loop.now();
  private final Invoker invoker;
  private LongConsumer began = epoch -> {};
  private Runnable ended = () -> {};
  private int calls;

  /** Creates a leader in epoch 1 with a registered service. */
  InvokerFixture() {
    this(Handler.newBuilder().setName("greet").build());
  }

  /** Creates a leader in epoch 1 with a service that has this handler. */
  InvokerFixture(Handler handler) {
    this(handler, false);
  }

  /**
   * @param requestResponse whether the request of an attempt must end before the service answers
   */
  InvokerFixture(Handler handler, boolean requestResponse) {
    this(handler, requestResponse, 64);
  }

  InvokerFixture(Handler handler, boolean requestResponse, int maxAttempts) {
    this(handler, requestResponse, AttemptOptions.DEFAULTS.withMaxAttempts(maxAttempts));
  }

  InvokerFixture(Handler handler, boolean requestResponse, AttemptOptions options) {
    queue = new AttemptQueue(loop, options.withMemoryBytes(MEMORY_BYTES));
    invoker =
        new Invoker(
            loop,
            this,
            (id, then) -> {
              Optional<AttemptStart> attempt = machine.start(id);
              loop.execute(() -> then.accept(attempt));
            },
            service,
            this::millis,
            options,
            queue,
            Duration.ofMillis(300).toNanos());
    invoker.start();
    Service greeter = Service.newBuilder().setName("Greeter").addHandlers(handler).build();
    Deployment deployment =
        Deployment.newBuilder()
            .setId("dp_1")
            .setUri("http://127.0.0.1:9080")
            .setRequestResponse(requestResponse)
            .addServices(greeter)
            .addServices(greeter.toBuilder().setName("Mailer"))
            .build();
    apply(
        ServiceCommand.newBuilder()
            .setPutDeployment(
                PutDeployment.newBuilder().setDeployment(deployment).setLimits(Limits.NEWEST))
            .build());
    lead(1);
  }

  /** Registers the deployment again, with this version of the protocol. */
  void register(ProtocolVersion protocol) {
    Deployment.Builder deployment =
        requireNonNull(machine.directory().deployments().get("dp_1")).toBuilder()
            .setProtocolVersion(protocol.stored());
    apply(
        ServiceCommand.newBuilder()
            .setPutDeployment(PutDeployment.newBuilder().setDeployment(deployment))
            .build());
  }

  /** Returns the log time. */
  long millis() {
    return FIRST_MILLIS + (loop.now() - start) / 1_000_000;
  }

  @Override
  public void observe(LongConsumer observerOfBegin, Runnable observerOfEnd) {
    began = observerOfBegin;
    ended = observerOfEnd;
  }

  @Override
  public CompletableFuture<byte[]> append(byte[] command) {
    if (refusals > 0) {
      refusals--;
      return CompletableFuture.failedFuture(new CallException(refusal, "refused by the test"));
    }
    try {
      Proposal proposal =
          new Proposal(
              ServiceCommand.parseFrom(KeyValueCommand.parseFrom(command).getService()),
              new CompletableFuture<>());
      proposals.add(proposal);
      return proposal.result();
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError("the invoker has appended garbage", e);
    }
  }

  @Override
  public void announceCommit() {
    commitIndexSent++;
  }

  /** This node becomes the leader, and its Lead command is applied. */
  void lead(long epoch) {
    begin(epoch);
    settle();
  }

  /** This node becomes the leader. */
  void begin(long epoch) {
    began.accept(epoch);
  }

  /** Another node has become the leader, and this node does not know it yet. */
  void leadElsewhere(long epoch) {
    apply(ServiceCommand.newBuilder().setEpoch(epoch).setLead(Lead.getDefaultInstance()).build());
  }

  /** Begins a drain, and returns the future of its end. */
  CompletableFuture<Void> drain() {
    CompletableFuture<Void> drained = invoker.drain();
    run();
    return drained;
  }

  CompletableFuture<Boolean> tryDrain() {
    CompletableFuture<Boolean> drained = invoker.tryDrain();
    run();
    return drained;
  }

  void resume() {
    invoker.resume();
    settle();
  }

  void close() {
    invoker.close();
    run();
  }

  /** Another node becomes the leader. Commands that are not applied yet are lost. */
  void loseLeadership() {
    ended.run();
    run();
    while (!proposals.isEmpty()) {
      proposals
          .remove()
          .result()
          .completeExceptionally(new RaftException.LeadershipLost("another leader"));
    }
    run();
  }

  /** Runs what is due on the invoker's loop. No command is applied. */
  void run() {
    loop.advance(0);
  }

  /** Applies everything that the leader has appended, and runs the loop until nothing is left. */
  void settle() {
    run();
    while (!proposals.isEmpty()) {
      applyNext();
      run();
    }
  }

  /** Applies the oldest command of the leader. */
  ServiceReply applyNext() {
    Proposal next = proposals.remove();
    ServiceReply reply = apply(next.command());
    next.result().complete(reply.toByteArray());
    return reply;
  }

  private ServiceReply apply(ServiceCommand command) {
    if (command.hasAttemptFailed()) {
      lastFailure = command.getAttemptFailed();
    }
    ServiceReply reply = machine.apply(command, millis());
    List<ServiceEvent> events = machine.takeEvents();
    invoker.accept(events, events.stream().anyMatch(ServiceEvent.Ended.class::isInstance));
    return reply;
  }

  /** Lets time pass. Commands are applied at once. */
  void pass(Duration time) {
    long step = Duration.ofMillis(5).toNanos();
    for (long left = time.toNanos(); left > 0; left -= step) {
      loop.advance(Math.min(step, left));
      settle();
    }
  }

  /** Calls the handler, and returns the id of the invocation. */
  String call() {
    return callService("Greeter");
  }

  /** Calls the handler of "Greeter" or "Mailer", and returns the id of the invocation. */
  String callService(String name) {
    return callService(name, 0);
  }

  String callService(String name, int inputBytes) {
    return callService(name, inputBytes, "");
  }

  String callService(String name, int inputBytes, String idempotencyKey) {
    byte[] unique = ByteBuffer.allocate(InvocationIds.UNIQUE_BYTES).putInt(++calls).array();
    String id = InvocationIds.create(name, "", unique);
    String handler =
        requireNonNull(machine.directory().services().get(name)).service().getHandlers(0).getName();
    Invoke invoke =
        Invoke.newBuilder()
            .setId(id)
            .setService(name)
            .setHandler(handler)
            .setIdempotencyKey(idempotencyKey)
            .setInput(ByteString.copyFrom(new byte[inputBytes]))
            .build();
    assertThat(apply(ServiceCommand.newBuilder().setInvoke(invoke).build()).getCreated()).isTrue();
    settle();
    return id;
  }

  /** Makes this many calls, and returns their ids. */
  List<String> fillSlots(int calls) {
    return Stream.generate(this::call).limit(calls).toList();
  }

  void cancel(String id) {
    SendSignal.Builder signal =
        SendSignal.newBuilder().setId(id).setSignal(ServiceMessages.CANCEL.toByteString());
    apply(ServiceCommand.newBuilder().setSignal(signal).build());
    run();
  }

  void kill(String id) {
    apply(ServiceCommand.newBuilder().setKill(Kill.newBuilder().setId(id)).build());
    settle();
  }

  /** Calls the handler. Its service accepts the request. */
  ScriptedClient.ScriptedStream callAndAccept() {
    call();
    ScriptedClient.ScriptedStream stream = service.latest().answers(200);
    settle();
    return stream;
  }

  InvocationState status(String id) {
    return machine.invocation(id).orElseThrow().state();
  }

  /** Returns what the journal contains, for example {@code [Input, Run]}. */
  List<String> journal(String id) {
    List<String> types = new ArrayList<>();
    machine
        .invocation(id)
        .orElseThrow()
        .journal()
        .entries()
        .forEach(entry -> types.add(MessageType.nameOf(entry.value().type())));
    return types;
  }

  /** Returns the output of an invocation that has ended. */
  String output(String id) {
    return ended(id).getValue().getContent().toStringUtf8();
  }

  /** Returns the terminal error of an invocation that has ended. */
  Failure failure(String id) {
    return ended(id).getFailure();
  }

  private OutputCommand ended(String id) {
    try {
      return OutputCommand.parseFrom(machine.output(id).orElseThrow());
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError("the output is garbage", e);
    }
  }
}
