package ledger;

import io.raftlessons.membership.Change;
import io.raftlessons.membership.Configurations;
import io.raftlessons.membership.MemberStatus;
import io.raftlessons.membership.MembershipEffect.Reached;
import io.raftlessons.membership.MembershipEffect.Reason;
import io.raftlessons.membership.MembershipException;
import io.raftlessons.snapshots.Raft;
import java.time.Duration;
import java.util.concurrent.CompletionException;

/**
 * Adds a voter. One long call of {@code addVoter} would wait for a wrong address as patiently as
 * for a large snapshot. So this class makes short calls for as long as the new server answers. The
 * server stays a nonvoter between the calls, and its transfer continues.
 */
final class Join {
  /** The timeout of one call, and the time for a server's first answer. */
  private static final Duration ATTEMPT = Duration.ofSeconds(5);

  /** The longest time without an answer from a server that has answered at this address. */
  private static final Duration PAUSE = Duration.ofMinutes(1);

  private Join() {}

  /**
   * Waits until the server is a voter.
   *
   * @param force whether to move a voter even if no majority answers afterwards
   * @throws CompletionException with the cause, as {@code join()} of a future does
   */
  static void run(Raft raft, Change.AddVoter add, boolean force, Duration timeout) {
    String id = add.id();
    String address = add.address();
    boolean isNew = Configurations.find(raft.getConfiguration().latest(), id) == null;
    boolean answered = false;
    long start = System.nanoTime();
    while (true) {
      try {
        if (force) {
          raft.forceChange(add, 0, ATTEMPT).join();
        } else {
          raft.addVoter(id, address, 0, ATTEMPT).join();
        }
        return;
      } catch (CompletionException e) {
        if (!(e.getCause() instanceof MembershipException failure)
            || failure.reached() == Reached.NOTHING
            || (failure.reason() != Reason.TIMEOUT && failure.reason() != Reason.INVALID)
            || System.nanoTime() - start > timeout.toNanos()) {
          throw e;
        }
        MemberStatus member =
            raft.members().join().stream()
                .filter(status -> status.server().getId().equals(id))
                .findAny()
                .orElseThrow(() -> e);
        Duration limit = answered ? PAUSE : ATTEMPT;
        if (failure.reason() == Reason.INVALID || member.lastContactNanos() >= limit.toNanos()) {
          if (isNew && !answered) {
            // A leftover nonvoter would keep its address from a request with the corrected id.
            raft.removeServer(id, 0, ATTEMPT).join();
          }
          throw new CompletionException(new IllegalStateException(advice(id, address, failure)));
        }
        answered = true;
      }
    }
  }

  private static String advice(String id, String address, MembershipException failure) {
    return """
    %1$s does not answer for this group at %2$s: %3$s
    Check that %1$s runs with this id and without a list of members, and that the address has its \
    Raft port, not its HTTP port. Then send the request again.\
    """
        .formatted(id, address, failure.getMessage());
  }
}
