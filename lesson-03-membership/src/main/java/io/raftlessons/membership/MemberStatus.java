package io.raftlessons.membership;

import io.raftlessons.wire.Server;

/**
 * The state of a member as its leader sees it.
 *
 * @param matchIndex the index up to which its log is known to equal the leader's log
 * @param lag how many entries of the leader's log it may still lack
 * @param lastContactNanos how long ago the leader last heard from it; 0 for the leader itself. If
 *     the leader has heard nothing, the time counts from its election, so a member that is down
 *     looks fresh at first. The {@code matchIndex} of such a member is 0
 */
public record MemberStatus(Server server, long matchIndex, long lag, long lastContactNanos) {}
