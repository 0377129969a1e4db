package io.raftlessons.emptypage.storage;

import io.raftlessons.emptypage.RaftServer;
import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.Saved;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.mapdb.DB;
import org.mapdb.Serializer;

/** Our solution of chapter 7: one map for the numbers, and one for the entries by index. */
public final class PlainStorage implements Storage {
  private final DB db;
  private final Map<String, Integer> numbers;
  private final Map<Integer, String> entries;
  private Stored last = new Stored(0, new Saved(0, RaftServer.NOBODY, List.of()));

  public PlainStorage(DB db) {
    this.db = db;
    numbers = db.hashMap("numbers", Serializer.STRING, Serializer.INTEGER).createOrOpen();
    entries = db.hashMap("entries", Serializer.INTEGER, Serializer.STRING).createOrOpen();
  }

  @Override
  public Optional<Stored> load() throws IOException {
    if (numbers.isEmpty()) {
      return Optional.empty();
    }
    List<Entry> log = new TreeMap<>(entries).values().stream().map(Storage::parse).toList();
    last = new Stored(number("snapshotIndex"), new Saved(number("term"), number("vote"), log));
    if (last.checksum() != number("checksum")) {
      throw new IOException("the saved term, vote or log is damaged: the checksum is wrong");
    }
    return Optional.of(last);
  }

  @Override
  public void save(Stored next) {
    if (next.equals(last) && numbers.containsKey("term")) {
      return; // A heartbeat changes nothing, so it needs no commit.
    }
    for (int index = last.snapshotIndex() + 1; index <= last.lastIndex(); index++) {
      if (!next.has(index)) {
        entries.remove(index);
      }
    }
    for (int index = next.snapshotIndex() + 1; index <= next.lastIndex(); index++) {
      if (!last.has(index) || !last.entry(index).equals(next.entry(index))) {
        entries.put(index, Storage.format(next.entry(index)));
      }
    }
    numbers.put("term", next.saved().currentTerm());
    numbers.put("vote", next.saved().votedFor());
    numbers.put("snapshotIndex", next.snapshotIndex());
    numbers.put("checksum", next.checksum());
    db.commit(); // With two commits, a crash between them would leave half a save.
    last = next;
  }

  private int number(String name) {
    return numbers.getOrDefault(name, 0); // The checksum reveals a lost number.
  }
}
