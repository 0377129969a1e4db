package io.raftlessons.cluster.sim;

import io.raftlessons.cluster.config.Reads;
import io.raftlessons.cluster.group.CallException;
import io.raftlessons.cluster.group.CallException.Outcome;
import io.raftlessons.cluster.node.Node;
import io.raftlessons.replication.history.History;
import io.raftlessons.replication.history.Operation;
import io.raftlessons.replication.keyvalue.KeyValueCommands;
import io.raftlessons.replication.keyvalue.KeyValuePartitions.Division;
import io.raftlessons.replication.keyvalue.wire.Reply;
import io.raftlessons.replication.keyvalue.wire.Reply.Refusal;
import io.raftlessons.replication.keyvalue.wire.Request;
import io.raftlessons.replication.sim.Workload;
import io.raftlessons.sim.SimRandom;
import io.raftlessons.sim.SimWorld;
import io.raftlessons.sim.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The clients of a simulated cluster. They call random nodes, and repeat requests that have an
 * idempotency key, also after an answer. All attempts of a request are one operation in the
 * history, so the history is not linearizable if a request takes effect twice.
 */
final class Clients {
  private static final long MILLI = 1_000_000;
  private static final long DEADLINE = 3_000 * MILLI;

  private final SimWorld world;
  private final SimRandom random;
  private final Map<String, Node> nodes;
  private final List<Reads> reads;
  private final History history;
  private final Workload workload;

  /** The requests with an idempotency key, oldest first. */
  private final List<ClientRequest> keyed = new ArrayList<>();

  private long called;
  private boolean calling = true;

  /** The number of requests for which {@link #finishAt} still waits. */
  private int unfinished;

  /** A request with all its attempts. */
  private final class ClientRequest {
    final Request operation;
    final Optional<String> key;
    final Reads how = reads.get(random.nextInt(reads.size()));
    final History.Call call;

    /** The first answer; null until an attempt has one. */
    @Nullable Reply answer;

    ClientRequest(String node, Request operation, Optional<String> key) {
      this.operation = operation;
      this.key = key;
      call = history.call(node + " " + how.label(), operation);
    }
  }

  /**
   * @param nodes the running nodes; the scenario keeps this map up to date
   * @param reads each read gets a random one of these
   */
  Clients(SimWorld world, SimRandom random, Map<String, Node> nodes, List<Reads> reads) {
    this.world = world;
    this.random = random;
    this.nodes = nodes;
    this.reads = reads;
    history = new History(world::now);
    workload = new Workload(random.split());
  }

  /** Makes calls until the first {@link #finishAt}. */
  void start() {
    world.after(0, this::callNext);
  }

  List<Operation> history() {
    return history.operations();
  }

  /**
   * Repeats this node's share of the requests with a key, and then reads all values at the node.
   *
   * @param deadline virtual time in nanoseconds
   * @return whether the node has replied to all of them in time
   */
  boolean finishAt(String id, long deadline) {
    calling = false;
    for (int i = world.ids().indexOf(id); i < keyed.size(); i += world.ids().size()) {
      unfinished++;
      sendUntilReplied(id, keyed.get(i));
    }
    if (!world.runUntil(deadline, () -> unfinished == 0)) {
      return false;
    }
    for (String key : workload.keys()) {
      unfinished++;
      sendUntilReplied(id, new ClientRequest(id, KeyValueCommands.get(key), Optional.empty()));
    }
    return world.runUntil(deadline, () -> unfinished == 0);
  }

  private void sendUntilReplied(String id, ClientRequest request) {
    Runnable again = () -> world.after(10 * MILLI, () -> sendUntilReplied(id, request));
    Node node = nodes.get(id);
    if (node == null) {
      again.run();
      return;
    }
    send(
        node,
        request,
        replied -> {
          if (replied) {
            unfinished--;
          } else {
            again.run();
          }
        });
  }

  private void callNext() {
    if (!calling) {
      return;
    }
    String id = world.ids().get(random.nextInt(world.ids().size()));
    Node node = nodes.get(id);
    if (node != null && !keyed.isEmpty() && random.chance(0.2)) {
      ClientRequest earlier = keyed.get(random.nextInt(keyed.size()));
      if (world.operation()) {
        send(node, earlier, replied -> {});
      }
    } else if (node != null) {
      callFirstTime(id, node);
    }
    world.after(random.between(MILLI, 50 * MILLI), this::callNext);
  }

  private void callFirstTime(String id, Node node) {
    Request operation = workload.next();
    Optional<String> key =
        random.chance(0.3)
            ? Optional.of("key-" + ++called + " " + Division.keyOf(operation))
            : Optional.empty();
    if (world.operation()) {
      ClientRequest request = new ClientRequest(id, operation, key);
      if (key.isPresent()) {
        keyed.add(request);
      }
      send(node, request, replied -> {});
    }
  }

  /**
   * Makes one attempt.
   *
   * @param ended receives whether the node has replied, with an answer or with a refusal
   */
  private void send(Node node, ClientRequest request, Consumer<Boolean> ended) {
    boolean wasDone = request.answer != null;
    node.client()
        .call(request.operation, request.key, request.how, DEADLINE)
        .whenComplete(
            (reply, failure) -> {
              try {
                if (reply == null) {
                  failed(request, failure);
                } else {
                  replied(request, reply, wasDone);
                }
                ended.accept(reply != null);
              } catch (Violation broken) {
                // An exception would only fail a future that nobody checks.
                world.violated(broken);
              } catch (RuntimeException e) {
                world.violated(new Violation("AnswersMakeSense", request.operation + ": " + e));
              }
            });
  }

  /**
   * @param wasDone whether the request had an answer before this attempt began
   */
  private void replied(ClientRequest request, Reply received, boolean wasDone) {
    // Only the reply to a repeated request says when the key expires.
    Reply reply = received.toBuilder().clearKeyExpires().build();
    if (reply.getStatus() == Reply.Status.FULL) {
      Refusal why = reply.getRefusal();
      if (wasDone && (why == Refusal.NO_ROOM_FOR_DATA || why == Refusal.NO_ROOM_FOR_KEYS)) {
        throw new Violation(
            "OncePerKey",
            "the request with the idempotency key '%s' was done, but its repetition is refused: %s"
                .formatted(request.key.orElse(""), reply.getText()));
      }
      world.reach().count("call refused: " + why);
      hadNoEffect(request);
    } else if (request.answer == null) {
      world.reach().count("call answered");
      request.answer = reply;
      request.call.answered(reply);
      workload.answered(request.operation, reply);
    } else if (request.answer.equals(reply)) {
      world.reach().count("repeated call answered again");
    } else {
      throw new Violation(
          "OncePerKey",
          "the request with the idempotency key '%s' got two answers:%n%s%nand%n%s"
              .formatted(request.key.orElse(""), request.answer, reply));
    }
  }

  private void failed(ClientRequest request, @Nullable Throwable failure) {
    if (!(failure instanceof CallException known)) {
      throw new Violation("OnlyKnownFailures", String.valueOf(failure));
    }
    world.reach().count("call failed: " + known.outcome());
    if (known.outcome() != Outcome.PERHAPS_DONE) {
      hadNoEffect(request);
    }
  }

  /** Notes an attempt without effect. A request with a key stays open: it has other attempts. */
  private static void hadNoEffect(ClientRequest request) {
    if (request.key.isEmpty()) {
      request.call.failed();
    }
  }
}
