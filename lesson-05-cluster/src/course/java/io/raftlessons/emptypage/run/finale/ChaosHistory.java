package io.raftlessons.emptypage.run.finale;

import io.raftlessons.course.UsageException;
import io.raftlessons.replication.history.Budget;
import io.raftlessons.replication.history.Linearizability;
import io.raftlessons.replication.history.Operation;
import io.raftlessons.replication.history.Operation.Kind;
import io.raftlessons.replication.history.Operation.Status;
import io.raftlessons.replication.history.Verdict.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Records the calls of the test clients, and checks that they are linearizable. Thread-safe. */
public final class ChaosHistory {
  /** The number of appends to each key. Few appends keep the answers and the search short. */
  static final int WORDS_PER_KEY = 12;

  /** The number of calls at which the clients stop, which limits the memory. */
  private static final int MAX_CALLS = 200_000;

  /** The length at which an answer is cut off. Every right answer is shorter. */
  private static final int MAX_ANSWER_CHARS = 200;

  private static final int STEPS_PER_CHECK = 100_000;
  private static final Pattern WORD = Pattern.compile("[a-z]\\d+");

  private final String keyPrefix;
  private final LongSupplier nanos;
  private final long start;

  /** The calls by key, in the order of their outcomes. */
  private final Map<String, List<Operation>> calls = new LinkedHashMap<>();

  /** The number of calls through the ingress with each outcome. */
  private final Map<Status, Integer> outcomes = new EnumMap<>(Status.class);

  private int appends;
  private int answers;

  /**
   * @param keyPrefix the start of all keys. No key of the store may begin with it yet
   */
  public ChaosHistory(String keyPrefix, LongSupplier nanos) {
    this.keyPrefix = keyPrefix;
    this.nanos = nanos;
    start = nanos.getAsLong();
  }

  /** Returns the nanoseconds after the start of this history. */
  long now() {
    return nanos.getAsLong() - start;
  }

  /** Returns the key for the next append. All clients share the keys. */
  synchronized String nextKey() {
    return keyPrefix + appends++ / WORDS_PER_KEY;
  }

  synchronized List<String> keys() {
    return List.copyOf(calls.keySet());
  }

  synchronized boolean isFull() {
    return answers >= MAX_CALLS;
  }

  /** Returns the number of confirmed calls of a kind. */
  synchronized long count(Kind kind) {
    return calls.values().stream()
        .flatMap(List::stream)
        .filter(call -> call.kind() == kind && call.status() == Status.OK)
        .count();
  }

  synchronized void countOutcome(Status status) {
    outcomes.merge(status, 1, Integer::sum);
  }

  synchronized int outcomes(Status status) {
    return outcomes.getOrDefault(status, 0);
  }

  /**
   * Returns a call that is answered at this moment, without recording it.
   *
   * @param word the appended word, a letter and a number; "" for a read
   * @param began the time of the first attempt
   */
  Operation answered(String client, String key, String word, long began, String answer) {
    String output =
        answer.length() > MAX_ANSWER_CHARS ? answer.substring(0, MAX_ANSWER_CHARS) + "..." : answer;
    Kind kind = word.isEmpty() ? Kind.GET : Kind.APPEND;
    // An Operation refuses the text "null", which a wrong store can answer.
    String allowed = output.equals("null") ? "(null)" : output;
    return new Operation(client, kind, key, "", word, allowed, began, now(), Status.OK);
  }

  public synchronized void add(Operation call) {
    answers++;
    calls.computeIfAbsent(call.key(), key -> new ArrayList<>()).add(call);
  }

  /**
   * Returns the first contradiction with its likely cause; empty if there is none. The last call of
   * each key must be a read.
   */
  public synchronized Optional<String> check() {
    for (List<Operation> ofKey : calls.values()) {
      Outcome outcome = outcome(ofKey);
      if (outcome == Outcome.INCONCLUSIVE) {
        throw new UsageException("There is no verdict: the check took too long. Run chaos again.");
      }
      if (outcome == Outcome.VIOLATION) {
        List<Operation> few = shorten(ofKey);
        return Optional.of(explain(ofKey, few));
      }
    }
    return Optional.empty();
  }

  private static Outcome outcome(List<Operation> ofKey) {
    return Linearizability.check(ofKey, new AppendModel(), Budget.ofSteps(STEPS_PER_CHECK))
        .outcome();
  }

  /**
   * Returns only the calls whose answers the contradiction needs. The other calls lose their
   * answers but stay in the search, because their words explain the values that remain.
   */
  private static List<Operation> shorten(List<Operation> ofKey) {
    List<Operation> weaker = new ArrayList<>(ofKey);
    for (int i = weaker.size() - 1; i >= 0; i--) {
      Operation call = weaker.set(i, withStatus(weaker.get(i), Status.UNKNOWN));
      if (outcome(weaker) != Outcome.VIOLATION) {
        weaker.set(i, call);
      }
    }
    return weaker.stream()
        .filter(call -> call.status() != Status.UNKNOWN)
        .sorted(Comparator.comparingLong(Operation::callNanos))
        .toList();
  }

  /** Returns a call without its answer, and with another outcome. */
  static Operation withStatus(Operation call, Status status) {
    return copy(call, "", call.callNanos(), status);
  }

  /** Returns a call with an earlier start. */
  static Operation since(long began, Operation call) {
    return copy(call, call.output(), began, call.status());
  }

  private static Operation copy(Operation call, String output, long began, Status status) {
    return new Operation(
        call.client(),
        call.kind(),
        call.key(),
        call.expect(),
        call.value(),
        output,
        began,
        call.returnNanos(),
        status);
  }

  /** Lists calls of one key that contradict each other, each on a line. */
  static String describe(List<Operation> few) {
    StringBuilder text = new StringBuilder("No single store could have given ");
    text.append(few.size() == 1 ? "this answer" : "these answers");
    text.append(" for the key ").append(few.get(0).key()).append(":\n");
    for (Operation call : few) {
      text.append(
          String.format(
              Locale.ROOT,
              "  %.4f s to %.4f s: client %s %s and %s\n",
              call.callNanos() / 1e9,
              call.returnNanos() / 1e9,
              call.client(),
              call.kind() == Kind.GET ? "reads" : "appends " + call.value(),
              switch (call.status()) {
                case OK -> "gets \"" + call.output() + "\"";
                case FAIL -> "is told \"not done\"";
                case UNKNOWN -> "has an unknown outcome";
              }));
    }
    return text.toString();
  }

  private static String explain(List<Operation> ofKey, List<Operation> few) {
    for (Operation call : few) {
      List<String> words = WORD.matcher(call.output()).results().map(MatchResult::group).toList();
      for (Operation write : ofKey) {
        String word = write.value();
        List<Operation> both = Stream.of(write, call).distinct().toList();
        if (write.status() == Status.FAIL && words.contains(word)) {
          return describe(both)
              + word
              + " has taken effect. The ingress may report \"not done\" only if every attempt was"
              + " refused (./lab raft 7).";
        }
        if (words.indexOf(word) != words.lastIndexOf(word)) {
          return describe(both)
              + word
              + " was applied more than once. Check the sessions, also in snapshots, and that the"
              + " ingress repeats a request with the same client and number (./lab raft 7).";
        }
      }
    }
    return describe(few) + cause(ofKey);
  }

  private static String cause(List<Operation> ofKey) {
    List<Operation> writesAndResult = new ArrayList<>(ofKey);
    writesAndResult.subList(0, ofKey.size() - 1).removeIf(call -> call.kind() == Kind.GET);
    return outcome(writesAndResult) == Outcome.OK
        ? "The writes are right, but a read is stale or wrong. A leader may answer a read only after"
            + " a commit in its own term, and after a majority has confirmed that it still leads."
        : "A confirmed write is missing or out of place. Check that a write is answered only when"
            + " it is applied, that a snapshot has all values, how entries are committed,"
            + " and that the ingress uses a session for one call at a time.";
  }
}
