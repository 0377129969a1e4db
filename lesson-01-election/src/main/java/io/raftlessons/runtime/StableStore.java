package io.raftlessons.runtime;

import io.raftlessons.wire.HardState;
import java.io.IOException;

/**
 * Stores a server's {@link HardState}: currentTerm and votedFor (Figure 2, persistent state), and
 * the fields that identify its disk and its group. <b>A store must keep every field,</b> also those
 * of later versions, so save the bytes of {@code toByteArray()}. A server of lesson 4 stops if its
 * store drops a field.
 *
 * <p>HashiCorp's StableStore writes three keys one after the other. Here the state is one record,
 * so a crash never leaves a term with the vote of another term.
 *
 * <p>All methods block. Only the I/O loop may use a store.
 */
public interface StableStore extends AutoCloseable {
  /**
   * Returns the newest saved state, or the default instance (term 0, no vote) if there is none.
   *
   * @throws IOException if the state cannot be read or is damaged; the message names the file and
   *     the damage
   */
  HardState load() throws IOException;

  /**
   * Replaces the state. When this method returns, the new state survives a crash.
   *
   * @throws IOException if that cannot be guaranteed; after that every call fails
   */
  void save(HardState state) throws IOException;

  @Override
  void close() throws IOException;
}
