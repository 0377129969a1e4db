package io.raftlessons.project;

import static java.util.Objects.requireNonNull;

import io.raftlessons.emptypage.lab.LoopLimit;
import io.raftlessons.project.Call.Kind;
import io.raftlessons.project.Referee.Breach;
import io.raftlessons.replication.StateMachine.Command;
import io.raftlessons.testing.SimulatedGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Three servers with the student's shop, and its customers. A move names a server by a position: 0
 * is the first leader, and 1 and 2 are its followers. A move that makes no sense does nothing, so
 * any part of a story is a story too.
 */
final class ShopRun {
  /** The number of attempts, one in a second, after which a caller must have an answer. */
  static final int ATTEMPTS = 10;

  private static final long RETRY_MILLIS = 1_000;

  /** The virtual time for which the loops of the student's callbacks share one limit. */
  private static final long SLICE_MILLIS = 100;

  private final Narrator narrator;
  private final SimulatedGroup<ShopServer> group;
  private final Faults faults;
  private final int firstLeader;

  /** All calls, in the order of their first attempts. */
  private final Map<Call, Exchange> exchanges = new LinkedHashMap<>();

  /** The calls of each customer, in the order of their numbers. Looks belong to the customer "". */
  private final Map<String, List<Call>> calls = new TreeMap<>();

  /** The committed commands, by their indexes. */
  private final Map<Long, Command> log = new TreeMap<>();

  /** The time of the last event, in virtual nanoseconds. No two events have the same time. */
  private long lastEvent;

  /** The first breach that needs no referee, and that ends the run; null if there is none. */
  private @Nullable Breach breach;

  ShopRun(long seed, Supplier<Shop> shops, Narrator narrator) {
    this.narrator = narrator;
    group =
        new SimulatedGroup<>(
            seed,
            Faults.SERVERS,
            id -> new ShopServer(shops.get(), this::record),
            (raft, server, timer) -> server.shop().start(raft, timer::schedule));
    faults = new Faults(group, this::tell);
    String leader = group.leader();
    firstLeader = Faults.SERVERS.indexOf(leader);
    tell(leader + " is the leader");
  }

  private void record(Command command) {
    log.putIfAbsent(
        command.index(),
        new Command(
            command.index(),
            command.timeMillis(),
            command.data().clone(),
            command.extensions().clone()));
  }

  List<Command> log() {
    return List.copyOf(log.values());
  }

  Faults faults() {
    return faults;
  }

  String server(int position) {
    return Faults.SERVERS.get((firstLeader + position) % Faults.SERVERS.size());
  }

  /** Makes a customer's next call. A customer without an answer retries its latest call instead. */
  void send(String customer, int position, Kind kind, Set<Integer> seats) {
    if (isWaiting(customer)) {
      retry(customer, position);
    } else if (group.isUp(server(position))) {
      attempt(next(customer, kind, seats), server(position), " calls ");
    }
  }

  /** Lets a visitor ask for the plan. */
  void look(int position) {
    if (group.isUp(server(position))) {
      attempt(next("", Kind.LOOK, Set.of()), server(position), " asks ");
    }
  }

  /** Repeats a customer's latest call, whose answer may have been lost on its way. */
  void retry(String customer, int position) {
    if (!callsOf(customer).isEmpty() && group.isUp(server(position))) {
      attempt(latest(customer), server(position), " retries ");
    }
  }

  /**
   * Delivers a delayed attempt of the call that a customer has made some calls before its latest.
   */
  void deliverLate(String customer, int callsAgo, int position) {
    int index = callsOf(customer).size() - 1 - callsAgo;
    if (index >= 0 && group.isUp(server(position))) {
      Call old = callsOf(customer).get(index);
      tell("a delayed attempt of " + old + " reaches " + server(position));
      exchanges.put(old, exchange(old).repeated());
      deliver(old, server(position));
    }
  }

  /** Lets a customer wait for its answer, and retry at a server that reaches a majority. */
  void awaitAnswer(String customer, int position) {
    insist(position, () -> !isWaiting(customer), () -> retry(customer, position));
  }

  /** Lets a visitor ask a server that reaches a majority until it answers. */
  void awaitPlan(int position) {
    List<Call> looks = callsOf("");
    int first = looks.size();
    look(position);
    insist(
        position,
        () -> looks.stream().skip(first).anyMatch(this::isAnswered),
        () -> look(position));
  }

  private void insist(int position, BooleanSupplier isAnswered, Runnable retry) {
    if (!faults.majority().contains(server(position))) {
      return;
    }
    for (int retries = 0; !passUntil(RETRY_MILLIS, isAnswered); retries++) {
      if (retries == ATTEMPTS) {
        broken(
            Requirement.ANSWERS,
            server(position)
                + " has not answered for "
                + ATTEMPTS
                + " seconds, although it reaches a majority.");
        return;
      }
      retry.run();
    }
  }

  /** Runs in short steps, so that a story does not stand still after an answer. */
  private boolean passUntil(long millis, BooleanSupplier condition) {
    for (long left = millis; left > 0 && breach == null && !condition.getAsBoolean(); left--) {
      pass(1);
    }
    return breach != null || condition.getAsBoolean();
  }

  void pass(long millis) {
    for (long left = millis; left > 0 && breach == null; left -= SLICE_MILLIS) {
      Duration slice = Duration.ofMillis(Math.min(left, SLICE_MILLIS));
      LoopLimit.run(() -> group.run(slice));
    }
  }

  /**
   * Lets a running server take a snapshot, and returns its size in bytes; empty if it takes none.
   */
  Optional<Long> takeSnapshot(int position) {
    String server = server(position);
    // A server that has applied nothing refuses, but that is not the shop's fault.
    if (!group.isUp(server) || group.raft(server).indexes().lastApplied() == 0) {
      return Optional.empty();
    }
    tell(server + " takes a snapshot");
    return Optional.of(group.await(group.raft(server).snapshot()).getSize());
  }

  private List<Call> callsOf(String customer) {
    return calls.computeIfAbsent(customer, first -> new ArrayList<>());
  }

  private Call latest(String customer) {
    return callsOf(customer).get(callsOf(customer).size() - 1);
  }

  private Call next(String customer, Kind kind, Set<Integer> seats) {
    Set<Integer> sorted = Collections.unmodifiableSet(new TreeSet<>(seats));
    callsOf(customer).add(new Call(kind, customer, callsOf(customer).size() + 1, sorted));
    return latest(customer);
  }

  private Exchange exchange(Call call) {
    return requireNonNull(exchanges.get(call));
  }

  private boolean isAnswered(Call call) {
    return exchange(call).answer() != null;
  }

  private boolean isWaiting(String customer) {
    return !callsOf(customer).isEmpty() && !isAnswered(latest(customer));
  }

  private void attempt(Call call, String server, String verb) {
    String caller = call.kind() == Kind.LOOK ? "a visitor" : call.customer();
    long time = tell(caller + verb + server + ": " + call);
    exchanges.merge(call, new Exchange(call, time), (first, again) -> first.repeated());
    deliver(call, server);
  }

  private void deliver(Call call, String server) {
    Shop shop = group.machine(server).shop();
    Thread simulation = Thread.currentThread();
    LoopLimit.run(
        () -> {
          var unused =
              requireNonNull(call.sendTo(shop), () -> call + " has returned no future")
                  .whenComplete(
                      (answer, failure) -> {
                        // A real thread acts outside of virtual time, so its answer never arrives.
                        if (Thread.currentThread().equals(simulation)) {
                          completed(call, server, answer, failure);
                        }
                      });
        });
  }

  private void completed(
      Call call, String server, @Nullable Object answer, @Nullable Throwable failure) {
    if (call.kind() != Kind.LOOK && !call.equals(latest(call.customer()))) {
      return; // The customer has gone on to its next call, and does not read this answer.
    }
    if (answer == null) {
      tell(
          server
              + " fails "
              + call
              + " with "
              + (failure == null ? "the answer null" : Narrator.ofException(failure)));
      return;
    }
    long time = tell(server + " answers " + call + ": " + Narrator.ofAnswer(answer));
    if (!isAnswered(call)) {
      exchanges.put(call, exchange(call).answered(time, answer));
    } else if (!answer.equals(exchange(call).answer())) {
      broken(Requirement.ONCE, "Two attempts of " + call + " have got different answers.");
    }
  }

  private long tell(String event) {
    lastEvent = Math.max(lastEvent + 1, group.elapsed().toNanos());
    narrator.tell(lastEvent, event);
    return lastEvent;
  }

  private void broken(Requirement requirement, String finding) {
    if (breach == null) {
      breach = new Breach(lastEvent, requirement, finding);
    }
  }

  /** Makes the moves, unless a breach ends the run. */
  void play(List<Consumer<ShopRun>> moves) {
    for (int i = 0; i < moves.size() && breach == null; i++) {
      moves.get(i).accept(this);
    }
  }

  Optional<Breach> firstBreach() {
    return new Referee(List.copyOf(exchanges.values()), faults::deadline)
        .firstBreach()
        .filter(wrong -> breach == null || wrong.time() <= breach.time())
        .or(() -> Optional.ofNullable(breach));
  }
}
