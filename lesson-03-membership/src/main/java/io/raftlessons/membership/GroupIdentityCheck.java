package io.raftlessons.membership;

import io.raftlessons.core.Role;
import io.raftlessons.core.Step;
import io.raftlessons.core.TermRule;
import io.raftlessons.wire.AppendEntriesReply;
import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.HardState;
import io.raftlessons.wire.Server;
import io.raftlessons.wire.StorageRefused;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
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
 * <p>The id is final only when the group has committed an entry, see {@link FirstCommit}. Until
 * then the group is forming, and a crash can make the next leader choose another id. So the upper
 * half of an id is its origin: a checksum of the first configuration, which these leaders have in
 * common.
 *
 * <p>If a group begins with imported state (lesson 4), its origin is a checksum of that state. The
 * import stores an id that has only this upper half, and the first leader completes the id.
 *
 * <p>A recovery makes a new group out of some servers, because the others seem to be lost. If the
 * others run again, they can be a majority of the former group. Their terms show that they were
 * left out, see {@link Bootstrap#recoveries}. So they are refused even if their version sends no
 * id.
 *
 * <p>The first row that fits a message decides. Voters are those of this server's configuration.
 * The voters of an imported configuration count only in row 4, because they may lack the state.
 *
 * <pre>
 * row  the message                                is admitted
 *  1   is from before this server's last recovery from a voter, if this server was itself recovered
 *  2   has this server's id, or either has no id  always
 *  3   is from after a later recovery             from a voter that leads, and has kept this server
 *  4   says that a recovery left this server out  from a voter
 *  5   is from a second leader of this term       never
 *  6   arrives while this server's group forms    from a voter, or if the origins are equal
 *  7   or this server has an id without origin    from a voter, and only from its recorded disk
 *  8   is any other                               never
 * </pre>
 */
final class GroupIdentityCheck {
  /**
   * The upper half of an id that a leader has chosen after the group's first commit, as happens
   * when a version without ids is upgraded. A commit from before the leader's choice does not prove
   * that the id is final.
   */
  private static final long NO_ORIGIN = 0;

  private static final long LOWER_HALF = 0xFFFF_FFFFL;

  private final HardState stored;
  private final Predicate<Step> knowsCommit;
  private final BiConsumer<Step, String> memberOfOtherGroup;

  /** The configurations in the log. */
  private final ConfigurationHistory history;

  /** The id of this server's group; 0 while it is not known. */
  private long group;

  /** The leader of another group that was refused last; "" if there was none. */
  private String refusedLeader = "";

  /** The sender of the latest message, if it was admitted despite another id; otherwise "". */
  private String senderWithOtherId = "";

  /**
   * @param knowsCommit whether this server knows that its group has committed an entry
   * @param memberOfOtherGroup is called on a leader with the id of a member that belongs to another
   *     group
   */
  GroupIdentityCheck(
      HardState stored,
      ConfigurationHistory history,
      Predicate<Step> knowsCommit,
      BiConsumer<Step, String> memberOfOtherGroup) {
    this.stored = stored;
    this.history = history;
    this.knowsCommit = knowsCommit;
    this.memberOfOtherGroup = memberOfOtherGroup;
    group = stored.getGroup();
  }

  /**
   * Chooses an id if the group has none. A server leads a term only once, and the id of its disk is
   * random. So no other group gets the same id, and neither does this group after a recovery.
   */
  void becameLeader(Step step) {
    if (group == 0) {
      long origin = knowsCommit.test(step) ? NO_ORIGIN : originOf(history.latest());
      chooseId(step, origin);
    } else if ((group & LOWER_HALF) == 0 && !knowsCommit.test(step)) {
      chooseId(step, origin(group)); // Two imports of one backup must not become one group.
    }
  }

  private void chooseId(Step step, long origin) {
    long unique = stored.getStorage() + stored.getLife() + step.currentTerm();
    long lowerHalf = (unique ^ (unique >>> Integer.SIZE)) & LOWER_HALF;
    use(step, (origin << Integer.SIZE) | lowerHalf);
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
    senderWithOtherId = "";
    step.joinedGroup(id);
  }

  /**
   * Returns whether a message comes from a server of this group. If not, tells the sender.
   *
   * @param sender the sender's data in the newest configuration; null if it is no member
   */
  boolean admits(Step step, Envelope message, @Nullable Server sender) {
    long later = Bootstrap.recoveries(message.getTerm()) - Bootstrap.recoveries(step.currentTerm());
    boolean otherId = group != 0 && message.getGroup() != 0 && message.getGroup() != group;
    boolean fromVoter = isFromTrustedVoter(message, sender);
    senderWithOtherId = "";
    if (later < 0 && fromVoter && wasRecovered() && !message.hasAppendEntriesReply()) {
      // Row 1: a server that was recovered repeatedly can be in a later term than the other voters.
      // A server that was not recovered may only know a configuration from before the recovery.
      // An answer to AppendEntries in such a term is a refusal, which the leader must report.
      return true;
    }
    if (later >= 0 && !otherId) {
      return true; // row 2
    }
    if (later > 0 && fromVoter && keepsThisServer(message)) {
      return true; // row 3
    }
    if (later == 0 && admitsOtherId(step, message, sender)) {
      senderWithOtherId = message.getFrom();
      return true;
    }
    refuse(step, message, sender, later < 0);
    return false;
  }

  private boolean isFromTrustedVoter(Envelope message, @Nullable Server sender) {
    return DiskIdentityCheck.isFromVoter(message, sender) && !history.isAtImport();
  }

  private boolean wasRecovered() {
    return stored.getRecoveredTerm() != 0;
  }

  /**
   * Returns whether the leader of a recovered group counts this server among its first members,
   * although nobody has recovered this server. If the server had been left out and added again, the
   * leader would send the index of its addition.
   */
  private static boolean keepsThisServer(Envelope message) {
    return message.hasAppendEntries() && message.getAppendEntries().getReceiverJoined() == 0;
  }

  /** Decides about a message with another id, if no recovery lies between the two terms. */
  private boolean admitsOtherId(Step step, Envelope message, @Nullable Server sender) {
    boolean fromVoter = isFromTrustedVoter(message, sender);
    if (message.getStorageRefused().getLeftOut()) {
      // Row 4: the recovered server answers in the term of this server.
      return DiskIdentityCheck.isFromVoter(message, sender);
    }
    if (isFromSecondLeader(step, message)) {
      return false; // row 5: one group has one leader in a term, and that leader has one id
    }
    if (!knowsCommit.test(step)) {
      // Row 6: this server may not know the sender, because its log is empty or the sender is new.
      boolean sameOrigin = origin(message.getGroup()) == origin(group);
      return fromVoter || sameOrigin;
    }
    if (origin(group) == NO_ORIGIN || origin(message.getGroup()) == NO_ORIGIN) {
      return fromVoter && sender != null && sender.getStorage() == message.getStorage(); // row 7
    }
    // A recorded disk proves nothing: a leader also records a server that has only refused its
    // vote.
    return false; // row 8
  }

  private static boolean isFromSecondLeader(Step step, Envelope message) {
    return TermRule.fromLeader(message.getBodyCase())
        && message.getTerm() == step.currentTerm()
        && !step.leader().isEmpty()
        && !step.leader().equals(message.getFrom());
  }

  /** Returns the origin of a group that a bootstrap or a recovery has begun. */
  static long originOf(Configuration first) {
    return Configurations.checksum(Configurations.withoutHistory(first));
  }

  static long origin(long id) {
    return id >>> Integer.SIZE;
  }

  /**
   * Removes this server's id from its answer to an admitted request with another id. The id of the
   * requester may be final. Then it would drop the answer, although it may need the vote or the
   * term.
   */
  void complete(Envelope.Builder message) {
    boolean isAnswer =
        message.hasPreVoteReply()
            || message.hasRequestVoteReply()
            || message.hasAppendEntriesReply();
    if (isAnswer && message.getTo().equals(senderWithOtherId)) {
      message.clearGroup();
    }
  }

  private void refuse(
      Step step, Envelope message, @Nullable Server sender, boolean isFromBeforeRecovery) {
    // Only an answer proves that the message comes from the member's address. A lost server with
    // the same id may still run elsewhere.
    if (step.role() == Role.LEADER && sender != null && message.hasAppendEntriesReply()) {
      memberOfOtherGroup.accept(step, sender.getId());
    }
    if (isFromBeforeRecovery && wasRecovered()) {
      stopIfExcludedByRecovery(step, message);
    } else if (message.hasAppendEntries()) {
      refuseLeader(step, message);
    }
    if (message.hasAppendEntries() && !message.getFrom().equals(refusedLeader)) {
      refusedLeader = message.getFrom();
      step.emit(new MembershipEffect.OtherGroup(refusedLeader));
    }
  }

  /**
   * Refuses the leader of another group, which learns the reason from the id in the answer. The
   * answer has a stale term. So even a leader that admits it neither steps down nor counts it.
   */
  private static void refuseLeader(Step step, Envelope message) {
    long staleTerm = Math.min(step.currentTerm(), message.getTerm() - 1);
    AppendEntriesReply refusal = AppendEntriesReply.getDefaultInstance();
    step.sendNow(
        message.getFrom(), staleTerm, Envelope.newBuilder().setAppendEntriesReply(refusal));
  }

  /**
   * Stops a server that a recovery has left out, if it still counts on the vote of this disk. The
   * answer has the term of that server. If the server learned the term of the recovered group, it
   * could win an election in a later one, and the recovered servers would follow it.
   */
  private void stopIfExcludedByRecovery(Step step, Envelope message) {
    boolean countsOnThisDisk =
        message.hasPreVote() || message.hasRequestVote() || message.hasAppendEntries();
    if (countsOnThisDisk) {
      StorageRefused.Builder refusal =
          DiskRefusals.refusalOf(message).setLeftOut(true).setWhy(RefusalAdvice.LEFT_OUT);
      long itsTerm = message.hasPreVote() ? message.getTerm() - 1 : message.getTerm();
      step.sendNow(message.getFrom(), itsTerm, Envelope.newBuilder().setStorageRefused(refusal));
    }
  }
}
