package io.raftlessons.snapshots;

import com.google.protobuf.ByteString;
import io.raftlessons.core.Electorate;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Role;
import io.raftlessons.core.Step;
import io.raftlessons.membership.Membership;
import io.raftlessons.replication.LogListener;
import io.raftlessons.replication.Progress;
import io.raftlessons.replication.Replication;
import io.raftlessons.snapshots.SnapshotEffect.LoadChunk;
import io.raftlessons.snapshots.SnapshotEffect.StoreChunk;
import io.raftlessons.snapshots.SnapshotEffect.TakeAnother;
import io.raftlessons.wire.Entry;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.Envelope.BodyCase;
import io.raftlessons.wire.InstallSnapshot;
import io.raftlessons.wire.InstallSnapshotReply;
import io.raftlessons.wire.SnapshotMeta;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The flow of log compaction and of InstallSnapshot. The abstract methods are the rules of the
 * paper, and {@link ReferenceSnapshots} implements them.
 *
 * <ul>
 *   <li>{@code SnapshotTaker} decides when to take a snapshot, and writes it. {@link #taken} then
 *       shortens the log, except for the entries that {@code LogRetention} keeps for followers.
 *   <li>{@link #fellBehind} begins a transfer on the leader. {@link #endOfStep} asks for the next
 *       chunk, {@link #chunkLoaded} sends it, and {@link #onReply} handles the answer.
 *   <li>On the follower, {@link #onInstallSnapshot} accepts a chunk, {@link #chunkStored} answers
 *       or starts the restore, and {@link #restored} updates the log and the configuration.
 *   <li>{@code SnapshotIo} reads and writes the chunks on the snapshot loop, between these turns.
 * </ul>
 *
 * <p>A leader sends further chunks when the follower has answered earlier ones. Each answer says
 * how many bytes the follower has, and the leader continues there, even after an interruption. If
 * there is no answer, {@link #onTime} asks again.
 */
public abstract class AbstractSnapshots implements Snapshots, LogListener {
  private static final long SECOND = 1_000_000_000;

  protected final RaftConfig config;
  private final SnapshotConfig bounds;
  private final Electorate electorate;
  private final LogRetention retention;
  private final SnapshotSupplyCheck supply;
  protected final Replication replication;
  protected final Membership membership;

  /** The snapshots that this leader sends, by the ids of the followers. */
  final OutgoingSnapshots outgoing = new OutgoingSnapshots();

  /** The newest snapshot of this server; null if there is none. */
  protected @Nullable SnapshotMeta latest;

  /** The snapshot that this server receives; null if there is none. */
  @Nullable Incoming incoming;

  private final EarlyChunks early = new EarlyChunks();
  private long mayLoadAt;

  protected AbstractSnapshots(
      RaftConfig config,
      SnapshotConfig bounds,
      Optional<SnapshotMeta> latest,
      Electorate electorate,
      Replication replication,
      Membership membership) {
    this.config = config;
    this.bounds = bounds;
    this.latest = latest.orElse(null);
    this.electorate = electorate;
    this.replication = replication;
    this.membership = membership;
    retention = new LogRetention(config, bounds, replication);
    supply = new SnapshotSupplyCheck(config, electorate, replication, outgoing);
  }

  // A message arrives

  @Override
  public Set<BodyCase> handles() {
    return EnumSet.of(BodyCase.INSTALL_SNAPSHOT, BodyCase.INSTALL_SNAPSHOT_REPLY);
  }

  @Override
  public void onMessage(Step step, Envelope message) {
    if (message.getBodyCase() == BodyCase.INSTALL_SNAPSHOT) {
      onInstall(step, message);
    } else if (!message.getInstallSnapshotReply().getNotStored().isEmpty()) {
      onNotStored(step, message.getFrom(), message.getInstallSnapshotReply().getNotStored());
    } else {
      onAnswer(step, message.getFrom(), message.getInstallSnapshotReply());
    }
  }

  private void onInstall(Step step, Envelope message) {
    InstallSnapshot install = message.getInstallSnapshot();
    if (install.getReceiverJoined() > 0) {
      step.tell(LogListener.class, l -> l.joinedAt(step, install.getReceiverJoined()));
    }
    if (!early.keep(message, incoming)) {
      onInstallSnapshot(step, message.getFrom(), install);
    }
  }

  /** Passes an answer to {@link #onReply}, and notes whether chunks have arrived or were lost. */
  private void onAnswer(Step step, String from, InstallSnapshotReply reply) {
    Outgoing sending = outgoing.get(from);
    if (sending == null || !needsSnapshot(from)) {
      onReply(step, from, reply);
      return;
    }
    Progress follower = replication.progress(from);
    long confirmed = sending.confirmed();
    long sent = sending.offset();
    sending.offered(reply.getMaxChunks());
    onReply(step, from, reply);
    if (sending.confirmed() > confirmed || reply.getInstalled()) {
      follower.dataArrived();
    } else if (sending.offset() < sent) {
      follower.dataLost(step.now());
    }
  }

  private void onNotStored(Step step, String from, String id) {
    Outgoing sending = outgoing.get(from);
    if (sending != null && !sending.isPaused() && sending.meta().getId().equals(id)) {
      sending.pause(step.now());
    }
  }

  @Override
  public void refuse(Step step, Envelope message) {
    reply(step, message.getFrom(), message.getInstallSnapshot().getMeta(), 0);
  }

  // The snapshot store fails

  @Override
  public void chunkMissing(Step step, String to, SnapshotMeta meta) {
    Outgoing sending = outgoing.get(to);
    if (sending != null && sending.isLoading(meta, sending.offset()) && latest != null) {
      if (latest.equals(meta)) {
        step.emit(new TakeAnother());
        sending.beginAnew(step.now());
      } else {
        sending.replaceBy(latest);
      }
    }
  }

  @Override
  public void replacementAwaitsCommit(Step step, String follower) {
    supply.giveWayIfBlocked(step, follower);
  }

  @Override
  public void storeFailed(Step step, StoreChunk chunk) {
    if (incoming != null && incoming.isStoring(chunk)) {
      incoming = null;
      replyToLeader(step, InstallSnapshotReply.newBuilder().setNotStored(chunk.meta().getId()));
    }
  }

  // The timer expires, or the log or the role changes

  @Override
  public void onTime(Step step) {
    outgoing.forEach(
        (peer, sending) -> {
          if (sending.isToBeAskedAgain(step.now())) {
            ask(step, peer, sending);
          }
        });
  }

  @Override
  public long wakeAt(Step step) {
    return outgoing.wakeAt(mayLoadAt);
  }

  @Override
  public void appended(Step step, List<Entry> entries) {
    retention.appended(entries);
  }

  @Override
  public void truncated(Step step, long from) {
    retention.truncated(from);
  }

  @Override
  public void becameLeader(Step step) {
    outgoing.clear();
    retention.clear();
    if (incoming != null && !incoming.isRestoring()) {
      incoming = null;
    }
  }

  @Override
  public void becameFollower(Step step) {
    outgoing.clear();
    retention.clear();
  }

  // The turn ends: a follower takes its next chunk, and the leader loads the next ones

  @Override
  public void endOfStep(Step step) {
    for (Envelope next = early.next(step, incoming);
        next != null;
        next = early.next(step, incoming)) {
      onInstallSnapshot(step, next.getFrom(), next.getInstallSnapshot());
    }
    outgoing.removeIf(peer -> !needsSnapshot(peer));
    if (latest != null) {
      retention.reportLosses(step, latest);
    }
    if (step.now() >= mayLoadAt) {
      outgoing.forEach((peer, sending) -> loadIfDue(step, peer, sending));
    }
  }

  private void loadIfDue(Step step, String peer, Outgoing sending) {
    if (sending.isDue()) {
      sending.loading();
      int bytes = Math.min(sending.chunkBytes(), bounds.maxChunkBytes());
      step.emit(new LoadChunk(peer, sending.meta(), sending.offset(), bytes));
    }
  }

  // The rules, which ReferenceSnapshots implements

  /**
   * Makes use of a new snapshot of this server, which is durable: the server remembers it, and
   * frees as much of its log as it can.
   *
   * <p>The log must never lose an entry that this server or a follower still needs.
   *
   * <p>An implementation can use {@code keepNewest(meta)}, {@code neededBehind(step, newest)} (the
   * index after which followers that are catching up need the log) and {@code
   * replication.compact(step, index)}, which deletes the log up to and including an index.
   *
   * @param trailing how many of the last entries that the snapshot contains must stay in the log
   */
  @Override
  public abstract void taken(Step step, SnapshotMeta meta, long trailing);

  /**
   * Decides which snapshot this server offers to followers from now on. Snapshots can be finished
   * in any order. Of two snapshots with the same last index, the store deletes the one that was
   * finished first.
   *
   * <p>The server must never go back to an older state, or prefer a snapshot that the store
   * deletes.
   *
   * <p>An implementation can use {@link #latest}, which may be null, and {@code meta.getIndex()}.
   */
  protected abstract void keepNewest(SnapshotMeta meta);

  /**
   * Begins a transfer to a follower that needs entries which this leader has deleted. A transfer
   * waits one election timeout for each answer. If there is no snapshot, entries were lost: that is
   * an {@code IllegalStateException}.
   *
   * <p>The leader must never send bytes before it knows which ones the follower lacks.
   *
   * <p>An implementation can use {@link #latest}, {@code config.electionTimeoutNanos()}, {@code
   * outgoing.put(peer, transfer)} with a {@code new Outgoing(meta, patienceNanos)}, {@code
   * ask(step, peer, sending)} (asks how many bytes the follower has) and {@code send(step, peer,
   * sending, data)} (sends a chunk).
   */
  @Override
  public abstract void fellBehind(Step step, String peer);

  /**
   * Continues a transfer when a chunk has been read from the disk. The read takes time, during
   * which other turns run.
   *
   * <p>A follower must never get a chunk that its transfer does not wait for.
   *
   * <p>An implementation can use {@code outgoing.get(peer)} (null without a transfer), {@code
   * Outgoing.isLoading(loaded, at)}, {@code ask(step, peer, sending)} and {@code send(step, peer,
   * sending, data)}.
   *
   * @param to the follower
   */
  @Override
  public abstract void chunkLoaded(
      Step step, String to, SnapshotMeta meta, long offset, ByteString data);

  /**
   * Continues or ends a transfer when the follower answers. The answer has the id of a snapshot
   * ({@code reply.getId()}), and says how many bytes the follower has ({@code reply.getOffset()})
   * or that it has installed the snapshot ({@code reply.getInstalled()}). Answers can arrive late
   * or twice.
   *
   * <p>An answer must never affect the transfer of another snapshot. The leader must never count
   * entries that the follower does not have.
   *
   * <p>An implementation can use {@code outgoing.get(peer)}, {@code outgoing.remove(peer)}, {@code
   * Outgoing.meta()}, {@code Outgoing.answered(next, now)} and {@code step.now()}. {@link
   * #outgoing} must hold a transfer only while it runs. The follower gets no entries until the call
   * of {@code replication.snapshotEnded(step, peer, installedIndex)}.
   */
  protected abstract void onReply(Step step, String from, InstallSnapshotReply reply);

  /**
   * Handles a chunk of a snapshot, or the leader's question how much of it this follower has. The
   * core has already compared the terms. The disk stores each chunk, and the state machine then
   * restores the whole snapshot, which replaces its state. While either works, other methods will
   * answer when that work ends, and the leader asks again if it gets none.
   *
   * <p>A snapshot must never take back what is committed here, or keep the leader sending what this
   * follower does not need. Stored bytes must never have gaps, repeat or mix two snapshots. A
   * running restore must never be disturbed.
   *
   * <p>An implementation can use {@code installed(step, leader, meta)} and {@code reply(step,
   * leader, meta, offset)} to answer, {@code replication.commitIndex()}, {@code install.getMeta()},
   * {@code install.getOffset()} and {@code install.getData()}. {@code step.emit(effect)} requests
   * work that happens after this turn: a {@code new StoreChunk(meta, offset, data)} writes a chunk.
   * {@link #incoming} is null or a {@code new Incoming(meta)}, which has {@code
   * incoming.isSame(other)}, {@code incoming.takes(at, bytes)}, {@code incoming.storing()}, {@code
   * incoming.offset()}, {@code incoming.isWaiting()} and {@code incoming.isRestoring()}.
   */
  protected abstract void onInstallSnapshot(Step step, String leader, InstallSnapshot install);

  /**
   * Continues to receive a snapshot when a chunk is on disk, and decides what becomes of a complete
   * one. Other turns have run during the write, so the transfer may have been replaced, and the log
   * may have grown. A complete snapshot is worth keeping even if the state machine does not need
   * it. The transfer then ends without an answer.
   *
   * <p>The leader must never wait in vain to send the next chunk. The state machine must never go
   * back to an older state, or get entries during a restore.
   *
   * <p>An implementation can use {@code replyToLeader(step, reply)} with {@code progress(meta,
   * offset)}, {@code keepNewest(meta)}, {@code chunk.data()}, {@code replication.commitIndex()},
   * {@code replication.restoring(step)} (holds entries back from the state machine), and {@code
   * step.emit(effect)} with a {@code new Restore(meta)}, which loads the snapshot into the state
   * machine. {@link #incoming} is null without a transfer, and has {@code incoming.meta()}, {@code
   * incoming.offset()}, {@code incoming.isStoring(chunk)}, {@code incoming.stored(bytes)}, {@code
   * incoming.isWhole()} and {@code incoming.restoring()}.
   */
  @Override
  public abstract void chunkStored(Step step, StoreChunk chunk);

  /**
   * Finishes the transfer when the state machine has the state of a snapshot. The rest of this
   * server and the leader do not know that yet. By now, this server may know no leader, or be the
   * leader itself.
   *
   * <p>The server must not lose anything that the replaced entries contained, and an entry must
   * never be committed by an outdated configuration.
   *
   * <p>An implementation can use {@code meta}, {@link #incoming} (null without a transfer), {@code
   * installed(step, leader, meta)}, {@code keepNewest(meta)}, {@code replication.restored(step,
   * snapshot)} with a {@code new LogStart(index, term, timeMillis)}, {@code
   * membership.restored(step, index, configurationIndex, configuration)}, {@code step.role()} and
   * {@code step.leader()} (empty if unknown).
   */
  @Override
  public abstract void restored(Step step, SnapshotMeta meta);

  // Helpers of the leader

  /** Asks a follower how much of the snapshot it has. The question is a message without data. */
  final void ask(Step step, String peer, Outgoing sending) {
    // The store may delete the old snapshot before the follower can be reached.
    boolean unreached = sending.confirmed() == 0 && retention.isSilent(step, peer, 1);
    if (latest != null && (sending.isPaused() || unreached)) {
      sending.replaceBy(latest);
    }
    send(step, peer, sending, ByteString.EMPTY);
  }

  /** Sends a chunk, or a question if there is no data, and delays the next chunk by the rate. */
  final void send(Step step, String peer, Outgoing sending, ByteString data) {
    long nanos = data.size() * SECOND / bounds.maxBytesPerSecond();
    mayLoadAt = Math.max(mayLoadAt, step.now()) + nanos;
    long offset = data.isEmpty() ? sending.confirmed() : sending.offset();
    if (data.isEmpty()) {
      sending.asked(step.now());
    } else {
      sending.sent(data.size(), step.now());
    }
    retention.add(peer);
    InstallSnapshot.Builder install =
        InstallSnapshot.newBuilder()
            .setMeta(sending.meta())
            .setOffset(offset)
            .setData(data)
            .setReceiverJoined(electorate.joinedAt(peer));
    step.sendNow(peer, Envelope.newBuilder().setInstallSnapshot(install));
  }

  private boolean needsSnapshot(String peer) {
    return replication.followers().contains(peer)
        && replication.progress(peer).state() == Progress.State.SNAPSHOT;
  }

  /**
   * Returns the index behind which the followers that are catching up need the log. Without these
   * entries they would need one snapshot after another.
   *
   * @param newest the newest snapshot of this server
   */
  protected final long neededBehind(Step step, SnapshotMeta newest) {
    return retention.followers().stream()
        .mapToLong(peer -> retention.neededBehind(step, peer, outgoing.get(peer), newest))
        .min()
        .orElse(Long.MAX_VALUE);
  }

  // Helpers of a follower

  /** Tells the leader how many bytes of the snapshot this server has. */
  protected static void reply(Step step, String leader, SnapshotMeta meta, long offset) {
    step.sendNow(leader, Envelope.newBuilder().setInstallSnapshotReply(progress(meta, offset)));
  }

  /** Answers the leader that is known now; it may be another one than at the start. */
  protected static void replyToLeader(Step step, InstallSnapshotReply.Builder reply) {
    if (!step.leader().isEmpty() && step.role() != Role.LEADER) {
      step.sendNow(step.leader(), Envelope.newBuilder().setInstallSnapshotReply(reply));
    }
  }

  /**
   * Tells the leader that this server has the snapshot. The answer acknowledges entries of the log,
   * so it waits for the disk.
   */
  protected static void installed(Step step, String leader, SnapshotMeta meta) {
    InstallSnapshotReply.Builder reply =
        InstallSnapshotReply.newBuilder()
            .setId(meta.getId())
            .setOffset(meta.getSize())
            .setInstalled(true);
    step.sendAfterSync(leader, Envelope.newBuilder().setInstallSnapshotReply(reply));
  }

  /** Returns an answer that says how many bytes of the snapshot this server has. */
  protected static InstallSnapshotReply.Builder progress(SnapshotMeta meta, long offset) {
    return InstallSnapshotReply.newBuilder()
        .setId(meta.getId())
        .setOffset(offset)
        .setMaxChunks(ChunkWindow.MAX_CHUNKS);
  }

  // Queries

  @Override
  public Optional<SnapshotMeta> latest() {
    return Optional.ofNullable(latest);
  }

  @Override
  public SortedMap<String, Sending> sending() {
    return outgoing.sending();
  }

  @Override
  public SortedMap<String, Integer> refusals() {
    return outgoing.refusals();
  }

  @Override
  public void describe(StringBuilder text) {
    if (latest != null) {
      text.append(" snapshot=").append(latest.getIndex()).append(':').append(latest.getTerm());
    }
    outgoing.describe(text);
    if (incoming != null) {
      text.append(" receiving=").append(incoming.meta().getIndex());
      text.append('@').append(incoming.offset()).append(incoming.isRestoring() ? " restoring" : "");
    }
  }
}
