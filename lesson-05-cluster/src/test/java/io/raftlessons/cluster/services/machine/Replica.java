package io.raftlessons.cluster.services.machine;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.raftlessons.cluster.log.wire.Room;
import io.raftlessons.cluster.services.AttemptStart;
import io.raftlessons.cluster.services.ServiceEvent;
import io.raftlessons.cluster.services.machine.wire.InvocationState;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.FrameDecoder;
import io.raftlessons.cluster.services.protocol.wire.OutputCommand;
import io.raftlessons.cluster.services.protocol.wire.Start;
import io.raftlessons.cluster.services.wire.AttemptFailed;
import io.raftlessons.cluster.services.wire.Control;
import io.raftlessons.cluster.services.wire.Control.Action;
import io.raftlessons.cluster.services.wire.Deployment;
import io.raftlessons.cluster.services.wire.Due;
import io.raftlessons.cluster.services.wire.Handler;
import io.raftlessons.cluster.services.wire.Invoke;
import io.raftlessons.cluster.services.wire.Kill;
import io.raftlessons.cluster.services.wire.Lead;
import io.raftlessons.cluster.services.wire.PutDeployment;
import io.raftlessons.cluster.services.wire.SendSignal;
import io.raftlessons.cluster.services.wire.Service;
import io.raftlessons.cluster.services.wire.ServiceCommand;
import io.raftlessons.cluster.services.wire.ServiceReply;
import io.raftlessons.cluster.services.wire.Told;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Runs a machine with the services Greeter, Counter and Signup. This class acts as the leader, from
 * epoch 1 on, and as the services.
 */
final class Replica {
  static final Limits SMALL =
      new Limits(1_000, 30, 1_000, 5_000, 20, 20_000, 20_000, 3, 10_000, 100_000);

  /** A command and its log time. */
  record LogEntry(long time, ServiceCommand command) {}

  final ServiceMachine machine;

  /** The heap that the leader names for the state of all workflows, in bytes. */
  long workflowRoom = Limits.defaults().wantedWorkflowBytes();

  /** All commands that the machine has applied. */
  final List<LogEntry> log = new ArrayList<>();

  final List<ServiceEvent> events = new ArrayList<>();
  long time = 1_000;
  long epoch = 1;

  /** What the leader adds to each record; empty for the rules of version 0.4. */
  Room.Builder room = Room.newBuilder();

  long nextDue = Long.MAX_VALUE;

  /** Number of attempts of each invocation, and what the latest one was sent. */
  private final Map<String, Long> attempts = new TreeMap<>();

  private final Map<String, Integer> known = new TreeMap<>();
  private final Map<String, String> deployments = new TreeMap<>();
  private int ids;

  /**
   * Whether the leader has ended its half of the streams, so that services get no notifications.
   */
  boolean requestEnded;

  Replica() {
    this(Limits.defaults());
  }

  Replica(Limits limits) {
    this(new ServiceMachine(limits, TestedServices.RULES.create()));
    register("dp_1");
    lead(1);
  }

  Replica(ServiceMachine machine) {
    this.machine = machine;
  }

  ServiceReply apply(ServiceCommand.Builder command) {
    ServiceCommand built = command.setWorkflowRoom(workflowRoom).build();
    log.add(new LogEntry(time, built));
    ServiceReply reply = machine.apply(built, time, room.build(), List.of());
    for (ServiceEvent event : machine.takeEvents()) {
      events.add(event);
      if (event instanceof ServiceEvent.Notified notified) {
        if (!requestEnded) {
          known.computeIfPresent(notified.id(), (id, size) -> notified.journalSize());
        }
      } else if (event instanceof ServiceEvent.NextDue next) {
        nextDue = next.quorumTimeMillis();
      }
    }
    return reply;
  }

  ServiceReply lead(long newEpoch) {
    epoch = newEpoch;
    attempts.clear();
    return apply(ServiceCommand.newBuilder().setEpoch(newEpoch).setLead(Lead.getDefaultInstance()));
  }

  ServiceReply register(String deployment) {
    return register(deployment(deployment));
  }

  ServiceReply register(Deployment deployment) {
    return apply(
        ServiceCommand.newBuilder()
            .setPutDeployment(
                PutDeployment.newBuilder().setDeployment(deployment).setLimits(Limits.NEWEST)));
  }

  static Deployment deployment(String id) {
    return Deployment.newBuilder()
        .setId(id)
        .setUri("http://127.0.0.1:9080/" + id)
        .addServices(
            service(
                "Greeter",
                Service.Type.SERVICE,
                "greet",
                "relay",
                "refuse",
                "stumble",
                "later",
                "flaky",
                "approval"))
        .addServices(
            service("Counter", Service.Type.VIRTUAL_OBJECT, "add", "twice")
                .addHandlers(Handler.newBuilder().setName("get").setType(Handler.Type.SHARED)))
        .addServices(
            Service.newBuilder()
                .setName("Signup")
                .setType(Service.Type.WORKFLOW)
                .addHandlers(Handler.newBuilder().setName("run").setType(Handler.Type.WORKFLOW))
                .addHandlers(Handler.newBuilder().setName("click").setType(Handler.Type.SHARED)))
        .build();
  }

  private static Service.Builder service(String name, Service.Type type, String... handlers) {
    Service.Builder service = Service.newBuilder().setName(name).setType(type);
    for (String handler : handlers) {
      service.addHandlers(Handler.newBuilder().setName(handler));
    }
    return service;
  }

  /** Returns a new id, the same in every run. */
  String newId(String service, String key) {
    ids++;
    return InvocationIds.create(
        service,
        key,
        ByteString.copyFromUtf8(String.format(Locale.ROOT, "%012d", ids)).toByteArray());
  }

  /** Calls a handler such as {@code Greeter/greet} or {@code Counter/visits/add}. */
  String call(String target) {
    ServiceReply reply = apply(invoke(target));
    assertThat(reply.getStatus()).as(reply.getText()).isEqualTo(ServiceReply.Status.OK);
    return reply.getId();
  }

  ServiceCommand.Builder invoke(String target) {
    return invoke(target, Invoke.getDefaultInstance());
  }

  ServiceCommand.Builder invoke(String target, Invoke options) {
    String[] parts = target.split("/");
    String key = parts.length == 3 ? parts[1] : "";
    return ServiceCommand.newBuilder()
        .setInvoke(
            options.toBuilder()
                .setId(newId(parts[0], key))
                .setService(parts[0])
                .setKey(key)
                .setHandler(parts[parts.length - 1]));
  }

  /** Calls a handler, starts the first attempt, and returns the id of the invocation. */
  String callAndStart(String target) {
    String id = call(target);
    start(id);
    return id;
  }

  /** Does the same as {@link #callAndStart}, and then forgets all events. */
  String begin(String target) {
    String id = callAndStart(target);
    events.clear();
    return id;
  }

  /** Starts an attempt, which must be possible. */
  AttemptStart start(String id) {
    AttemptStart start = machine.start(id).orElseThrow();
    attempts.merge(id, 1L, Long::sum);
    known.put(id, start.journalSize());
    deployments.put(id, start.deployment().getId());
    return start;
  }

  /** Applies what the service says during the latest attempt. */
  ServiceReply tell(String id, Frame... frames) {
    return apply(told(id, latest(attempts, id), latest(known, id), frames));
  }

  private static <V> V latest(Map<String, V> byInvocation, String id) {
    return Objects.requireNonNull(byInvocation.get(id), "no attempt was started");
  }

  ServiceCommand.Builder told(String id, long attempt, int knownEntries, Frame... frames) {
    ByteString bytes = ByteString.EMPTY;
    for (Frame frame : frames) {
      bytes = bytes.concat(frame.toBytes());
    }
    return ServiceCommand.newBuilder()
        .setEpoch(epoch)
        .setTold(
            Told.newBuilder()
                .setId(id)
                .setAttempt(attempt)
                .setKnownEntries(knownEntries)
                .setDeployment(deployments.getOrDefault(id, ""))
                .setFrames(bytes));
  }

  ServiceReply fail(String id, String reason) {
    return report(id, AttemptFailed.newBuilder().setReason(reason));
  }

  /** Reports that a call waits for the slots of postponed attempts. This counts no failure. */
  ServiceReply waitForPostponedSlots(String id, String reason) {
    return report(
        id, AttemptFailed.newBuilder().setReason(reason).setWaiting(true).setSlotsPostponed(true));
  }

  private ServiceReply report(String id, AttemptFailed.Builder failure) {
    return apply(
        ServiceCommand.newBuilder()
            .setEpoch(epoch)
            .setAttemptFailed(failure.setId(id).setAttempt(latest(attempts, id))));
  }

  ServiceReply kill(String id) {
    return apply(ServiceCommand.newBuilder().setKill(Kill.newBuilder().setId(id)));
  }

  ServiceReply control(String id, Action action, String deployment) {
    return apply(
        ServiceCommand.newBuilder()
            .setControl(
                Control.newBuilder().setId(id).setAction(action).setDeployment(deployment)));
  }

  ServiceReply signal(String id, ByteString signal) {
    return apply(
        ServiceCommand.newBuilder().setSignal(SendSignal.newBuilder().setId(id).setSignal(signal)));
  }

  /** Moves log time forward, as the leader does when a timer is due. */
  void passTo(long newTime) {
    time = newTime;
    apply(ServiceCommand.newBuilder().setEpoch(epoch).setDue(Due.getDefaultInstance()));
  }

  /** Ends an invocation with this output. */
  void finish(String id, String output) {
    assertThat(tell(id, ServiceMessages.output(output), ServiceMessages.END).getText()).isEmpty();
  }

  /** Returns the ids of the invocations that were reported as ready, and forgets all events. */
  List<String> takeReady() {
    List<String> ready =
        events.stream()
            .filter(ServiceEvent.Ready.class::isInstance)
            .map(event -> ((ServiceEvent.Ready) event).id())
            .toList();
    events.clear();
    return ready;
  }

  /** Returns what the running attempt of an invocation was sent, and forgets all events. */
  List<Frame> takeNotified(String id) {
    List<Frame> entries = new ArrayList<>();
    for (ServiceEvent event : events) {
      if (event instanceof ServiceEvent.Notified notified
          && notified.id().equals(id)
          && !requestEnded) {
        entries.addAll(notified.entries());
      }
    }
    events.clear();
    return entries;
  }

  /** Returns the output of an invocation that has ended. */
  OutputCommand outputOf(String id) {
    return parse(OutputCommand.getDefaultInstance(), machine.output(id).orElseThrow());
  }

  String textOf(String id) {
    return outputOf(id).getValue().getContent().toStringUtf8();
  }

  InvocationState statusOf(String id) {
    return machine.invocation(id).orElseThrow().state();
  }

  int journalSize(String id) {
    return machine.invocation(id).orElseThrow().journal().size();
  }

  /** Returns the Start message of an attempt. */
  static Start startMessage(AttemptStart start) {
    return parse(Start.getDefaultInstance(), frames(start).get(0).content());
  }

  static List<Frame> frames(AttemptStart start) {
    try {
      return new FrameDecoder().take(start.frames());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @SuppressWarnings("unchecked")
  static <M extends MessageLite> M parse(M type, ByteString bytes) {
    try {
      return (M) type.getParserForType().parseFrom(bytes);
    } catch (InvalidProtocolBufferException e) {
      throw new UncheckedIOException(e);
    }
  }

  byte[] snapshot() {
    return snapshot(machine);
  }

  static byte[] snapshot(ServiceMachine machine) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try {
      ServiceSnapshots.write(List.of(machine.state()), out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return out.toByteArray();
  }

  static void restore(ServiceMachine machine, byte[] snapshot) throws IOException {
    machine.restore(
        ServiceSnapshots.read(new ByteArrayInputStream(snapshot), List.of(machine.state())).get(0));
  }
}
