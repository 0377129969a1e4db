package io.raftlessons.emptypage.run;

import io.raftlessons.course.UsageException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * A client that appends numbered words, and later checks that the store has each word exactly once.
 * One thread at a time calls its methods.
 */
final class TestClient {
  /** Sends one attempt of a request to any server. */
  interface Connection {
    Answer send(String method, String path, String body);
  }

  /** Thrown if a request is refused, or has no answer in time. */
  static final class RequestFailed extends Exception {
    private static final long serialVersionUID = 1L;

    RequestFailed(String message) {
      super(message);
    }
  }

  /** Limits the length of a value, which each answer and each session contains. */
  private static final int WORDS_PER_KEY = 100;

  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final int PAUSE_MILLIS = 50;

  private final int id;
  private final Connection connection;

  /** The confirmed words by key, in the order of their writes. */
  private final Map<String, List<String>> confirmed = new TreeMap<>();

  /** The number of the last confirmed write. */
  private int writes;

  private int retries;

  TestClient(int id, Connection connection) {
    this.id = id;
    this.connection = connection;
  }

  int writes() {
    return writes;
  }

  int retries() {
    return retries;
  }

  /** Appends the next word, and waits until the store confirms it. */
  void write() throws RequestFailed, InterruptedException {
    append(writes + 1);
    writes++;
    confirmed.computeIfAbsent(key(writes), key -> new ArrayList<>()).add(word(writes));
  }

  /** Repeats the last write, as a client does if the answer was lost. */
  void repeat() throws RequestFailed, InterruptedException {
    retries++;
    append(writes);
  }

  private void append(int number) throws RequestFailed, InterruptedException {
    String path = key(number) + "?client=" + id + "&number=" + number;
    Answer answer = send("POST", path, word(number));
    if (answer.status() == Service.STATE_FULL.status()) {
      throw new UsageException("There is no verdict: " + answer.text()); // a right store fills, too
    }
    if (answer.status() != 200) {
      throw new RequestFailed("The append to " + path + " failed: " + answer.text());
    }
  }

  /** Reads all keys. Returns the first difference to the confirmed writes; empty if none. */
  Optional<String> check() throws RequestFailed, InterruptedException {
    for (Map.Entry<String, List<String>> written : confirmed.entrySet()) {
      String key = written.getKey();
      Answer answer = send("GET", key, "");
      if (answer.status() != 200 && answer.status() != 404) {
        throw new RequestFailed("The read of " + key + " failed: " + answer.text());
      }
      String value = answer.status() == 200 ? answer.text() : "";
      List<String> found = List.of(value.split("(?=w)", -1));
      for (String word : written.getValue()) {
        int copies = Collections.frequency(found, word);
        if (copies != 1) {
          return Optional.of(
              "The confirmed append of %s is %s the value of %s. %s"
                  .formatted(
                      word,
                      copies == 0 ? "missing in" : copies + " times in",
                      key,
                      copies == 0
                          ? "A write was answered before its commit, or a snapshot has lost it."
                          : "A retry was applied again: check the sessions, also in snapshots."));
        }
      }
      if (!found.equals(written.getValue())) {
        return Optional.of("The value of " + key + " is not its appends in their order: " + value);
      }
    }
    return Optional.empty();
  }

  private Answer send(String method, String path, String body)
      throws RequestFailed, InterruptedException {
    return untilAnswered(() -> connection.send(method, HttpApi.PATH + path, body), () -> retries++);
  }

  /** Repeats an attempt while its outcome is unknown. */
  static Answer untilAnswered(Supplier<Answer> attempt, Runnable beforeRetry)
      throws RequestFailed, InterruptedException {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    Answer answer = attempt.get();
    while (answer.status() == HttpCalls.NO_ANSWER || answer.status() == 503) {
      if (System.nanoTime() - deadline > 0) {
        throw new RequestFailed(
            "A request had no answer for " + PATIENCE.toSeconds() + " seconds: " + answer.text());
      }
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
      beforeRetry.run();
      answer = attempt.get();
    }
    return answer;
  }

  private String key(int number) {
    return "chaos" + id + "part" + (number - 1) / WORDS_PER_KEY;
  }

  private static String word(int number) {
    return "w" + number;
  }
}
