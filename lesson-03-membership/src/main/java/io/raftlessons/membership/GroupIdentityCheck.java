package io.raftlessons.membership;

import io.raftlessons.core.Role;
import io.raftlessons.core.Step;
import io.raftlessons.core.TermRule;
import io.raftlessons.replication.Replication;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.HardState;
import io.raftlessons.wire.Server;
import io.raftlessons.wire.StorageRefused;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Refuses messages from servers of other groups. Otherwise servers with different data could become
 * members of one group.
 *
 * <p>This happens, for example, if each server was first started as a group of its own, and one of
 * them is then added to another one. To detect it, each group has an id. The first leader chooses
 * the id, and the other servers take it from the leader's messages. Each server stores the id, so
 * that it knows its group immediately after a restart.
 *
 * <p>The id is final only when the group has committed an entry. Until then a crash can make the
 * next leader choose another id. So the upper half of an id is a checksum of the group's first
 * configuration, which all of these leaders have in common.
 *
 * <p>A recovery makes a new group out of some servers, because the others seem to be lost. If the
 * others run again, they can be a majority of the former group. Their terms show that they were
 * left out, see {@link Bootstrap#recoveries}. So they are refused even if their version sends no
 * id.
 */
final class GroupIdentityCheck {
  private final HardState stored;
  private final Replication replication;
  private final BiConsumer<Step, String> memberOfOtherGroup;

  /** The configurations in the log; null if a solution for version 0.2 has created this check. */
  private final @Nullable ConfigurationHistory history;

  /** The id of this server's group; 0 while it is not known. */
  private long group;

  /** The leader of another group that was refused last; "" if there was none. */
  private String refusedLeader = "";

  /**
   * @param memberOfOtherGroup is called on a leader with the id of a member that belongs to another
   *     group
   */
  GroupIdentityCheck(
      HardState stored,
      @Nullable ConfigurationHistory history,
      Replication replication,
      BiConsumer<Step, String> memberOfOtherGroup) {
    this.stored = stored;
    this.history = history;
    this.replication = replication;
    this.memberOfOtherGroup = memberOfOtherGroup;
    group = stored.getGroup();
  }

  /**
   * Creates a check that knows no configuration, so it accepts another id only from a voter.
   * Students' solutions for version 0.2 call this constructor.
   *
   * @deprecated Use the constructor with a {@link ConfigurationHistory}.
   */
  @Deprecated(since = "0.13")
  GroupIdentityCheck(
      HardState stored, Replication replication, BiConsumer<Step, String> memberOfOtherGroup) {
    this(stored, null, replication, memberOfOtherGroup);
  }

  /**
   * Chooses an id if the group has none. A server leads a term only once, and the id of its disk is
   * random. So no other group gets the same id, and neither does this group after a recovery.
   */
  void becameLeader(Step step) {
    if (group == 0) {
      long origin =
          history == null
              ? 0
              : Configurations.checksum(Configurations.withoutHistory(history.latest()));
      long unique = stored.getStorage() + stored.getLife() + step.currentTerm();
      long lowerHalf = (unique ^ (unique >>> Integer.SIZE)) & 0xFFFF_FFFFL;
      use(step, (origin << Integer.SIZE) | lowerHalf);
    }
  }

  /** Takes the id of the group from an accepted message of its leader. */
  void accepted(Step step, Envelope message) {
    if (TermRule.fromLeader(message.getBodyCase())
        && message.getTerm() >= step.currentTerm()
        && message.getGroup() != 0
        && message.getGroup() != group) {
      use(step, message.getGroup());
    }
  }

  private void use(Step step, long id) {
    group = id;
    step.joinedGroup(id);
  }

  /**
   * Returns whether a message comes from a server of this group. If not, tells the sender.
   *
   * @param sender the sender's data in the newest configuration; null if it is no member
   */
  boolean admits(Step step, Envelope message, @Nullable Server sender) {
    boolean fromVoter = DiskIdentityCheck.isFromVoter(message, sender);
    long later = Bootstrap.recoveries(message.getTerm()) - Bootstrap.recoveries(step.currentTerm());
    boolean otherId = group != 0 && message.getGroup() != 0 && message.getGroup() != group;
    // The recovered group may contain this server although nobody has recovered it. If the server
    // had been left out and added again, the leader would send the index of its addition.
    boolean kept =
        fromVoter
            && message.hasAppendEntries()
            && message.getAppendEntries().getReceiverJoined() == 0;
    // The servers of a new group may have different ids until they hear the same leader.
    if (later == 0 && (fromVoter || isOfSameNewGroup(message))) {
      return true;
    }
    if (later >= 0 && (!otherId || kept)) {
      return true;
    }
    if (later < 0 && fromVoter) {
      // A server that was recovered repeatedly can be in a later term than the other voters. A
      // server that was not recovered may only know a configuration from before the recovery.
      return stored.getRecoveredTerm() != 0;
    }
    // Only an answer proves that the message comes from the member's address. A lost server with
    // the same id may still run elsewhere.
    if (step.role() == Role.LEADER && sender != null && message.hasAppendEntriesReply()) {
      memberOfOtherGroup.accept(step, sender.getId());
    }
    if (later < 0) {
      stopIfExcludedByRecovery(step, message);
    } else if (message.hasAppendEntries()) {
      refuseLeader(step, message);
    }
    return false;
  }

  /**
   * Returns whether this server knows only the beginning of its group, and the sender's group began
   * with the same configuration. Such a server may not know the sender as a voter: its log may be
   * empty, or the sender may have joined later.
   */
  private boolean isOfSameNewGroup(Envelope message) {
    // A leader records the disks only after a commit. They tell this group from a second one that
    // was bootstrapped with the same configuration.
    boolean isNew =
        history != null
            && history.latest().getServersList().stream().allMatch(s -> s.getStorage() == 0);
    boolean sameOrigin = (message.getGroup() >>> Integer.SIZE) == (group >>> Integer.SIZE);
    return isNew && sameOrigin;
  }

  /** Refuses the leader of another group. It learns the reason from the id in the answer. */
  private void refuseLeader(Step step, Envelope message) {
    replication.refuse(step, message);
    if (!message.getFrom().equals(refusedLeader)) {
      refusedLeader = message.getFrom();
      step.emit(new MembershipEffect.OtherGroup(refusedLeader));
    }
  }

  /**
   * Stops a server that a recovery has left out, if it still counts on the vote of this disk. The
   * answer has the term of that server. If the server learned the term of the recovered group, it
   * could win an election in a later one, and the recovered servers would follow it.
   */
  private void stopIfExcludedByRecovery(Step step, Envelope message) {
    boolean countsOnThisDisk =
        message.hasPreVote() || message.hasRequestVote() || message.hasAppendEntries();
    if (countsOnThisDisk && stored.getRecoveredTerm() != 0) {
      StorageRefused.Builder refusal =
          DiskRefusals.refusalOf(message)
              .setLeftOut(true)
              .setWhy("its group was recovered without this server");
      long itsTerm = message.hasPreVote() ? message.getTerm() - 1 : message.getTerm();
      step.sendNow(message.getFrom(), itsTerm, Envelope.newBuilder().setStorageRefused(refusal));
    }
  }
}
