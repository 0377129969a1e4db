package io.raftlessons.membership;

import io.raftlessons.membership.MembershipEffect.DisksRefused;
import io.raftlessons.membership.MembershipEffect.OtherGroup;
import io.raftlessons.replication.Replica;
import io.raftlessons.runtime.Internal;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The members whose disks this leader refuses, for operators. Thread-safe.
 *
 * @hidden
 */
@Internal
public final class RefusedMembers {
  private static final Logger LOG = LoggerFactory.getLogger(RefusedMembers.class);

  private volatile SortedMap<String, String> refused = Collections.emptySortedMap();

  /**
   * Starts to follow the refusals of a server.
   *
   * @param begun is called on the raft loop with each newly refused member and the reason
   */
  public void observe(Replica replica, BiConsumer<String, MemberRefusal> begun) {
    replica.on(
        OtherGroup.class,
        other ->
            LOG.warn(
                "{} refuses {}, because {} leads another group. The two servers come from"
                    + " different bootstraps, backups or recoveries. {}",
                replica.id(),
                other.leader(),
                other.leader(),
                RefusalAdvice.TWO_SIDES));
    replica.on(
        DisksRefused.class,
        now -> {
          SortedMap<String, String> before = refused;
          SortedMap<String, String> reasons = new TreeMap<>();
          now.byMember().forEach((member, refusal) -> reasons.put(member, refusal.why()));
          refused = Collections.unmodifiableSortedMap(reasons);
          now.byMember()
              .forEach(
                  (member, why) -> {
                    if (!before.containsKey(member)) {
                      begun.accept(member, why);
                    }
                  });
        });
  }

  /** Logs what an operator has to do about a member whose disk is refused. */
  public static void warn(String leader, String member, MemberRefusal why) {
    LOG.warn(
        "leader {} refuses the votes and acknowledgements of {}: {}. {}",
        leader,
        member,
        why,
        why.isOfOtherGroup() ? RefusalAdvice.TWO_SIDES : RefusalAdvice.OTHER_DISK);
  }

  /** Returns the refused members with the reasons; empty if this server is not the leader. */
  public SortedMap<String, String> byMember() {
    return refused;
  }
}
