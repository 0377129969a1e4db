package io.raftlessons.membership;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Step;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.StorageRefused;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * Tells members that this leader refuses their disks, and reports these members to the operator.
 *
 * <p>A refused message never counts, and its sender is told at once. That is harmless if the
 * message was only late, because a refusal names one start of the sender. But the report advises
 * the removal of the member, so one message is not enough for it. The leader waits for {@link
 * #GRACE_TIMEOUTS}, and any accepted message of the member ends the suspicion.
 */
final class DiskRefusals {
  /**
   * For how many minimum election timeouts a member must send no accepted message before it is
   * reported. This is twice the time after which a leader considers a follower out of reach.
   */
  private static final int GRACE_TIMEOUTS = 4;

  /**
   * The refused messages of a member since its last accepted one.
   *
   * @param since when the first of them arrived
   * @param latest when the latest of them arrived
   * @param late whether the latest is from the start that preceded the member's current one
   */
  private record Suspicion(MemberRefusal why, long since, long latest, boolean late) {}

  /** The last two starts of a member from which messages were accepted; 0 for none. */
  private record Starts(long current, long previous) {}

  private final long graceNanos;
  private final Map<String, Suspicion> suspicions = new TreeMap<>();
  private final Map<String, Starts> starts = new TreeMap<>();

  /** The reported members, each with the reason for which its latest message was refused. */
  private final SortedMap<String, MemberRefusal> byMember = new TreeMap<>();

  DiskRefusals(RaftConfig config) {
    graceNanos = GRACE_TIMEOUTS * config.electionTimeoutNanos();
  }

  /**
   * Notes whether a message was refused. If so, tells the sender the reason.
   *
   * @param why the reason; empty if the message was accepted
   */
  void judged(Step step, Envelope message, Optional<String> why) {
    String member = message.getFrom();
    Starts known = starts.get(member);
    if (why.isPresent()) {
      step.sendNow(
          member, Envelope.newBuilder().setStorageRefused(refusalOf(message).setWhy(why.get())));
      boolean late =
          known != null && known.previous() != 0 && known.previous() == message.getLife();
      suspect(step, member, MemberRefusal.ofDisk(why.get()), late);
      return;
    }
    if (known == null || known.current() != message.getLife()) {
      starts.put(member, new Starts(message.getLife(), known == null ? 0 : known.current()));
    }
    suspicions.remove(member);
    if (byMember.remove(member) != null) {
      emitRefusals(step);
    }
  }

  /** Returns whether this leader has refused the latest message of a member. */
  boolean suspects(String member) {
    return suspicions.containsKey(member);
  }

  /** Returns a refusal of the disk and the start from which a message was sent. */
  static StorageRefused.Builder refusalOf(Envelope message) {
    return StorageRefused.newBuilder().setStorage(message.getStorage()).setLife(message.getLife());
  }

  /**
   * Notes that a member has answered as a server of another group. If the member has never answered
   * for this group, no newer answer can exist, so the member is reported without a grace period.
   */
  void ofAnotherGroup(Step step, String member) {
    if (starts.containsKey(member)) {
      suspect(step, member, MemberRefusal.OTHER_GROUP, false);
    } else {
      report(step, member, MemberRefusal.OTHER_GROUP);
    }
  }

  private void suspect(Step step, String member, MemberRefusal why, boolean late) {
    Suspicion before = suspicions.get(member);
    long since = before == null ? step.now() : before.since();
    suspicions.put(member, new Suspicion(why, since, step.now(), late));
  }

  /** Reports the members whose grace period has ended. Called at the end of a leader's step. */
  void endOfStep(Step step) {
    for (Map.Entry<String, Suspicion> member : suspicions.entrySet()) {
      Suspicion suspicion = member.getValue();
      // A server stops when its disk is refused, so silence confirms a suspicion. But a start that
      // ended with an ordinary restart is silent, too: it must keep sending to be reported.
      long lasted = (suspicion.late() ? suspicion.latest() : step.now()) - suspicion.since();
      if (lasted >= graceNanos) {
        report(step, member.getKey(), suspicion.why());
      }
    }
  }

  private void report(Step step, String member, MemberRefusal why) {
    if (!why.equals(byMember.put(member, why))) {
      emitRefusals(step);
    }
  }

  /** Removes servers that are no longer members. */
  void membersAre(Step step, SortedSet<String> members) {
    suspicions.keySet().retainAll(members);
    starts.keySet().retainAll(members);
    if (byMember.keySet().retainAll(members)) {
      emitRefusals(step);
    }
  }

  /** Removes all refusals, because this server is no longer the leader. */
  void leadershipLost(Step step) {
    suspicions.clear();
    if (!byMember.isEmpty()) {
      byMember.clear();
      emitRefusals(step);
    }
  }

  private void emitRefusals(Step step) {
    step.emit(new MembershipEffect.DisksRefused(new TreeMap<>(byMember)));
  }
}
