package io.raftlessons.replication;

import com.google.protobuf.ByteString;
import io.raftlessons.core.Role;
import io.raftlessons.core.Standing;
import io.raftlessons.wire.Entry;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The calls that every server with a replicated log offers. The servers of lessons 2, 3 and 4
 * extend this class. It passes each call to the {@code Replica} that runs the server. All methods
 * are thread-safe. Futures complete on the host's callbacks executor.
 *
 * <p>Cancelling a future, or completing it with {@link CompletableFuture#orTimeout}, ends only the
 * wait. A command, a change, a transfer, a restore or a shutdown goes on, and may take effect.
 *
 * <p>If a call changes this server's role, configuration or latest snapshot, or fails because the
 * role has changed, the getters show that change when the future completes. But {@code lastApplied}
 * may lag; see {@link #indexes}.
 */
public abstract class AbstractReplicationNode {
  private final Replica replica;

  /**
   * @param replica carries out the calls. The subclass starts it when the constructors have ended
   */
  protected AbstractReplicationNode(Replica replica) {
    this.replica = replica;
  }

  /**
   * Proposes a command. The future completes when the command is committed and this server's state
   * machine has applied it. A leader that does not know {@link #logTime} yet appends the command
   * when a quorum has answered.
   *
   * @param command at most {@link ReplicationConfig#maxEntryBytes} bytes
   * @return a future that fails with a {@link RaftException}. After {@link
   *     RaftException.LeadershipLost} and {@link RaftException.Shutdown} the command may still take
   *     effect, or have done so; after all others it never does
   */
  public CompletableFuture<Applied> apply(byte[] command) {
    return replica.propose(Entry.Type.COMMAND, ByteString.copyFrom(command));
  }

  /**
   * Proposes a command like {@link #apply(byte[])}, but waits while the leader is busy. {@code
   * apply(byte[])} fails with {@link RaftException.Busy} if too much is not committed yet. This
   * method lets the command wait instead, behind the commands that already wait. <b>The timeout
   * limits only this waiting.</b> When the command has been appended, the caller waits for the
   * result as long as necessary. A server whose process was paused reports the timeout late, but it
   * never appends the command after the timeout.
   *
   * @param enqueueTimeout the longest time to wait before the command is appended; zero for no
   *     limit
   * @return a future that can also fail with {@link RaftException.EnqueueTimeout}. It fails with
   *     {@link RaftException.Busy} only if too many commands are waiting already
   * @throws IllegalArgumentException if the timeout is negative
   */
  public CompletableFuture<Applied> apply(byte[] command, Duration enqueueTimeout) {
    return applyLog(command, new byte[0], enqueueTimeout);
  }

  /**
   * Proposes a command like {@link #apply(byte[], Duration)}, together with additional data for the
   * state machine.
   *
   * @param extensions the additional data. It counts toward the size limit of the command
   */
  public CompletableFuture<Applied> applyLog(
      byte[] data, byte[] extensions, Duration enqueueTimeout) {
    return replica.propose(
        Entry.Type.COMMAND,
        ByteString.copyFrom(data),
        ByteString.copyFrom(extensions),
        enqueueTimeout);
  }

  /**
   * Completes when this server has applied everything that was in its log before this call, and the
   * earlier calls of {@code apply} that it has accepted. Fails like {@link #apply(byte[])}.
   */
  public CompletableFuture<Applied> barrier() {
    return replica.propose(Entry.Type.BARRIER, ByteString.EMPTY);
  }

  /**
   * Works like {@link #barrier()}, but waits while the leader is busy, like {@link #apply(byte[],
   * Duration)}.
   */
  public CompletableFuture<Applied> barrier(Duration enqueueTimeout) {
    return replica.propose(Entry.Type.BARRIER, ByteString.EMPTY, ByteString.EMPTY, enqueueTimeout);
  }

  /**
   * Asks a quorum whether this server is still the leader. If the future completes, this server was
   * the leader at some moment between the call and the answer. The call first waits until an entry
   * of the leader's own term is committed, which HashiCorp's does not. It does not wait for the
   * state machine.
   *
   * @return a future that fails with a {@link RaftException}
   */
  public CompletableFuture<@Nullable Void> verifyLeader() {
    return replica.verifyLeader();
  }

  /**
   * Returns an index for a linearizable read, without adding a log entry (ReadIndex, thesis 6.4).
   * The future completes when this server's state machine has applied everything up to that index.
   * All writes that any server acknowledged before the call are at that index or below it. Only the
   * leader can answer.
   *
   * @return a future that fails with a {@link RaftException}. A failed call has no effect
   */
  public CompletableFuture<Long> readIndex() {
    return replica.readIndex(replica.linearizableRead());
  }

  /**
   * Runs a query on the state machine as a linearizable read, like {@link #readIndex()}. The query
   * runs on the apply loop, and never while the machine applies commands. It must not change the
   * state. If the caller has cancelled or completed the future by then, the query does not run.
   *
   * @return the result of the query. The future fails with a {@link RaftException}, or with the
   *     exception that the query threw
   */
  public <T extends @Nullable Object> CompletableFuture<T> read(Supplier<T> query) {
    return replica.read(replica.linearizableRead(), query);
  }

  /**
   * Stops the server for good, without a leadership transfer. This method may be called repeatedly.
   * Closing the host also stops its servers.
   *
   * @return a future that completes when the last write and the last call of the state machine have
   *     ended. It fails with an IOException if such a call has not returned after 30 seconds
   */
  public CompletableFuture<@Nullable Void> shutdown() {
    return replica.shutdown();
  }

  /** Returns this server's id. */
  public String id() {
    return replica.id();
  }

  /**
   * Returns the role of this server: follower, candidate or leader. With pre-vote, a voter that
   * reaches no majority stays a follower, so use {@link #leader} to detect a group without a
   * leader.
   */
  public Role state() {
    return status().role();
  }

  /** Returns the id of the leader, if it is known. */
  public Optional<String> leader() {
    return replica.standing().leader();
  }

  /** Returns the role, the term and the leader at one moment. */
  public Standing.Status status() {
    return replica.standing().status();
  }

  /** Returns the reason why the server stopped by itself; empty if it did not. */
  public Optional<Throwable> failure() {
    return replica.standing().failure();
  }

  /**
   * Calls the observer after every change of role, term or leader, and when the server stops by
   * itself, in order. If the server has already stopped by itself, the observer is called once with
   * that failure.
   */
  public void observe(Consumer<Standing.Status> observer) {
    replica.observe(observer);
  }

  /**
   * Returns how long ago this server last heard from a leader. The time is zero while this server
   * is the leader, and empty if it has not heard from a leader since its start.
   */
  public Optional<Duration> lastContact() {
    return replica.lastContact();
  }

  /**
   * Returns about the time that the leader writes into a new entry. A minority of wrong clocks
   * cannot move it ahead. A slow clock can make it start behind, but only if too few servers with
   * right clocks answer the first leader within ten election timeouts. Empty until this server has
   * learned it from a leader or, as the leader, from its followers.
   */
  public Optional<Instant> logTime() {
    return replica.logTime();
  }

  /**
   * Returns about the time on the wall clocks of a quorum. Unlike {@link #logTime}, it follows
   * their jumps at once, also backwards. Empty while log time is unknown.
   */
  public Optional<Instant> quorumTime() {
    return replica.quorumTime();
  }

  /**
   * Returns how long the current sync of the log or the vote has taken so far; zero if none is
   * running. A value of several seconds means that the disk hangs.
   */
  public Duration pendingSync() {
    return replica.pendingSync();
  }

  /**
   * Returns the indexes of the log at one moment. {@code lastApplied} can lag behind the index of a
   * write or a read that has just completed, because the answer does not wait for it. After a
   * start, {@code commitIndex} and {@code lastApplied} are those of the snapshot until a leader is
   * known.
   */
  public Replica.Indexes indexes() {
    return replica.indexes();
  }

  /** Returns statistics under HashiCorp's names, as far as the lesson has them, and others. */
  public abstract Map<String, String> stats();
}
