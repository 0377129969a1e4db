package io.raftlessons.emptypage.run;

import io.raftlessons.emptypage.store.Store.Request;
import io.raftlessons.runtime.Disk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.random.RandomGenerator;

/**
 * The clients in whose name a server sends the requests that name no client. A store keeps a
 * session for each client forever, so the server uses the same few clients again and again.
 *
 * <p>The last request of each client is on disk before it is sent. After a restart the server
 * repeats these requests, so no number is skipped, and no number is used for two requests.
 */
final class ClientPool {
  static final String FILE = "clients-1.txt";
  static final int SIZE = 8;

  /** The lowest id of a client in a pool. HTTP clients choose lower ids. */
  static final int FIRST_ID = 1_000_000_000;

  private final Disk disk;

  /** The last request of each client. Its number is 0 if the client has sent none. */
  private final List<Request> last = new ArrayList<>();

  ClientPool(Disk disk, RandomGenerator random) throws IOException {
    this.disk = disk;
    if (disk.exists(FILE)) {
      TextFiles.read(disk, FILE).lines().map(ClientPool::parse).forEach(last::add);
    } else {
      // The ids are random, because a snapshot from S3 has the sessions of deleted directories.
      int first = FIRST_ID + SIZE * random.nextInt(FIRST_ID / SIZE);
      for (int i = 0; i < SIZE; i++) {
        last.add(new Request(first + i, 0, "GET", "", ""));
      }
    }
  }

  /** Returns the last request of each client that has sent one. */
  List<Request> lastRequests() {
    return last.stream().filter(request -> request.number() > 0).toList();
  }

  /** Saves a request as the next one of an idle client. Returns empty if all clients are busy. */
  Optional<Request> assign(Request request, IntPredicate isBusy) throws IOException {
    for (int i = 0; i < last.size(); i++) {
      Request old = last.get(i);
      if (!isBusy.test(old.client())) {
        Request next =
            new Request(
                old.client(), old.number() + 1, request.method(), request.key(), request.value());
        last.set(i, next);
        List<String> lines = last.stream().map(ClientPool::format).toList();
        TextFiles.replace(disk, FILE, String.join("\n", lines) + "\n");
        return Optional.of(next);
      }
    }
    return Optional.empty();
  }

  static String format(Request request) {
    String sender = request.client() + " " + request.number();
    return String.join(" ", sender, request.method(), request.key(), request.value());
  }

  static Request parse(String line) {
    String[] words = line.split(" ", -1);
    return new Request(
        Integer.parseInt(words[0]), Integer.parseInt(words[1]), words[2], words[3], words[4]);
  }
}
