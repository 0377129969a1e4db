package io.raftlessons.membership;

import io.raftlessons.wire.Configuration;

/**
 * The result of a successful change of the configuration. If nothing had to change, it is only what
 * the asked server believes as the leader. If that server was deposed and does not know it, the
 * group may have another configuration. To exclude this, call {@code verifyLeader} afterwards.
 *
 * @param index the log index of the configuration with the change. Use it as the prevIndex of the
 *     next change
 * @param configuration the configuration at that index
 * @param logged false if nothing had to change, so that no log entry was written
 */
public record ChangeResult(long index, Configuration configuration, boolean logged) {}
