/**
 * A replicated key-value store, built from the seven classes of the course. They are in [brackets].
 *
 * <pre>{@code
 *         any node            |                  the leader
 *                             |
 * curl -> HttpFront           |
 *            |                |
 *         Forwarder ------- request ------> StoreServer ---- ReplicatedState
 *            |      <------- reply -------     |   ^          |      |     |
 *        [Ingress]            |        propose |   | apply Sessions Quota [Store]
 *                             |                v   |
 *                             |    [Raft] --- Replica --- Batch --- [Network]
 *                             |                             |
 *                             |                 [Storage] [SnapshotFile]
 *                             |                             |
 *                             |                          Uploader --- [Archive] --- S3
 * }</pre>
 *
 * <p>Every node has all parts. {@code Server} creates them, and {@code Node} passes each message of
 * {@code kvstore.proto} to its part. Only HTTP, the network and the uploader have threads of their
 * own. All other code runs on the {@code MainLoop}.
 *
 * <h2>One write</h2>
 *
 * <ol>
 *   <li>{@code HttpFront} checks and escapes the call, hands it to the main loop, and waits.
 *   <li>The ingress chooses a session and a server, and retries until it has an answer.
 *   <li>{@code Forwarder} carries each attempt to that server. If the session has no client id yet,
 *       the forwarder first asks the leader for one.
 *   <li>The leader's {@code StoreServer} gives the request to the store, which proposes a command.
 *   <li>Raft appends the command. {@code Batch} saves it together with all other new entries, and
 *       then sends it. The followers save and confirm in the same way, and Raft commits.
 *   <li>On every node, {@code ReplicatedState} checks that the session has not expired and that the
 *       write fits. Then the store applies the command.
 *   <li>The answer of the leader's store travels back through the steps 4 to 1.
 *   <li>A few seconds later the write is in a snapshot, which {@code Uploader} copies to S3.
 * </ol>
 */
@NullMarked
package io.raftlessons.kvstore;

import org.jspecify.annotations.NullMarked;
