package io.raftlessons.membership;

import io.raftlessons.runtime.Internal;
import io.raftlessons.runtime.Reasons;
import io.raftlessons.runtime.Transport;
import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.Server;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds out which members a leader could reach after one requested change. Raft uses a
 * configuration before its commit, so no later change could undo a change that leaves no majority.
 * The caller polls, one call after the other, until it has its answer.
 *
 * <p>A member counts as reachable when it has stored an entry that is newer than the request. The
 * time of the last contact would not do: it is also recent if the member has just crashed, if its
 * disk hangs, or if the leader is new. A moved voter counts if it answers at its new address.
 *
 * @hidden
 */
@Internal
public final class MajorityCheck {
  /** The time between two polls. */
  public static final long POLL_NANOS = Duration.ofMillis(20).toNanos();

  /** The time for a restarted server to connect, which does not depend on the election timeout. */
  private static final Duration CONNECT_TIME = Duration.ofSeconds(2);

  /**
   * The server that makes the checks.
   *
   * @param barrier appends an entry without a command
   * @hidden
   */
  public record Leader(
      String id,
      long electionTimeoutNanos,
      Transport transport,
      Supplier<CompletableFuture<?>> barrier) {

    /** Returns the time without an answer after which a check stops waiting for a member. */
    public long downAfterNanos() {
      return CONNECT_TIME.toNanos() + electionTimeoutNanos;
    }
  }

  /**
   * The result of one poll.
   *
   * @param missing the members that are not reachable, each with a sentence that says why
   * @param isHopeless whether so many voters are down that waiting for the others is useless
   * @hidden
   */
  public record Poll(
      MajorityRule rule,
      Set<String> reachable,
      SortedMap<String, String> missing,
      boolean isHopeless) {

    /** Returns the sentences about the missing members, each with a full stop and a space. */
    public String explanation() {
      return missing.values().stream().map(why -> why + ". ").collect(Collectors.joining());
    }
  }

  /**
   * A member that does not count as reachable.
   *
   * @param isDown whether the check has stopped waiting for the member
   */
  private record Absence(String why, boolean isDown) {}

  private final Leader leader;
  private final Change change;
  private final long lastOldIndex;
  private final long startedAt;

  /** The entry that the members must store; null until the check needs another member. */
  private @Nullable CompletableFuture<?> probe;

  /** Why the moved voter does not count, or "" if it does; null until the transport is asked. */
  private @Nullable CompletableFuture<String> moveProblem;

  /**
   * @param lastOldIndex the last index of the leader's log at the time of the request
   * @param startedAt the time of the request, in nanoseconds of the raft loop
   */
  public MajorityCheck(Leader leader, Change change, long lastOldIndex, long startedAt) {
    this.leader = leader;
    this.change = change;
    this.lastOldIndex = lastOldIndex;
    this.startedAt = startedAt;
  }

  /** Judges the members as the leader sees them at this time. */
  public Poll poll(long now, Configuration latest, List<MemberStatus> members) {
    MajorityRule rule = new MajorityRule(latest, change);
    long waited = now - startedAt;
    Set<String> reachable = new TreeSet<>();
    Set<String> notDown = new TreeSet<>();
    SortedMap<String, String> missing = new TreeMap<>();
    for (MemberStatus member : members) {
      String id = member.server().getId();
      Optional<Server> moved = rule.moved().filter(server -> server.getId().equals(id));
      Optional<Absence> absence =
          moved.isPresent() ? absenceAtNewAddress(moved.get()) : absence(member, waited);
      absence.ifPresentOrElse(found -> missing.put(id, found.why()), () -> reachable.add(id));
      if (absence.filter(Absence::isDown).isEmpty()) {
        notDown.add(id);
      }
    }
    // A slow member gets the whole timeout. So does a promoted one, which may still be starting.
    boolean isHopeless =
        waited >= leader.downAfterNanos()
            && rule.kind() != MajorityRule.Kind.PROMOTION
            && rule.missingVoters(notDown).isPresent();
    return new Poll(rule, reachable, missing, isHopeless);
  }

  private Optional<Absence> absence(MemberStatus member, long waited) {
    String id = member.server().getId();
    if (Math.min(waited, member.lastContactNanos()) >= leader.downAfterNanos()) {
      return Optional.of(new Absence(id + " does not answer", true));
    }
    boolean hasStoredProbe = member.matchIndex() > lastOldIndex;
    return hasStoredProbe || id.equals(leader.id())
        ? Optional.empty()
        : Optional.of(new Absence(id + " has not caught up in time", false));
  }

  /** The transport has had its time when a check becomes hopeless, so any absence is final. */
  private Optional<Absence> absenceAtNewAddress(Server moved) {
    String silence = moved.getId() + " does not answer at " + moved.getAddress();
    if (moveProblem == null) {
      Duration limit = Duration.ofNanos(leader.downAfterNanos());
      moveProblem =
          new GuardedTransport(leader.transport())
              .answersAt(moved.getId(), moved.getAddress(), limit)
              .handle(
                  (answers, failure) -> {
                    if (failure != null) {
                      return "the transport cannot check the move (" + Reasons.of(failure) + ")";
                    }
                    return Boolean.TRUE.equals(answers) ? "" : silence;
                  });
    }
    String problem = moveProblem.getNow(silence);
    return problem.isEmpty() ? Optional.empty() : Optional.of(new Absence(problem, true));
  }

  /** Returns whether the leader has appended the entry at this index after the request. */
  boolean isNewerThanRequest(long index) {
    return index > lastOldIndex;
  }

  /** Appends the entry by which the members prove to be reachable, unless it is on its way. */
  public void probe() {
    // A leader refuses entries while it is overloaded, or while it transfers its leadership.
    if (probe == null || probe.isCompletedExceptionally()) {
      probe = leader.barrier().get();
    }
  }
}
