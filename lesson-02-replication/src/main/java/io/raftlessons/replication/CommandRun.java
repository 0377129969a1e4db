package io.raftlessons.replication;

/**
 * Consecutive log entries that are all commands of one term. A server that starts needs to know no
 * more about them until its state machine applies them.
 *
 * @param bytes the serialized size of the entries
 */
public record CommandRun(long firstIndex, long lastIndex, long term, long bytes) {}
