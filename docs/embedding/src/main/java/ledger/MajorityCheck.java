package ledger;

import io.raftlessons.membership.Change;
import io.raftlessons.membership.Configurations;
import io.raftlessons.membership.MemberStatus;
import io.raftlessons.snapshots.Raft;
import io.raftlessons.wire.Server;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * Finds membership changes that would leave no reachable majority. {@link Raft} makes such a
 * change, and the group can then commit nothing, not even the opposite change.
 */
final class MajorityCheck {
  /** The time in which a server must store a new entry to count as reachable. */
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  private MajorityCheck() {}

  /** Returns why adding or removing a server would stop the group; empty if it would not. */
  static Optional<String> problem(Raft raft, Change change) {
    var before = raft.getConfiguration().latest();
    Server old = Configurations.find(before, change.id());
    Server next = Configurations.find(change.applyTo(before), change.id());
    boolean moves = old != null && next != null && !old.equals(next);
    if (old == null || before.getServersCount() == 1 || (moves && !votes(old))) {
      return Optional.empty(); // Raft gives no vote before a server answers at its new address.
    }
    // The last contact would not reveal a server that has just crashed.
    long probe = raft.barrier(TIMEOUT).join().index();
    long start = System.nanoTime();
    while (true) {
      int reachable = 0;
      List<String> missing = new ArrayList<>();
      for (MemberStatus member : raft.members().join()) {
        boolean isTarget = member.server().getId().equals(change.id());
        if (isTarget ? next == null : !votes(member.server())) {
          continue;
        }
        if (isTarget && moves) {
          missing.add(change.id() + " at its new address");
        } else if (member.matchIndex() < probe) {
          missing.add(member.server().getId());
        } else {
          reachable++;
        }
      }
      if (missing.isEmpty() || reachable > missing.size()) {
        return Optional.empty();
      } else if (System.nanoTime() - start > TIMEOUT.toNanos()) {
        return Optional.of(
            "The change would leave no reachable majority. No answer came from "
                + String.join(", ", missing)
                + ". Start or remove dead servers first, or insist with ?force=true.");
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
  }

  private static boolean votes(Server server) {
    return server.getSuffrage() == Server.Suffrage.VOTER;
  }
}
