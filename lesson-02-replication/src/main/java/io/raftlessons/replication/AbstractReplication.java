package io.raftlessons.replication;

import com.google.protobuf.ByteString;
import io.raftlessons.core.Electorate;
import io.raftlessons.core.Gate;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Role;
import io.raftlessons.core.Step;
import io.raftlessons.wire.AppendEntries;
import io.raftlessons.wire.AppendEntriesReply;
import io.raftlessons.wire.Entry;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.Envelope.BodyCase;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.LongSupplier;

/**
 * Everything that log replication needs besides the rules of the paper: limits, log time, sending,
 * and the entries for the state machine. The abstract methods are the rules, and {@link
 * ReferenceReplication} implements them.
 *
 * <p>What to send and what to commit is decided once, at the end of each step, and depends only on
 * the state. So a thousand proposals in one step become one write and one message.
 */
public abstract class AbstractReplication implements Replication {
  protected final RaftLog log;
  protected final Electorate electorate;
  private final Admission admission;
  private final LogClock clock;
  private final ApplyDispatcher machine;
  private final Followers followers;

  /** The highest index up to which this server knows the log to be committed. */
  protected long commitIndex;

  protected AbstractReplication(
      RaftConfig config,
      ReplicationConfig bounds,
      RaftLog log,
      Electorate electorate,
      Gate gate,
      LongSupplier clock) {
    this.log = log;
    this.electorate = electorate;
    this.clock = new LogClock(log, electorate, clock);
    admission = new Admission(bounds, log, gate, this.clock);
    machine = new ApplyDispatcher(log, admission, bounds.maxApplyBytes());
    followers = new Followers(config, bounds, log, electorate, this.clock, this::commitIndex);
    commitIndex = log.snapshotIndex();
  }

  /**
   * Begins the term of a new leader: appends an entry of type {@code NOOP} without data to its log.
   * {@link #next} builds an entry, and {@link #append} adds it.
   */
  protected abstract void startTerm(Step step);

  /**
   * Appends a client's command to the leader's log, and returns the entry. {@link #next} builds an
   * entry, and {@link #append} adds it.
   *
   * @param extensions data that the entry contains beside the command
   */
  protected abstract Entry appendCommand(
      Step step, Entry.Type type, ByteString data, ByteString extensions);

  /**
   * Handles the entries of an {@code AppendEntries} message (Figure 2, receiver steps 2 to 4).
   * Returns false, and changes nothing, if this log does not cover the entry with {@code
   * prevLogIndex} and {@code prevLogTerm}. Otherwise returns true, and this log contains all
   * entries of the message. An entry that conflicts with one of them was removed together with all
   * entries after it, and all others are still there, also those that follow the last entry of the
   * message.
   *
   * <p>{@code log.covers} compares, {@link #truncateFrom} removes and {@link #appendAll} adds. The
   * core has already applied step 1, the term rule.
   */
  protected abstract boolean appendEntries(Step step, AppendEntries request);

  /**
   * Commits what the leader has committed, as far as this message has shown that both logs are
   * equal (Figure 2, receiver step 5). Called after {@link #appendEntries} has returned true. Call
   * {@link #commitUpTo} only if the commit index rises.
   */
  protected abstract void followCommit(Step step, AppendEntries request);

  /**
   * Notes with {@code follower.acknowledged} up to which index a follower has the leader's log on
   * disk. The answer repeats {@code prevLogIndex} and the number of entries ({@code count}) of its
   * request. Ignores an index that this log does not have.
   */
  protected abstract void onSuccess(Progress follower, AppendEntriesReply reply);

  /**
   * Returns up to which index a member has the log on disk. The member may be this server, whose
   * {@code log} knows it. For all others, {@link #matchIndex} does.
   */
  protected abstract long onDisk(Step step, String id);

  /**
   * Commits up to the highest index that a quorum has on disk, if that entry is of the current term
   * (Figure 2, Leaders). Called on the leader at the end of each step. {@code electorate.isQuorum}
   * counts only voters, and this server need not be one. Call {@link #commitUpTo} only if the
   * commit index rises.
   */
  protected abstract void advanceCommit(Step step);

  /**
   * Returns the hint of a refusal: the highest index up to {@code upTo} where the leader's log may
   * agree with this one, see {@code log.conflictHint}. A snapshot always agrees, so the hint is at
   * least {@code log.boundary()}.
   *
   * @param leadersTerm the term of the leader's entry that did not match; its entries before that
   *     one have no higher term
   */
  protected abstract long highestThatMayAgree(long leadersTerm, long upTo);

  /**
   * Tells {@code follower.rejected} which previous index a follower has refused, and the highest
   * index where the logs may agree. The reply contains the follower's hint: an index, and the term
   * of the follower's entry there. This log may rule out more entries ({@code log.conflictHint}).
   */
  protected abstract void onRefusal(Progress follower, AppendEntriesReply reply);

  @Override
  public Set<BodyCase> handles() {
    return EnumSet.of(BodyCase.APPEND_ENTRIES, BodyCase.APPEND_ENTRIES_REPLY);
  }

  @Override
  public void becameLeader(Step step) {
    clock.newTerm(step);
    admission.newTerm();
    followers.newTerm(step);
    startTerm(step);
  }

  @Override
  public void becameFollower(Step step) {
    followers.clear();
  }

  @Override
  public Proposal propose(Step step, Entry.Type type, ByteString data, ByteString extensions) {
    Optional<Proposal.Refused> refused = admission.refuse(step, data.size() + extensions.size());
    if (refused.isPresent()) {
      return refused.get();
    }
    Entry entry = appendCommand(step, type, data, extensions);
    return new Proposal.Accepted(entry.getIndex(), entry.getTerm());
  }

  @Override
  public void bootstrap(Step step, ByteString configuration) {
    if (log.lastIndex() != 0 || step.role() == Role.LEADER) {
      throw new IllegalStateException("only a server without a log is bootstrapped");
    }
    // The entry must be the same on every server, so it has no time.
    append(step, next(step, Entry.Type.CONFIGURATION, configuration).setTime(0));
  }

  /** Begins the entry that follows the log's last one, of the current term. */
  protected final Entry.Builder next(Step step, Entry.Type type, ByteString data) {
    return Entry.newBuilder()
        .setIndex(log.lastIndex() + 1)
        .setTerm(step.currentTerm())
        .setType(type)
        .setData(data)
        .setTime(clock.next(step, type));
  }

  /**
   * Appends an entry to the leader's log. It reaches the disk and the followers after this step.
   */
  protected final Entry append(Step step, Entry.Builder next) {
    Entry entry = next.build();
    admission.appended(entry);
    appendAll(step, List.of(entry));
    return entry;
  }

  @Override
  public void persisted(Step step, LogWrite.WriteLog write) {
    log.persisted(write);
  }

  /**
   * {@inheritDoc} The followers must have committed entries that this disk lacks. Otherwise they
   * are no quorum without this server, or their disks are no faster.
   */
  @Override
  public boolean refusesBecauseOfDisk() {
    boolean machineWaitsForDisk = admission.isMachineBehind() && machine.isLoading();
    return commitIndex > log.persistedIndex() && (admission.isDiskBehind() || machineWaitsForDisk);
  }

  @Override
  public void onTime(Step step) {
    followers.onTime(step);
  }

  @Override
  public long wakeAt(Step step) {
    return followers.heartbeatAt();
  }

  @Override
  public void endOfStep(Step step) {
    if (step.role() == Role.LEADER) {
      advanceCommit(step);
      followers.sendWhatTheyLack(step);
    }
    log.takeWrite().ifPresent(step::emit);
    machine.handOut(step, commitIndex); // Figure 2, All Servers: apply committed entries
  }

  /** Returns up to which index a follower has acknowledged the log; 0 for an unknown one. */
  protected final long matchIndex(String id) {
    Progress follower = followers.get(id);
    return follower == null ? 0 : follower.matchIndex();
  }

  /**
   * Commits all entries up to this index. The state machine applies them after this step.
   *
   * @throws IllegalArgumentException if this does not raise the commit index
   */
  protected final void commitUpTo(Step step, long index) {
    if (index <= commitIndex) {
      throw new IllegalArgumentException(
          "commitUpTo(" + index + "), but the commitIndex is already " + commitIndex);
    }
    admission.committed(step, commitIndex + 1, index);
    commitIndex = index;
    step.emit(new LogEffect.Committed(index));
    step.tell(LogListener.class, l -> l.committed(step, index));
  }

  @Override
  public void loaded(Step step, String peer, long from, List<Entry> entries) {
    if (peer.equals(ApplyDispatcher.NAME)) {
      machine.loaded(step, from, entries, commitIndex);
    } else {
      followers.loaded(step, peer, from, entries);
    }
  }

  @Override
  public void compact(Step step, long index) {
    machine.compact(step, index);
  }

  @Override
  public void restoring(Step step) {
    machine.restoring();
  }

  @Override
  public void restored(Step step, LogStart snapshot) {
    machine.restored(snapshot.index());
    if (!log.covers(snapshot.index(), snapshot.term())) {
      log.reset(snapshot); // Figure 13, step 7; otherwise step 6: keep the entries after it
      step.emit(new LogWrite.ResetLog());
      step.tell(LogListener.class, l -> l.truncated(step, snapshot.index() + 1));
    }
    if (snapshot.index() > commitIndex) {
      commitUpTo(step, snapshot.index());
    }
    compact(step, snapshot.index());
  }

  @Override
  public void snapshotEnded(Step step, String peer, long installed) {
    followers.snapshotEnded(peer, installed);
  }

  @Override
  public void applied(Step step, long index) {
    machine.applied(index);
  }

  @Override
  public void onMessage(Step step, Envelope message) {
    if (message.getBodyCase() == BodyCase.APPEND_ENTRIES) {
      onAppendEntries(step, message.getFrom(), message.getAppendEntries());
    } else {
      onReply(step, message.getFrom(), message.getAppendEntriesReply());
    }
  }

  /**
   * Handles AppendEntries. The core has already checked that the entries follow {@code
   * prevLogIndex} and that their terms do not decrease.
   */
  private void onAppendEntries(Step step, String leader, AppendEntries request) {
    if (request.getReceiverJoined() > 0) {
      step.tell(LogListener.class, l -> l.joinedAt(step, request.getReceiverJoined()));
    }
    clock.heard(step, request.getTime());
    if (appendEntries(step, request)) {
      followCommit(step, request);
      reply(step, leader, replyTo(request).setSuccess(true));
    } else {
      reply(step, leader, refusalOf(request, request.getPrevLogIndex() - 1));
    }
  }

  /** Removes the entries from this index on, if any. Committed entries must stay. */
  protected final void truncateFrom(Step step, long index) {
    if (index > log.lastIndex()) {
      return;
    }
    if (index <= commitIndex) {
      throw new IllegalStateException(
          "entry " + index + " is committed and the leader has another one");
    }
    log.truncate(index);
    step.tell(LogListener.class, l -> l.truncated(step, index));
  }

  /** Appends entries of the leader to a follower's log. */
  protected final void appendAll(Step step, List<Entry> entries) {
    entries.forEach(log::append);
    step.tell(LogListener.class, l -> l.appended(step, entries));
  }

  private static AppendEntriesReply.Builder replyTo(AppendEntries request) {
    return AppendEntriesReply.newBuilder()
        .setPrevLogIndex(request.getPrevLogIndex())
        .setCount(request.getEntriesCount())
        .setReadRound(request.getReadRound());
  }

  private AppendEntriesReply.Builder refusalOf(AppendEntries request, long mayAgreeUpTo) {
    long hint = highestThatMayAgree(request.getPrevLogTerm(), mayAgreeUpTo);
    return replyTo(request)
        .setHintIndex(hint)
        .setHintTerm(log.termAt(hint))
        .setLastIndex(log.lastIndex());
  }

  private void reply(Step step, String to, AppendEntriesReply.Builder reply) {
    reply.setTime(clock.answer(step));
    step.sendAfterSync(to, Envelope.newBuilder().setAppendEntriesReply(reply));
  }

  /**
   * {@inheritDoc} The logs were not compared, but the hint must be correct nevertheless. The answer
   * may arrive late, when the refused server has become leader of this server's term, and then it
   * looks like an answer of that term. For the same reason it contains no read round. That round
   * may come from an earlier start of the refused server, which also counted from 1.
   */
  @Override
  public void refuse(Step step, Envelope message) {
    AppendEntries request = message.getAppendEntries();
    reply(step, message.getFrom(), refusalOf(request, request.getPrevLogIndex()).clearReadRound());
  }

  private void onReply(Step step, String from, AppendEntriesReply reply) {
    Progress follower = followers.get(from);
    if (step.role() != Role.LEADER || follower == null) {
      return;
    }
    followers.answered(step, from, reply);
    if (reply.getSuccess()) {
      onSuccess(follower, reply);
    } else {
      onRefusal(follower, reply);
    }
  }

  @Override
  public long commitIndex() {
    return commitIndex;
  }

  @Override
  public long lastApplied() {
    return machine.lastApplied();
  }

  @Override
  public boolean committedInOwnTerm(Step step) {
    return step.role() == Role.LEADER && log.termAt(commitIndex) == step.currentTerm();
  }

  @Override
  public long startReadRound(Step step) {
    return followers.startReadRound(step);
  }

  @Override
  public void startRoundsWithHeartbeats() {
    followers.startRoundsWithHeartbeats();
  }

  @Override
  public long newestReadRound() {
    return followers.readRound();
  }

  @Override
  public long readRound(String peer) {
    return followers.readRound(peer);
  }

  @Override
  public SortedSet<String> followers() {
    return followers.ids();
  }

  @Override
  public Progress progress(String peer) {
    return followers.progress(peer);
  }

  @Override
  public void describe(StringBuilder text) {
    text.append(" commitIndex=" + commitIndex + " lastApplied=" + machine.lastApplied());
    log.describe(text);
    followers.describe(text);
  }

  @Override
  public OptionalLong logTimeAhead() {
    return clock.ahead();
  }
}
