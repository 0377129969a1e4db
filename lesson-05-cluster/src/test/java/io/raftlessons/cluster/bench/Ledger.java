package io.raftlessons.cluster.bench;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Records which values were written to a range of keys, and which of them were acknowledged. Each
 * key has only one writer at a time, which writes 1, 2, 3, … If the outcome of a write is unknown,
 * its key is not written again. Otherwise the late write could replace an acknowledged one, which
 * would be no error of the cluster.
 */
final class Ledger {
  private static final int READERS = 16;
  private static final int TIMEOUT_MILLIS = 30_000;

  final String prefix;
  private final long[] acknowledged;
  private final long[] attempted;

  Ledger(String prefix, int keys) {
    this.prefix = prefix;
    acknowledged = new long[keys];
    attempted = new long[keys];
  }

  int keys() {
    return attempted.length;
  }

  /** Returns the next value for the key, or 0 if the key must not be written any more. */
  long begin(int key) {
    return attempted[key] == acknowledged[key] ? ++attempted[key] : 0;
  }

  void acknowledged(int key) {
    acknowledged[key] = attempted[key];
  }

  /** Reads every written key and returns the errors. Nobody may write meanwhile. */
  List<String> check(int port) throws InterruptedException {
    List<String> wrong = Collections.synchronizedList(new ArrayList<>());
    AtomicInteger next = new AtomicInteger();
    List<Thread> readers = new ArrayList<>();
    for (int i = 0; i < READERS; i++) {
      Thread reader = new Thread(() -> read(port, next, wrong), "reader-" + i);
      reader.start();
      readers.add(reader);
    }
    for (Thread reader : readers) {
      reader.join();
    }
    return wrong;
  }

  private void read(int port, AtomicInteger next, List<String> wrong) {
    try (Http http = new Http(port, TIMEOUT_MILLIS)) {
      for (int key = next.getAndIncrement(); key < keys(); key = next.getAndIncrement()) {
        if (attempted[key] > 0) {
          read(http, key, wrong);
        }
      }
    } catch (IOException e) {
      wrong.add("reading failed: " + e);
    }
  }

  /** Reads a key and adds its errors to the list. Nobody may write the key meanwhile. */
  void read(Http http, int key, List<String> wrong) throws IOException {
    String name = PutRequest.key(prefix, key);
    int status = http.exchange(Http.get("/KeyValue/" + name + "/get"));
    if (status != 200 && status != 404) {
      wrong.add(String.format(Locale.ROOT, "%s: answer %d %s", name, status, http.body()));
      return;
    }
    long value = status == 404 ? 0 : PutRequest.value(http.body());
    if (value < acknowledged[key] || value > attempted[key]) {
      wrong.add(
          String.format(
              Locale.ROOT,
              "%s: %d was acknowledged, %d was written last, but the value is %d",
              name,
              acknowledged[key],
              attempted[key],
              value));
    }
  }
}
