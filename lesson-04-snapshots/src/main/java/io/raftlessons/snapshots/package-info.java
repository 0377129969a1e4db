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
 * <h2>How a snapshot reaches a follower</h2>
 *
 * <p>Servers store their state in snapshots and delete old log entries (paper section 7). This
 * package is the production code, whose flow is in {@link AbstractSnapshots}. The package {@code
 * emptypage.lesson4} has the Raft of the chapters, in one class.
 *
 * <p>A follower that needs deleted entries receives a snapshot instead (Figure 13). Three event
 * loops, each on a thread, take part. The raft loop makes every decision, the snapshot loop reads
 * and writes the chunks, and the apply loop calls the state machine. A snapshot takes this way from
 * the leader to the follower:
 *
 * <ol>
 *   <li>Leader, raft loop: {@link ReferenceSnapshots#fellBehind} creates an {@code Outgoing} for
 *       the newest snapshot, and asks the follower how many bytes it already has.
 *   <li>Leader, raft loop: {@link ReferenceSnapshots#onReply} notes the answer. If the {@code
 *       ChunkWindow} has room and the rate limit allows it, {@link AbstractSnapshots#endOfStep}
 *       emits a {@code LoadChunk}.
 *   <li>Leader, snapshot loop: {@code SnapshotIo} reads the chunk from the {@link SnapshotStore}.
 *   <li>Leader, raft loop: {@link ReferenceSnapshots#chunkLoaded} sends the chunk. While the window
 *       has room, the leader loads and sends further chunks without waiting for an answer.
 *   <li>Follower, raft loop: {@link ReferenceSnapshots#onInstallSnapshot} checks that the chunk is
 *       the next one of its {@code Incoming}, and emits a {@code StoreChunk}. A chunk that arrives
 *       while an earlier one is being written first waits in {@code EarlyChunks}.
 *   <li>Follower, snapshot loop: {@code SnapshotIo} writes the chunk to a {@link SnapshotSink}.
 *       After the last chunk it publishes the snapshot, which makes the snapshot durable.
 *   <li>Follower, raft loop: {@link ReferenceSnapshots#chunkStored} answers with the number of
 *       stored bytes, and the leader continues at step 2. After the last chunk, the follower emits
 *       a {@code Restore} instead, unless its log has caught up in the meantime.
 *   <li>Follower, snapshot loop and then apply loop: {@code SnapshotIo} hands the snapshot to the
 *       {@code Applier}, which calls {@code StateMachine.restore}.
 *   <li>Follower, raft loop: {@link ReferenceSnapshots#restored} adopts the snapshot's
 *       configuration, moves the start of the log to the snapshot, and answers "installed".
 *   <li>Leader, raft loop: {@link ReferenceSnapshots#onReply} ends the transfer, and replication
 *       continues with the first entry after the snapshot.
 * </ol>
 */
@NullMarked
package io.raftlessons.snapshots;

import org.jspecify.annotations.NullMarked;
