/**
 * The complete Raft server, for programs that embed it, and the snapshots of lesson 4.
 *
 * <p>A program implements a {@link io.raftlessons.replication.StateMachine}, and then uses these
 * classes:
 *
 * <ul>
 *   <li>{@link RaftBuilder} starts a server in a directory. It also recovers a group that has lost
 *       its majority, and founds a new group from a backup.
 *   <li>{@link Raft} is the running server. It applies commands, answers reads, changes the
 *       members, and takes and restores snapshots.
 *   <li>{@link SnapshotConfig} sets when a server takes snapshots. {@link Raft.Setup} shows how to
 *       pass it to the builder.
 * </ul>
 *
 * <p>Servers store their state in snapshots and delete old log entries (paper section 7). This
 * package is the production code, whose flow is in {@link AbstractSnapshots}. The package {@code
 * emptypage.lesson4} has the Raft of the chapters, in one class.
 *
 * <p>{@code lesson-04-snapshots/tour.md} follows a snapshot through these classes.
 */
@NullMarked
package io.raftlessons.snapshots;

import org.jspecify.annotations.NullMarked;
