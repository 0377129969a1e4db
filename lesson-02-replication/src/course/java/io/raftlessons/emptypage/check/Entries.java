package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.RaftServer.Entry;

/**
 * Handles entries whose command is null. Students write such no-ops and placeholders, and the
 * checker passes them, so each disk and network must return them unchanged.
 */
public final class Entries {
  private Entries() {}

  /** Returns the command of an entry, or the no-op "" in place of null. */
  public static String command(Entry entry) {
    return entry.command() == null ? "" : entry.command();
  }

  /** Returns an entry whose command is null. */
  @SuppressWarnings("NullAway") // NullAway does not check the student's code that wrote the entry
  public static Entry withoutCommand(int term) {
    return new Entry(term, null);
  }
}
