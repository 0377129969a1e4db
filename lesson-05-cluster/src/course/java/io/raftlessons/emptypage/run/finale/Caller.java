package io.raftlessons.emptypage.run.finale;

import io.raftlessons.emptypage.run.Answer;
import io.raftlessons.emptypage.run.CallOptions;
import io.raftlessons.emptypage.run.HttpApi;
import io.raftlessons.emptypage.run.HttpCalls;
import io.raftlessons.emptypage.run.RequestFailed;
import io.raftlessons.replication.history.Operation;
import io.raftlessons.replication.history.Operation.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;

/**
 * A test client that names no session, so its calls go through the ingress. It sends each call
 * once, and records the outcome in a history. One thread at a time calls its methods.
 */
public final class Caller {
  /** More lost answers than a call has attempts. */
  public static final int ALL_ANSWERS = 999;

  /** Sends one call to one node. */
  public interface Node {
    Answer send(String method, String path, String body, CallOptions options);
  }

  private final String name;
  private final ChaosHistory history;
  private int words;

  /**
   * @param name a small letter, which begins the words of this caller
   */
  public Caller(char name, ChaosHistory history) {
    this.name = String.valueOf(name);
    this.history = history;
  }

  /** Appends the next word without an idempotency key. */
  public Operation write(Node node, OptionalInt lostAnswers) throws RequestFailed {
    Operation write =
        call(node, history.nextKey(), name + ++words, new CallOptions("", lostAnswers));
    history.add(write);
    return write;
  }

  /** Appends the next word through each of the nodes in turn, with one idempotency key. */
  public void writeWithKey(List<Node> nodes) throws RequestFailed {
    String key = history.nextKey();
    String word = name + ++words;
    CallOptions options = new CallOptions(key + "-" + word, OptionalInt.empty());
    List<Operation> calls = new ArrayList<>();
    for (Node node : nodes) {
      calls.add(call(node, key, word, options));
    }
    List<Operation> done = withStatus(calls, Status.OK);
    if (done.stream().map(Operation::output).distinct().count() > 1) {
      throw new RequestFailed(
          ChaosHistory.describe(done)
              + "Both calls have the same Idempotency-Key, so they must count once.\n"
              + "Check that the ingress takes their client from clientOf (./lab raft 7), and check"
              + " the sessions, also in snapshots.");
    }
    // The calls are one operation. The first call that may have taken effect is its start.
    List<Operation> possible = calls.stream().filter(each -> each.status() != Status.FAIL).toList();
    Operation first = (possible.isEmpty() ? calls : possible).get(0);
    history.add(done.isEmpty() ? first : ChaosHistory.since(first.callNanos(), done.get(0)));
  }

  public void read(Node node, String key) throws RequestFailed {
    Operation read = call(node, key, "", CallOptions.NONE);
    if (read.status() == Status.OK) {
      history.add(read);
    }
  }

  private static List<Operation> withStatus(List<Operation> calls, Status status) {
    return calls.stream().filter(call -> call.status() == status).toList();
  }

  private Operation call(Node node, String key, String word, CallOptions options)
      throws RequestFailed {
    String method = word.isEmpty() ? "GET" : "POST";
    long began = history.now();
    Answer answer = node.send(method, HttpApi.PATH + key, word, options);
    if (answer.equals(Answer.NO_OUTCOME)) {
      throw new RequestFailed(answer.text());
    }
    Operation call;
    if (answer.status() == 503 || answer.status() == HttpCalls.NO_ANSWER) {
      Status status = answer.equals(Answer.NOT_DONE) ? Status.FAIL : Status.UNKNOWN;
      call = ChaosHistory.withStatus(history.answered(name, key, word, began, ""), status);
    } else {
      String value = TestClient.value(method + " " + HttpApi.PATH + key, answer);
      call = history.answered(name, key, word, began, value);
    }
    history.countOutcome(call.status());
    return call;
  }
}
