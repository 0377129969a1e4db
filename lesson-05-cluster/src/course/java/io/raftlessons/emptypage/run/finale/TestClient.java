package io.raftlessons.emptypage.run.finale;

import io.raftlessons.course.UsageException;
import io.raftlessons.emptypage.run.Answer;
import io.raftlessons.emptypage.run.HttpApi;
import io.raftlessons.emptypage.run.RequestFailed;
import io.raftlessons.emptypage.run.Service;
import io.raftlessons.emptypage.run.Workloads;
import io.raftlessons.replication.history.Operation;
import java.util.List;
import java.util.Locale;

/**
 * A client that appends numbered words and reads, and records its calls in a history. One thread at
 * a time calls its methods.
 */
public final class TestClient {
  /** Sends one attempt of a request to any server. */
  public interface Connection {
    Answer send(String method, String path, String body);
  }

  private final String name;
  private final int id;
  private final Connection connection;
  private final ChaosHistory history;

  /** The number of the last request. Reads and writes share the numbers. */
  private int number;

  private int writes;
  private int retries;

  /**
   * @param name a small letter, which begins the words of this client
   */
  public TestClient(char name, int id, Connection connection, ChaosHistory history) {
    this.name = String.valueOf(name);
    this.id = id;
    this.connection = connection;
    this.history = history;
  }

  int writes() {
    return writes;
  }

  int retries() {
    return retries;
  }

  /** Appends the next word, and returns the call when the store has confirmed it. */
  public Operation write() throws RequestFailed, InterruptedException {
    number++;
    Operation write = call(history.nextKey(), name + number);
    history.add(write);
    writes++;
    return write;
  }

  public void read(String key) throws RequestFailed, InterruptedException {
    number++;
    history.add(call(key, ""));
  }

  /** Repeats a write, as a client does if the answer was lost. No request may lie between. */
  public void repeat(Operation write) throws RequestFailed, InterruptedException {
    retries++;
    Operation retry = call(write.key(), write.value());
    if (!retry.output().equals(write.output())) {
      throw new RequestFailed(
          ChaosHistory.describe(List.of(write, retry))
              + String.format(Locale.ROOT, "Both calls are request %d of client %s. ", number, name)
              + "A retry must get the first answer, and must not be applied again.\n"
              + "Check the sessions, also in snapshots.");
    }
  }

  /** Appends a word, or reads if the word is empty. Retries until the store answers. */
  private Operation call(String key, String word) throws RequestFailed, InterruptedException {
    String method = word.isEmpty() ? "GET" : "POST";
    String path = HttpApi.PATH + key + "?client=" + id + "&number=" + number;
    long began = history.now();
    Answer answer =
        Workloads.untilAnswered(() -> connection.send(method, path, word), () -> retries++);
    return history.answered(name, key, word, began, value(method + " " + path, answer));
  }

  /** Returns the value in the answer to a request that has not timed out. */
  static String value(String request, Answer answer) throws RequestFailed {
    if (answer.status() == Service.STATE_FULL.status()) {
      throw new UsageException("There is no verdict: " + answer.text()); // a right store fills, too
    }
    if (answer.status() != 200 && answer.status() != 404) {
      throw new RequestFailed(request + " failed: " + answer.text());
    }
    return answer.status() == 200 ? answer.text() : "";
  }
}
