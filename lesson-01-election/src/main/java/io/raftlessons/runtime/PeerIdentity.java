package io.raftlessons.runtime;

/**
 * The process that answers under a server's id at some address; see {@link Transport#identify}.
 *
 * @param process a number that differs between any two processes; 0 if unknown
 * @param storage the id of the disk on which the process keeps its state; 0 if unknown
 */
public record PeerIdentity(long process, long storage) {}
