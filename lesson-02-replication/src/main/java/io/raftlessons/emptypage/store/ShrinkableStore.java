package io.raftlessons.emptypage.store;

/**
 * A store that frees memory. A running cluster calls these methods on every server, at the same
 * place in the log. Any other store works too, but fills up. Stage 6 checks both methods.
 *
 * <p>This store may propose only in {@link #request}, and only the command of that request. The
 * cluster can then reject each command of an expired session.
 */
public interface ShrinkableStore extends Store {
  /** Forgets a client's session, if it has one. No later command belongs to this client. */
  void removeSession(int client);

  /** Forgets a key whose value is "". */
  void removeKey(String key);
}
