package io.raftlessons.cluster.services.sim;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.idempotency.Refusals;
import io.raftlessons.cluster.services.ServiceCallException;
import io.raftlessons.cluster.services.calls.ServiceCalls.Output;
import io.raftlessons.cluster.services.wire.Invoke;
import io.raftlessons.cluster.services.wire.ServiceCommand;
import io.raftlessons.sim.SimRandom;
import io.raftlessons.sim.SimWorld;
import io.raftlessons.sim.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/**
 * Checks that each answer before the end of a retention is the right value or a refusal (FC-6,
 * FC-7), and that no state is left after the end. Each client uses one {@link ApprovalWorkflow}.
 *
 * <p>A client does not know when a retention begins. So it counts from the log time before its
 * request, and judges an answer only if the log time after that answer is still early enough.
 */
final class RetentionCheck {
  private static final String NAME = "AcknowledgedDataStays";
  private static final long MILLI = 1_000_000;
  private static final long TIMEOUT = 3_000 * MILLI;
  private static final int CLIENTS = 10;
  private static final int CALLS_PER_CLIENT = 7;

  private final SimWorld world;
  private final SimRandom random;
  private final ServiceClients requests;
  private final RunLimits limits;

  /** Returns the latest log time that any server has applied in the partition of a workflow. */
  private final ToLongFunction<String> logTime;

  /** The retention of the workflow and of its handlers, in milliseconds. */
  private final long retentionMillis;

  private final List<Client> clients = new ArrayList<>();

  /** The number of clients that have further calls to make, or wait for an answer. */
  private int busy;

  RetentionCheck(
      SimWorld world,
      SimRandom random,
      ServiceClients requests,
      RunLimits limits,
      ToLongFunction<String> logTime) {
    this.world = world;
    this.random = random;
    this.requests = requests;
    this.limits = limits;
    this.logTime = logTime;
    retentionMillis = random.between(3_000, 5_000);
  }

  long retentionMillis() {
    return retentionMillis;
  }

  /** Starts the clients. The workflow must be registered. */
  void begin() {
    for (int number = 0; number < CLIENTS; number++) {
      Client client = new Client("w" + number);
      clients.add(client);
      busy++;
      client.next();
    }
  }

  /**
   * Waits for the clients, and then for the end of all retentions. The faults must have ended.
   *
   * @param wait runs the world until a condition holds
   * @param hasState says whether any server has the state of a workflow
   */
  void finish(BiConsumer<String, BooleanSupplier> wait, BooleanSupplier hasState) {
    wait.accept("calls of workflows", () -> busy == 0);
    world.runUntil(world.now() + 2 * retentionMillis * MILLI);
    // An idle partition deletes an expired output, and the promises with it, at its next record.
    for (Client client : clients) {
      busy++;
      client.call(ApprovalWorkflow.LOOK, "", output -> {}, () -> busy--);
    }
    wait.accept("last calls", () -> busy == 0);
    wait.accept("the retentions of workflows", () -> !hasState.getAsBoolean());
  }

  /** The output that a call without a key must keep until a log time. */
  private record Kept(String id, String output, long until) {}

  /** Makes one call at a time to one workflow. */
  private final class Client {
    private final String key;
    private final List<Kept> outputs = new ArrayList<>();
    private int calls;

    /** Whether this client has asked for the run. It asks only once. */
    private boolean hasPaid;

    /** The last decision that the cluster has confirmed; empty if there is none. */
    private String decision = "";

    /** The log times before which the decision and the status must stay; 0 if they need not. */
    private long decisionUntil;

    private long statusUntil;

    Client(String key) {
      this.key = key;
    }

    private long now() {
      return logTime.applyAsLong(key);
    }

    void next() {
      if (calls++ == CALLS_PER_CLIENT) {
        busy--;
      } else {
        world.after(random.between(MILLI, 1_000 * MILLI), this::act);
      }
    }

    private void act() {
      int choice = random.nextInt(8);
      if (choice < 2 && !hasPaid) {
        pay();
      } else if (choice == 2 || choice == 3) {
        decide();
      } else if (choice >= 6 && !outputs.isEmpty()) {
        attach(outputs.get(random.nextInt(outputs.size())));
      } else if (choice == 5 && limits.evictsOutputs()) {
        // A partition that lacks room for evicted ids cannot tell this id from one of them.
        attach(new Kept(requests.newId(ApprovalWorkflow.SERVICE, key), "", 0));
      } else {
        look();
      }
    }

    private void pay() {
      hasPaid = true;
      long until = now() + retentionMillis;
      call(
          ApprovalWorkflow.PAY,
          "",
          seen -> {
            require("decision", decision, seen, decisionUntil);
            statusUntil = until;
            decisionUntil = seen.isEmpty() ? 0 : until;
            decision = seen;
          },
          this::next);
    }

    private void decide() {
      String proposal = "decision " + calls;
      long until = now() + retentionMillis;
      call(
          ApprovalWorkflow.DECIDE,
          proposal,
          result -> {
            require("decision", decision, result, decisionUntil);
            if (result.equals(proposal)) {
              decision = result;
              // After the run, a promise goes when that run expires.
              decisionUntil = hasPaid ? statusUntil : until;
            }
          },
          this::next);
    }

    private void look() {
      call(
          ApprovalWorkflow.LOOK,
          "",
          output -> {
            String[] seen = output.split("\\|", -1);
            require("status", ApprovalWorkflow.PAID, seen[0], statusUntil);
            require(hasPaid ? "decision" : "early decision", decision, seen[1], decisionUntil);
          },
          this::next);
    }

    private void attach(Kept kept) {
      requests.request(
          server -> server.output(kept.id(), new CompletableFuture<>()),
          output -> {
            require("output", kept.output(), textOf(output), kept.until());
            next();
          },
          refusal -> {
            if (refusal.httpStatus() == 404) {
              require("output", kept.output(), "status 404", kept.until());
            } else {
              requireRefusal(refusal);
            }
            next();
          });
    }

    /** Calls a handler, passes its output on unless the call is refused, and then continues. */
    void call(String handler, String input, Consumer<String> answered, Runnable then) {
      String id = requests.newId(ApprovalWorkflow.SERVICE, key);
      Invoke.Builder invoke =
          Invoke.newBuilder()
              .setId(id)
              .setService(ApprovalWorkflow.SERVICE)
              .setKey(key)
              .setHandler(handler)
              .setInput(ByteString.copyFromUtf8(input));
      ServiceCommand command = ServiceCommand.newBuilder().setInvoke(invoke).build();
      long until = now() + limits.services().outputRetentionMillis();
      requests.request(
          server -> server.call(command, TIMEOUT, accepted -> {}),
          output -> {
            outputs.add(new Kept(id, textOf(output), until));
            answered.accept(textOf(output));
            then.run();
          },
          refusal -> {
            // Faults can delay the answer until the output has expired.
            if (refusal.httpStatus() != 404 || now() < until) {
              requireRefusal(refusal);
            }
            then.run();
          });
    }

    private void require(String what, String acknowledged, String seen, long until) {
      if (now() >= until) {
        return;
      }
      if (!seen.equals(acknowledged)) {
        throw new Violation(
            NAME,
            "the %s of %s is \"%s\" instead of \"%s\", at least %s ms before its retention ends"
                .formatted(what, key, seen, acknowledged, until - now()));
      }
      world.reach().count("retention: " + what + " stays");
    }
  }

  private void requireRefusal(ServiceCallException refusal) {
    String reason = String.valueOf(refusal.getMessage());
    if (reason.equals(Refusals.WORKFLOWS_FULL)) {
      world.reach().count("retention: new workflow is refused");
    } else if (reason.equals(Refusals.HANDLER_WAITS)) {
      world.reach().count("retention: call of a waiting handler is refused");
    } else if (refusal.httpStatus() == 410 && limits.evictsOutputs()) {
      boolean isKnown = reason.equals(Refusals.OUTPUT_DELETED);
      world.reach().count("retention: status 410 for " + (isKnown ? "a known id" : "any id"));
    } else {
      throw new Violation(NAME, "a call got status " + refusal.httpStatus() + ": " + reason);
    }
  }

  private static String textOf(Output output) {
    return output.command().getValue().getContent().toStringUtf8();
  }
}
