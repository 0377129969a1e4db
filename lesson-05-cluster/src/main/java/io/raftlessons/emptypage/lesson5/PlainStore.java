package io.raftlessons.emptypage.lesson5;

import io.raftlessons.emptypage.store.ShrinkableStore;
import java.util.Map;
import java.util.TreeMap;

/** Writes go through the log and count once (thesis 6.3). Reads need no entry (thesis 6.4). */
public final class PlainStore implements ShrinkableStore {
  /** The number of a client's last write, and the answer to that write. */
  private record Session(int number, String answer) {}

  private final StoreOutside outside;

  // The replicated state: only entries and snapshots change it
  private final Map<String, String> values = new TreeMap<>();
  private final Map<Integer, Session> sessions = new TreeMap<>();

  // The reads that wait for Raft, by their ids
  private final TreeMap<Integer, Request> reads = new TreeMap<>();
  private int lastRead;

  public PlainStore(StoreOutside outside) {
    this.outside = outside;
  }

  @Override
  public void request(Request request) {
    if (!outside.isLeader()) {
      return;
    }
    if (request.method().equals("GET")) {
      reads.put(++lastRead, request);
      outside.read(lastRead);
    } else {
      String sender = request.client() + " " + request.number();
      outside.propose(String.join(" ", sender, request.method(), request.key(), request.value()));
    }
  }

  @Override
  public void readable(int id) {
    Request read = reads.remove(id);
    if (read != null) {
      outside.answer(read.client(), read.number(), values.getOrDefault(read.key(), ""));
    }
    reads.headMap(id).clear(); // Raft has dropped these reads, and their clients retry
  }

  @Override
  public void apply(String command) {
    String[] words = command.split(" ", -1);
    int client = Integer.parseInt(words[0]);
    int number = Integer.parseInt(words[1]);
    String key = words[3];
    Session last = sessions.getOrDefault(client, new Session(0, ""));
    if (number > last.number()) { // checked here, because a retry can be in the log twice
      String value = (words[2].equals("APPEND") ? values.getOrDefault(key, "") : "") + words[4];
      values.put(key, value);
      last = new Session(number, value);
      sessions.put(client, last);
    }
    outside.answer(client, last.number(), last.answer());
  }

  @Override
  public void removeSession(int client) {
    sessions.remove(client);
  }

  @Override
  public void removeKey(String key) {
    values.remove(key);
  }

  /** Returns "KEY VALUE;" for each key, and "CLIENT NUMBER ANSWER;" for each session. */
  @Override
  public String snapshot() {
    StringBuilder text = new StringBuilder();
    values.forEach((key, value) -> text.append(key + " " + value + ";"));
    sessions.forEach(
        (client, last) -> text.append(client + " " + last.number() + " " + last.answer() + ";"));
    return text.toString();
  }

  @Override
  public void restore(String snapshot) {
    values.clear();
    sessions.clear();
    for (String part : snapshot.split(";", -1)) {
      String[] words = part.split(" ", -1);
      if (words.length == 2) {
        values.put(words[0], words[1]);
      } else if (words.length == 3) {
        sessions.put(Integer.parseInt(words[0]), new Session(Integer.parseInt(words[1]), words[2]));
      }
    }
  }
}
