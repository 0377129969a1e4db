/**
 * Runs a Raft in a real process. {@code MainLoop} is the one thread, and {@code RaftReplica} joins
 * Raft to the disk, the network and a {@code StateMachine}. Lesson 5's key-value store and {@code
 * ./lab raft run} are both built on this package.
 */
@NullMarked
package io.raftlessons.emptypage.replica;

import org.jspecify.annotations.NullMarked;
