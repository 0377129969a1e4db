package io.raftlessons.cluster.services.sim;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.idempotency.Refusals;
import io.raftlessons.cluster.services.ServiceCallException;
import io.raftlessons.cluster.services.calls.ServiceCalls;
import io.raftlessons.cluster.services.machine.InvocationIds;
import io.raftlessons.cluster.services.protocol.wire.OutputCommand;
import io.raftlessons.cluster.services.protocol.wire.Signal;
import io.raftlessons.cluster.services.protocol.wire.Void;
import io.raftlessons.cluster.services.sim.Program.Target;
import io.raftlessons.cluster.services.wire.Invoke;
import io.raftlessons.cluster.services.wire.InvokeHeader;
import io.raftlessons.cluster.services.wire.Kill;
import io.raftlessons.cluster.services.wire.SendSignal;
import io.raftlessons.cluster.services.wire.ServiceCommand;
import io.raftlessons.cluster.services.wire.ServiceReply;
import io.raftlessons.sim.SimRandom;
import io.raftlessons.sim.SimWorld;
import io.raftlessons.sim.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Clients that call registered services at all servers. If a server fails, its clients repeat their
 * calls at another one, until each call has an output.
 */
final class ServiceClients {
  private static final long MILLI = 1_000_000;
  private static final long TIMEOUT = 3_000 * MILLI;

  private final SimWorld world;
  private final SimRandom random;
  private final AcceptanceCheck acceptance;
  private final RunLimits limits;

  /** Whether inputs need several commands, and the servers may refuse calls for lack of room. */
  private final boolean hasTinyLimits;

  /** The calls of the running servers. */
  private final Map<String, ServiceCalls> servers;

  private final List<Call> calls = new ArrayList<>();

  /** The calls whose first attempt went to the Raft group. */
  private final List<Call> earlier = new ArrayList<>();

  private int called;
  private int unanswered;
  private boolean active = true;

  ServiceClients(
      SimWorld world,
      SimRandom random,
      Map<String, ServiceCalls> servers,
      AcceptanceCheck acceptance,
      RunLimits limits) {
    this.acceptance = acceptance;
    this.limits = limits;
    hasTinyLimits = limits.isTiny();
    this.world = world;
    this.random = random;
    this.servers = servers;
  }

  /** Something that a client repeats until a server has answered. */
  private final class Request<T> {
    private final Function<ServiceCalls, CompletableFuture<T>> request;
    private final Consumer<T> answered;
    private final Consumer<ServiceCallException> refused;

    /** The server that was asked last; "" if its answer, or its crash, was noticed. */
    private String server = "";

    private boolean done;

    Request(
        Function<ServiceCalls, CompletableFuture<T>> request,
        Consumer<T> answered,
        Consumer<ServiceCallException> refused) {
      this.request = request;
      this.answered = answered;
      this.refused = refused;
    }

    void send() {
      server = world.ids().get(random.nextInt(world.ids().size()));
      ServiceCalls asked = servers.get(server);
      if (asked == null) {
        scheduleRetry();
        return;
      }
      request
          .apply(asked)
          .whenComplete(
              (answer, failure) -> {
                try {
                  if (!done) {
                    received(answer, failure);
                  }
                } catch (Violation broken) {
                  world.violated(broken); // An exception would only fail a future.
                }
              });
      awaitCrash(asked);
    }

    /** Repeats the request if the server has lost it in a crash. */
    private void awaitCrash(ServiceCalls asked) {
      String of = server;
      world.after(
          50 * MILLI,
          () -> {
            if (done || !server.equals(of)) {
              return;
            }
            if (servers.get(of) == asked) {
              awaitCrash(asked);
            } else {
              world.reach().count("client repeats a call after a crash");
              send();
            }
          });
    }

    private void received(@Nullable T answer, @Nullable Throwable failure) {
      if (answer != null) {
        done = true;
        answered.accept(answer);
        return;
      }
      Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
      if (!(cause instanceof ServiceCallException refusal)) {
        throw new Violation("OnlyKnownFailures", String.valueOf(failure));
      }
      world.reach().count("client got status " + refusal.httpStatus());
      if (refusal.httpStatus() == 503) {
        scheduleRetry();
      } else {
        done = true;
        refused.accept(refusal);
      }
    }

    private void scheduleRetry() {
      server = "";
      world.after(random.between(MILLI, 50 * MILLI), this::send);
    }
  }

  /** A call of a handler. */
  private final class Call {
    private final Program program;

    /** The id of the invocation, as far as the client knows it. */
    private String id;

    /** The id that the latest request proposes. */
    private String requestId;

    /** The number of requests that were sent with {@link #requestId}. */
    private int requestsWithId;

    /** The number of requests that were sent and not refused. */
    private int requestsInDoubt;

    /** Whether the client has given up although one of its requests may have been accepted. */
    private boolean inDoubt;

    private boolean cancelled;
    private boolean killed;
    private String output = "";

    Call(Program program, String id) {
      this.program = program;
      this.id = id;
      requestId = id;
    }

    void renewId() {
      requestId = newId(program.target());
      requestsWithId = 0;
    }

    /** Drops the id of a discarded input, as the ingress does. That id may have an output. */
    void renewIdIfSpent(@Nullable Throwable failure) {
      if (requestsWithId == 1 && String.valueOf(failure).contains("has discarded the input")) {
        renewId();
      }
    }

    void accepted(ServiceReply reply) {
      id = reply.getId();
      try {
        // A client may end its call before the input is complete.
        if (!killed && !cancelled) {
          acceptance.accepted(program, id);
        }
      } catch (Violation broken) {
        world.violated(broken); // An exception would only fail a future.
      }
    }

    void refused() {
      requestsInDoubt--;
      // A refusal says nothing about earlier requests with the same id.
      if (requestsWithId == 1) {
        acceptance.refused(requestId);
        renewId();
      }
    }

    void answered(OutputCommand answer) {
      unanswered--;
      boolean failed = answer.hasFailure();
      output =
          failed ? answer.getFailure().getMessage() : answer.getValue().getContent().toStringUtf8();
      world.reach().count("call answered" + (failed ? " with a terminal error" : ""));
      boolean isOfProgram = output.split(" ", -1)[0].equals(program.label());
      boolean endedByClient =
          failed
              && ((cancelled && output.equals("cancelled")) || (killed && output.equals("killed")));
      if (!isOfProgram && !endedByClient && !limits.isNamedBy(output)) {
        throw new Violation("ClientGetsItsOutput", program.label() + " has the output " + answer);
      }
    }

    /** Returns whether the handler has carried out all of its steps. */
    boolean isComplete() {
      return !inDoubt && !output.equals("cancelled") && !output.equals("killed");
    }
  }

  /** Sends a request until a server has answered it. */
  <T> void request(
      Function<ServiceCalls, CompletableFuture<T>> request,
      Consumer<T> answered,
      Consumer<ServiceCallException> refused) {
    new Request<>(request, answered, refused).send();
  }

  static void unexpected(ServiceCallException refusal) {
    throw new Violation(
        "ServersAcceptCalls", refusal.httpStatus() + " " + String.valueOf(refusal.getMessage()));
  }

  /** Calls handlers until {@link #stop}. */
  void begin() {
    earlier.forEach(call -> call(call, "key-" + call.program.label(), 0));
    earlier.clear();
    if (!active) {
      return;
    }
    Program drawn = Program.random("c" + ++called, 0, random);
    boolean isWorkflow = hasTinyLimits && random.chance(0.3);
    Program program = isWorkflow ? drawn.asWorkflow() : drawn;
    boolean later = random.chance(0.1);
    long notBefore = later ? SimulatedServices.START_MILLIS + random.between(0, 2_000) : 0;
    String key =
        !isWorkflow && random.chance(hasTinyLimits ? 0.7 : 0.2) ? "key-" + program.label() : "";
    int fate = random.nextInt(20);
    long pause = random.between(0, (hasTinyLimits ? 15 : 300) * MILLI);
    Call call = new Call(program, newId(program.target()));
    Call twin = new Call(program, newId(program.target()));
    boolean abandons = limits.discardsInputsSoon() && random.chance(0.25);
    if (world.operation()) {
      if (abandons) {
        abandon(call, key);
      } else {
        call(call, key, notBefore);
      }
      if (isWorkflow || !key.isEmpty()) {
        world.after(pause, () -> call(twin, key, notBefore));
      } else if (fate < 2) {
        world.after(pause, () -> end(call, fate == 0));
      }
    }
    // The first calls come together, so that they compete for room.
    long longestPause = hasTinyLimits && called < 5 ? 10 * MILLI : 250 * MILLI;
    world.after(random.between(MILLI, longestPause), this::begin);
  }

  void stop() {
    active = false;
  }

  boolean allAnswered() {
    return unanswered == 0;
  }

  private String newId(Target target) {
    return newId(target.service(), target.key());
  }

  String newId(String service, String key) {
    byte[] unique = new byte[InvocationIds.UNIQUE_BYTES];
    random.nextBytes(unique);
    return InvocationIds.create(service, key, unique);
  }

  private void call(Call call, String idempotencyKey, long notBefore) {
    calls.add(call);
    unanswered++;
    submit(call, idempotencyKey, notBefore);
  }

  /** Sends only the first part of an input, as a node does that crashes. Nobody sends the rest. */
  private void abandon(Call call, String idempotencyKey) {
    Invoke.Builder first = command(call, idempotencyKey, 0).getInvoke().toBuilder();
    first.setMissing(first.getInput().size() - 1).setInput(first.getInput().substring(0, 1));
    acceptance.refused(call.requestId);
    unanswered++;
    request(
        server -> server.append(command(first), 300 * MILLI),
        reply -> {
          unanswered--;
          world.reach().add("long input: abandoned", reply.getCreated() ? 1 : 0);
        },
        refusal -> {
          unanswered--;
          if (!isEvicted(refusal)) {
            requireLackOfRoom(refusal);
          }
        });
  }

  private void submit(Call call, String idempotencyKey, long notBefore) {
    boolean hasKey = !idempotencyKey.isEmpty() || call.program.target().isWorkflow();
    request(
        server -> {
          // The ingress gives each request a new id, so only the key connects a retry to its call.
          if (hasTinyLimits && hasKey) {
            call.renewId();
          }
          call.requestsWithId++;
          call.requestsInDoubt++;
          return server
              .call(command(call, idempotencyKey, notBefore), TIMEOUT, call::accepted)
              .whenComplete((output, failure) -> call.renewIdIfSpent(failure));
        },
        output -> {
          call.answered(output.command());
          if (hasKey && limits.evictsOutputs() && random.chance(0.5)) {
            // A late retry may find only the key, and must not run the handler again.
            unanswered++;
            afterBackoff(() -> submit(call, idempotencyKey, notBefore));
          }
        },
        refusal -> {
          if (isEvicted(refusal)) {
            world.reach().count("full: output evicted");
            call.inDoubt = call.killed || call.cancelled;
            unanswered--;
            return;
          }
          requireLackOfRoom(refusal);
          call.refused();
          if (active && limits.hasSmallJournals()) {
            approve(Target.random(1, random));
          }
          // Neither a key nor a workflow expires within a run.
          boolean isFinal =
              Refusals.KEYS_FULL.equals(refusal.getMessage())
                  || Refusals.WORKFLOWS_FULL.equals(refusal.getMessage());
          if (call.requestsInDoubt == 0 && (isFinal || random.chance(0.5))) {
            world.reach().count("full: client gives up");
            calls.remove(call);
            unanswered--;
          } else if (isFinal) {
            call.inDoubt = true;
            unanswered--;
          } else {
            afterBackoff(() -> submit(call, idempotencyKey, notBefore));
          }
        });
  }

  private boolean isEvicted(ServiceCallException refusal) {
    return limits.evictsOutputs() && refusal.httpStatus() == 410;
  }

  private void requireLackOfRoom(ServiceCallException refusal) {
    if (!hasTinyLimits || refusal.httpStatus() != 429) {
      unexpected(refusal);
    }
    String reason = String.valueOf(refusal.getMessage());
    String limit =
        switch (reason) {
          case Refusals.KEYS_FULL -> "the keys";
          case Refusals.WORKFLOWS_FULL, Refusals.HANDLER_WAITS -> "workflows";
          default -> reason.contains("journals") ? "the journals" : "a window";
        };
    world.reach().count("full: call refused by " + limit);
  }

  private void afterBackoff(Runnable retry) {
    world.after(random.between(MILLI, 300 * MILLI), retry);
  }

  private ServiceCommand command(Call call, String idempotencyKey, long notBefore) {
    Invoke.Builder invoke =
        invoke(call.requestId, call.program.target(), ScriptedHandler.RUN)
            .setInput(call.program.input())
            .setIdempotencyKey(idempotencyKey)
            .setNotBefore(notBefore);
    if (hasTinyLimits) {
      // Each request has its own body, so that the check notices a mix of two bodies.
      invoke.setInput(invoke.getInput().concat(ByteString.copyFromUtf8(" " + call.requestId)));
      if (!call.program.target().isWorkflow()) {
        invoke.addHeaders(InvokeHeader.newBuilder().setKey("padding").setValue(RunLimits.PADDING));
      }
    }
    acceptance.sent(invoke.build());
    return command(invoke);
  }

  /** Returns a call as a Raft log before 0.4 holds it. A client repeats it after {@link #begin}. */
  ServiceCommand earlierCall() {
    Program program = Program.random("c" + ++called, 0, random);
    Call retry = new Call(program, newId(program.target()));
    retry.requestsInDoubt++;
    earlier.add(retry);
    return command(new Call(program, newId(program.target())), "key-" + program.label(), 0);
  }

  private static Invoke.Builder invoke(String id, Target target, String handler) {
    return Invoke.newBuilder()
        .setId(id)
        .setService(target.service())
        .setKey(target.key())
        .setHandler(handler);
  }

  private static ServiceCommand command(Invoke.Builder invoke) {
    return ServiceCommand.newBuilder().setInvoke(invoke).build();
  }

  /** Cancels or kills an invocation, which may not exist yet or not any more. */
  private void end(Call call, boolean kill) {
    if (kill) {
      call.killed = true;
      append(ServiceCommand.newBuilder().setKill(Kill.newBuilder().setId(call.id)));
    } else {
      call.cancelled = true;
      cancel(call.id);
    }
  }

  void cancel(String id) {
    Signal signal =
        Signal.newBuilder().setIdx(KnownJournal.CANCEL).setVoid(Void.getDefaultInstance()).build();
    append(
        ServiceCommand.newBuilder()
            .setSignal(SendSignal.newBuilder().setId(id).setSignal(signal.toByteString())));
  }

  private void append(ServiceCommand.Builder command) {
    request(server -> server.append(command.build(), TIMEOUT), done -> {}, refusal -> {});
  }

  /**
   * Calls a service without keys in a cluster that has room.
   *
   * @param accepted gets the id of the call, possibly more than once
   */
  void callService(
      String service, String handler, String input, Consumer<String> accepted, Runnable answered) {
    ServiceCommand command =
        command(
            Invoke.newBuilder()
                .setId(newId(service, ""))
                .setService(service)
                .setHandler(handler)
                .setInput(ByteString.copyFromUtf8(input)));
    request(
        server -> server.call(command, TIMEOUT, reply -> accepted.accept(reply.getId())),
        output -> answered.run(),
        ServiceClients::unexpected);
  }

  /** Calls the shared handler of an object once, for the {@link ApprovalCheck}. */
  private void approve(Target target) {
    ServiceCommand command = command(invoke(newId(target), target, ScriptedHandler.READ));
    unanswered++;
    request(
        server -> server.append(command, TIMEOUT), reply -> unanswered--, refusal -> unanswered--);
  }

  /** Reads the state of an object by a call of its handler. */
  void read(Target target, Consumer<String> then) {
    ServiceCommand command = command(invoke(newId(target), target, ScriptedHandler.READ));
    request(
        server -> server.call(command, TIMEOUT, accepted -> {}),
        output -> then.accept(output.command().getValue().getContent().toStringUtf8()),
        refusal -> {
          if (!isEvicted(refusal)) {
            requireLackOfRoom(refusal);
          }
          afterBackoff(() -> read(target, then));
        });
  }

  /**
   * Returns the names of the steps that must have added to each object, and of those that may have.
   * The second ones belong to calls that were cancelled before their begin, or killed.
   */
  Additions additions() {
    Map<String, List<String>> certain = new TreeMap<>();
    Map<String, List<String>> possible = new TreeMap<>();
    Map<String, Boolean> seen = new TreeMap<>();
    for (Call call : calls) {
      if (seen.putIfAbsent(call.program.label(), true) == null) {
        call.program
            .additions()
            .forEach(
                (target, steps) ->
                    (call.isComplete() ? certain : possible)
                        .computeIfAbsent(name(target), key -> new ArrayList<>())
                        .addAll(steps));
      }
    }
    return new Additions(certain, possible);
  }

  static String name(Target target) {
    return target.service() + "/" + target.key();
  }

  /** The names of steps, by the name of the object. */
  record Additions(Map<String, List<String>> certain, Map<String, List<String>> possible) {}
}
