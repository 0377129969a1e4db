package io.raftlessons.book;

import io.raftlessons.replication.history.Budget;
import io.raftlessons.replication.history.Linearizability;
import io.raftlessons.replication.history.Model;
import io.raftlessons.replication.history.Operation;
import io.raftlessons.replication.history.Operation.Kind;
import io.raftlessons.replication.history.Operation.Status;
import io.raftlessons.replication.history.Verdict.Outcome;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** What the customers see. A request is written as in the book, such as "PUT seat7 Ada". */
final class ShopHistory {
  /** The bars, by an object that identifies a request or a call. */
  private final Map<Object, Operation> bars = new LinkedHashMap<>();

  private int time;

  /** Adds a bar of a picture. The answer is null if the customer gives up. */
  ShopHistory bar(String customer, String request, int from, int to, String answer) {
    bars.put(new Object(), operation(customer, request, from, to, answer));
    return this;
  }

  /** Begins a bar at the present moment, unless the request is a retry. */
  void sent(Object id, String request) {
    time++;
    bars.putIfAbsent(id, operation(id.toString(), request, time, time, null));
  }

  /** Ends a bar at the present moment. */
  void answered(Object id, String answer) {
    time++;
    Operation open = bars.get(id);
    String request = open.kind() + " " + open.key() + " " + open.value();
    bars.put(id, operation(open.client(), request, open.callNanos(), time, answer));
  }

  /** Removes the bar of a call that is said to have no effect. */
  void notDone(Object id) {
    bars.remove(id);
  }

  Outcome verdict() {
    return Linearizability.check(List.copyOf(bars.values()), new Key(), Budget.ofSteps(10_000))
        .outcome();
  }

  /** Returns the method, the key and the value, which is empty for a GET. */
  static String[] words(String request) {
    return (request + " ").split(" ", -1);
  }

  private static Operation operation(
      String client, String request, long from, long to, String answer) {
    String[] words = words(request);
    Status status = answer == null ? Status.UNKNOWN : Status.OK;
    String output = answer == null ? "" : answer;
    return new Operation(
        client, Kind.valueOf(words[0]), words[1], "", words[2], output, from, to, status);
  }

  /** A key of the store, which answers each request with its value afterwards. */
  private static final class Key implements Model<String> {
    @Override
    public String initial() {
      return "";
    }

    @Override
    public String step(String state, Operation operation) {
      String next = operation.kind() == Kind.PUT ? operation.value() : state + operation.value();
      return operation.status() != Status.OK || operation.output().equals(next) ? next : null;
    }

    @Override
    public boolean changesNothing(Operation answered) {
      return answered.kind() == Kind.GET;
    }
  }
}
