/**
 * Lesson 2: the replicated log, its stores, and the state machine (paper section 5.3).
 *
 * <p>This package is the production code, whose flow is in {@link AbstractReplication}. The package
 * {@code emptypage.lesson2} has the Raft of the chapters, in one class.
 *
 * <p>A client's command takes this way through the classes of the leader:
 *
 * <ol>
 *   <li>{@link Replica#apply(byte[])} creates a call in {@code ProposalCalls}.
 *   <li>{@code ClientCalls} brings the call to the raft loop.
 *   <li>{@link ReferenceReplication#propose} asks {@code Admission} whether there is room, and
 *       appends the command to the {@link RaftLog} as an entry.
 *   <li>At the end of the step, {@code Followers} sends the entry to the followers. At the same
 *       time {@link Replica} has it written to the leader's own disk.
 *   <li>Each follower answers when it has the entry on disk, and {@link Progress} notes the answer.
 *       {@link ReferenceReplication} commits the entry when a quorum has it on disk.
 *   <li>{@code ApplyDispatcher} hands the entry to the {@code Applier}, which calls the {@link
 *       StateMachine}.
 *   <li>{@code ProposalCalls} completes the client's future with the result.
 * </ol>
 */
@NullMarked
package io.raftlessons.replication;

import org.jspecify.annotations.NullMarked;
