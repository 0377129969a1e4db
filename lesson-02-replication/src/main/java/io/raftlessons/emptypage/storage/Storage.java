package io.raftlessons.emptypage.storage;

import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.Saved;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;

/** Keeps term, vote and log. The constructor takes a MapDB {@code DB}, which the caller closes. */
public interface Storage {
  /** Returns the last saved state, if any, or throws if it is damaged. This is the first call. */
  Optional<Stored> load() throws IOException;

  /** Replaces the state atomically. The state survives a power cut when the call returns. */
  void save(Stored next);

  /** A state whose log begins at {@code snapshotIndex + 1}, which is 1 until lesson 4. */
  record Stored(int snapshotIndex, Saved saved) {
    public int lastIndex() {
      return snapshotIndex + saved.log().size();
    }

    public boolean has(int index) {
      return snapshotIndex < index && index <= lastIndex();
    }

    public Entry entry(int index) {
      return saved.log().get(index - snapshotIndex - 1);
    }

    /** Returns a hash of the whole state that is the same in every JVM. */
    public int checksum() {
      int hash = Objects.hash(snapshotIndex, saved.currentTerm(), saved.votedFor());
      for (Entry entry : saved.log()) {
        hash = 31 * hash + Objects.hash(entry.term(), entry.command());
      }
      return hash;
    }
  }

  /** Returns an entry as text, such as "2:x=1". */
  static String format(Entry entry) {
    return entry.term() + (entry.command() == null ? "" : ":" + entry.command());
  }

  @SuppressWarnings("NullAway") // Some Rafts use null as the command of a no-op.
  static Entry parse(String text) {
    String[] parts = text.split(":", 2);
    return new Entry(Integer.parseInt(parts[0]), parts.length == 1 ? null : parts[1]);
  }
}
