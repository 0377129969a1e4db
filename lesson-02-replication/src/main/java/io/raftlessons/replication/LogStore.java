package io.raftlessons.replication;

import io.raftlessons.wire.Entry;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Stores the entries of a server's log. It is HashiCorp's LogStore with two differences: a write is
 * durable only after {@link #sync}, and truncating and appending are one write.
 *
 * <p>A store must return each entry with all its fields, so it is best to store {@code
 * entry.toByteArray()}. If a store drops the extensions, a server cannot recognize the commands
 * that it has submitted (lesson 4), and they can take effect twice.
 *
 * <p>The methods may block, and only the I/O loop calls them. After a write or a sync has thrown an
 * IOException, every later call of the store fails.
 */
public interface LogStore extends AutoCloseable {
  /** Returns the index of the first entry; 0 if the store is empty. */
  long firstIndex() throws IOException;

  /** Returns the index of the last entry; 0 if the store is empty. */
  long lastIndex() throws IOException;

  /**
   * Returns the entries from {@code from} on, in order. The result has at least one entry, and more
   * as long as their serialized size stays within {@code maxBytes}. The list belongs to the caller,
   * so the store must not change or reuse it.
   *
   * @throws IOException if {@code from} is outside [firstIndex, lastIndex], or the data is damaged
   */
  List<Entry> read(long from, long maxBytes) throws IOException;

  /**
   * Returns a run of commands that contains the entry at {@code index}, if the store has checked
   * these entries and can describe them without a read. A server then reads them only when it needs
   * their data. The start of the run may have been deleted. By default, a store knows no runs.
   */
  default Optional<CommandRun> commandRunAt(long index) throws IOException {
    return Optional.empty();
  }

  /**
   * Replaces the end of the log: removes the entries from {@code from} on, then appends the given
   * ones.
   *
   * @param from the index of the first given entry. It is at least firstIndex and at most lastIndex
   *     + 1, unless the store is empty
   * @param entries consecutive entries; empty if entries are only to be removed
   * @throws IllegalArgumentException if {@code from} is below 1 or outside that range, or the
   *     entries are not consecutive. The store then stays unchanged
   */
  void write(long from, List<Entry> entries) throws IOException;

  /**
   * Makes all earlier writes durable.
   *
   * @throws IOException if the commit fails. A store must never retry a commit, because the failed
   *     one may have rolled the writes back, and the second one would then succeed without them
   */
  void sync() throws IOException;

  /**
   * Allows the store to delete the entries up to and including {@code index}. If it keeps some of
   * them, {@link #firstIndex} shows it. If {@code index} is at least lastIndex, the store must
   * become empty, because the next write may begin at any index.
   */
  void deletePrefix(long index) throws IOException;

  /**
   * Returns the size of the largest entry that this store accepts, in serialized bytes. A server
   * refuses commands that would not fit.
   */
  default int maxEntryBytes() {
    return Integer.MAX_VALUE;
  }

  @Override
  void close() throws IOException;
}
