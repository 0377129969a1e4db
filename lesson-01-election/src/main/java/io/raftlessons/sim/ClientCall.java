package io.raftlessons.sim;

import io.raftlessons.runtime.Internal;

/**
 * A call that a client made in a simulated world.
 *
 * @param text the call and its result, in words
 * @param known whether the client knows the outcome
 * @param fromNanos virtual time of the call
 * @param toNanos virtual time of the result; the current time if there is none yet
 */
@Internal
public record ClientCall(String client, String text, boolean known, long fromNanos, long toNanos) {}
