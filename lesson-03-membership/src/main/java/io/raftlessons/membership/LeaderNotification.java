package io.raftlessons.membership;

import io.raftlessons.core.Role;
import io.raftlessons.core.Standing;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Tells whether this server has become leader or has stopped being leader (HashiCorp's LeaderCh).
 * It keeps only the newest change. So a slow caller may miss that the server was leader for a
 * moment, but never gets a change that a later report has replaced. Changes are reported in order
 * with the callbacks, so a slow callback delays them. Thread-safe.
 */
public final class LeaderNotification {
  private final AtomicReference<Optional<Boolean>> newest = new AtomicReference<>(Optional.empty());
  private boolean leads;

  /** Notes the current status. Called on the callbacks executor, in order. */
  void noteStatus(Standing.Status now) {
    boolean leadsNow = now.role() == Role.LEADER;
    if (leadsNow != leads) {
      leads = leadsNow;
      newest.set(Optional.of(leads));
    }
  }

  /**
   * Returns the newest change and removes it: true if the server has become leader, false if it has
   * stopped being leader. Empty if there was no change since the last call. Does not wait.
   */
  public Optional<Boolean> poll() {
    return newest.getAndSet(Optional.empty());
  }
}
