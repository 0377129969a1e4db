/**
 * A replicated key-value store, built from the seven classes of the course. They are in [brackets].
 *
 * <pre>{@code
 *    any server         |           the leader
 *                       |
 * curl -> HttpFront     |                                     +-- Sessions
 *            |          |                                     |
 *         Forwarder -- request --> StoreServer -- ReplicatedState -- [Store]
 *            |      <-- reply ---     |   ^                   |
 *        [Ingress]      |     propose |   | apply             +-- Quota
 *                       |             v   |
 *                       |  [Raft] -- RaftReplica -- Batch -- [Network] -- the followers
 *                       |                             |
 *                       |                 [Storage] [SnapshotFile]
 *                       |                             |
 *                       |                          Uploader -- [Archive] -- S3
 * }</pre>
 *
 * <p>Every server has all parts. The class {@code Server} creates them, and {@code Node} passes
 * each message of {@code kvstore.proto} to its part. Only HTTP, the network and the uploader have
 * threads of their own. All other code runs on the {@code MainLoop}.
 *
 * <p>A <i>call</i> is one HTTP request. The ingress turns it into a numbered <i>request</i> of a
 * <i>session</i>, and each sending of that request is an <i>attempt</i>. A session has a name,
 * which is the same on all servers, and gets a <i>client id</i> through the log. The store sees
 * only that id. A server that does not lead <i>refuses</i> an attempt, and the ingress retries. A
 * <i>rejection</i>, such as that of a full store, ends the call.
 *
 * <p>Each class in brackets may be a student's. {@code CancellableIngress}, {@code SessionNames},
 * {@code GaplessIngress}, {@code ProposalCollector} and {@code Escaping} add what the students'
 * interfaces lack. {@code docs/learn/kvstore.md} has an order of reading.
 *
 * <h2>One write</h2>
 *
 * <ol>
 *   <li>{@code HttpFront} checks and escapes the call, hands it to the main loop, and waits.
 *   <li>{@code Forwarder} gives the call to the ingress. The ingress chooses a session and a
 *       server, and retries until it has an answer.
 *   <li>{@code Forwarder} carries each attempt to that server. If the session has no client id yet,
 *       the forwarder first asks the leader for one.
 *   <li>The leader's {@code StoreServer} gives the request to the store, which proposes a command.
 *   <li>Raft appends the command. {@code Batch} saves it together with all other new entries, and
 *       then sends it. The followers save and confirm in the same way, and Raft commits.
 *   <li>On every server, {@code ReplicatedState} checks that the session has not expired and that
 *       the write fits. Then the store applies the command.
 *   <li>The answer of the leader's store travels back through the steps 4 to 1.
 *   <li>A few seconds later the write is in a snapshot, which {@code Uploader} copies to S3.
 * </ol>
 *
 * <h2>Time and size</h2>
 *
 * <p>All servers must agree when a session expires and when the store is full, so only the leader
 * measures. About once a second, its {@code Housekeeping} proposes a <i>clock entry</i> with the
 * time that has passed and the size of the state. Every server takes both from that entry.
 */
@NullMarked
package io.raftlessons.kvstore;

import org.jspecify.annotations.NullMarked;
