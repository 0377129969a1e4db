package io.raftlessons.cluster.log;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.log.SegmentOpener.Outcome;
import io.raftlessons.wire.Records;
import io.raftlessons.wire.Seal;
import io.raftlessons.wire.SegmentMessage;
import io.raftlessons.wire.Stored;
import io.raftlessons.wire.TakeOver;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One node's part in the log of one partition. It follows the leader and delivers the committed
 * records in order. If the leader is silent, it opens a new segment, and then it leads. The rules
 * SW-1 to SW-9 in {@code docs/figure2.md} say when.
 */
public final class PartitionLog {
  /** After this many election timeouts without progress, an attempt to open a segment ends. */
  private static final int LONGEST_ATTEMPT = 10;

  private static final long NOTHING = -1;

  /**
   * After this number of election timeouts without a record, this node looks for a snapshot. If the
   * snapshot does not help, the node waits for the same time before it tries another one. Each
   * further pause is twice as long.
   */
  private static final int PATIENCE = 10;

  /** The longest pause after a snapshot, in election timeouts. */
  private static final int LONGEST_PATIENCE = 100;

  /** After this number of election timeouts without an answer, the home node counts as down. */
  private static final int LONGEST_SILENCE = 3;

  /**
   * Number of election timeouts for which a restarted node leaves a partition to its home node. The
   * wait is short, because clients wait too if the home node stays down.
   */
  private static final int RESTART_WAIT = 4;

  /** Number of election timeouts after the start in which {@link #isStarting} can be true. */
  private static final int LONGEST_START = 200;

  /** Receives what this node learns about the log. Called within a step. */
  public interface Listener {
    /** Called with committed records, in order and without gaps. */
    void committed(long first, List<ByteString> records);

    /** Called when this node has become the leader, with a new chain. */
    default void leads(Chain chain) {}

    /**
     * Called just before {@link #leads} with the LSN that the next record gets. Records that this
     * node has appended at or above this LSN are not in the log.
     */
    default void appendsAt(long lsn) {}

    /**
     * Returns whether this leader may hand the partition over to its home node now. Called in each
     * step until it returns true, the leadership ends, or {@link #handOverAbandoned} is called.
     */
    default boolean prepareHandOver() {
      return true;
    }

    /** Called when this node stays the leader, because the home node can no longer take over. */
    default void handOverAbandoned() {}

    /** Called when this node no longer leads. Its uncommitted records may still be committed. */
    default void deposed() {}

    /**
     * Called when this node begins or ends to lead, with the reason for operators. A leader that
     * only replaces its own segment continues to lead.
     */
    default void leadershipChanged(boolean leads, String reason) {}

    /** Called when this node learns of a newer chain, and thus perhaps of another leader. */
    default void chainChanged(Chain chain) {}

    /** Returns whether the listener can take more records now. */
    default boolean isReady() {
      return true;
    }

    /**
     * Called when the next records were deleted because snapshots contain them, or when no node has
     * answered with them for a long time. Called again until the records arrive or {@link #skipTo}
     * is called.
     *
     * @param node a node whose snapshots probably contain them
     */
    default void behind(String node) {}
  }

  private final LogConfig config;
  private final LogParts parts;
  private final int partition;
  private final String self;
  private final long disk;
  private final RandomGenerator random;
  private final OpeningDelay delay;
  private final LogServer copies;
  private final Supplier<? extends Collection<String>> nodes;
  private final Listener listener;
  private final Reader reader;
  private final LeaderWatch watch;

  private Chain chain = Chain.EMPTY;
  private @Nullable SegmentOpener opener;
  private @Nullable Sequencer sequencer;

  /**
   * The nodes whose state machines lack records of earlier segments, as far as this leader knows.
   * As leaders, they could not answer calls yet. Nodes that {@link #decline} are among them.
   */
  private final Set<String> incomplete = new TreeSet<>();

  /** Whether this node has asked Raft for the chain since its start. */
  private boolean asked;

  /** Whether Raft has answered. Until then, this node opens no segment. */
  private boolean chainKnown;

  /** When Raft has first answered; valid only if {@link #chainKnown}. */
  private long chainKnownAt;

  /**
   * Whether the cluster may be starting: this node has neither heard another leader nor handed the
   * partition over. Always false if the settings have no wait for the home node.
   */
  private boolean isStarting;

  /** Whether the last answer of the home node shows that it has nearly all committed records. */
  private boolean homeKeepsUp;

  /** The id of the last segment whose writer has asked this node to take over; "" if none has. */
  private String handedOver = "";

  /** Whether the current attempt to open a segment has sealed a copy. */
  private boolean hasSealed;

  /** The version of the chain for which this node has given way to an attempt of the writer. */
  private long gaveWay = -1;

  /** Whether this leader has asked for the chain in order to open another segment. */
  private boolean replacing;

  /** The home node to which this leader is about to hand over; null if it plans no handover. */
  private @Nullable String returningTo;

  /** When {@link #returningTo} has answered last. */
  private long homeAnsweredAt;

  /** Whether this node is leaving, and takes the partition from no other node unasked. */
  private boolean declines;

  private long openingSince;

  /** Why this node has begun its latest attempt to open a segment. */
  private String openingReason = "";

  /** The value that {@link Listener#leadershipChanged} has received last. */
  private boolean isReportedAsLeader;

  /** The version of the chain for which this node has opened a segment without waiting. */
  private long triedAtOnce = -1;

  /**
   * @param disk the id of this node's disk
   * @param random makes the ids of new segments, so it must not repeat its numbers after a restart
   * @param delay shared by all partitions of this node
   * @param copies this node's log server
   * @param nodes returns the nodes that vote in the cluster now, in a fixed order
   * @param next the LSN of the first record to deliver
   * @param now the time at which the node starts
   */
  public PartitionLog(
      LogConfig config,
      LogParts parts,
      int partition,
      String self,
      long disk,
      RandomGenerator random,
      OpeningDelay delay,
      LogServer copies,
      Supplier<? extends Collection<String>> nodes,
      Listener listener,
      long next,
      long now) {
    this.config = config;
    this.parts = parts;
    this.partition = partition;
    this.self = self;
    this.disk = disk;
    this.random = random;
    this.delay = delay;
    this.copies = copies;
    this.nodes = nodes;
    this.listener = listener;
    isStarting = config.homeWaitNanos() > 0;
    reader = new Reader(next);
    watch = parts.watch().create(delay, now);
  }

  /** Notes that the chain has changed. Older chains than the known one are ignored. */
  public void chainChanged(LogStep step, Chain newer) {
    if (newer.version() > chain.version()) {
      chain = newer;
      reader.askAtOnce();
      listener.chainChanged(newer);
      if (chainKnown) {
        // The timer has measured the silence of the previous leader.
        watch.restart(step.runningTime());
        copies.chainChanged(step, partition, newer);
      }
    }
  }

  /**
   * Returns whether this node's log server may handle a message. It may not handle records and
   * heartbeats of a leader that was removed from the cluster. Such a leader may never learn of its
   * removal, and this node's copy refuses to be sealed as long as it hears its writer.
   */
  public boolean accepts(String from, SegmentMessage message) {
    return !message.hasStore() || !chain.isLast(message.getSegment()) || nodes.get().contains(from);
  }

  /** Notes a message that this node's log server has received from another node. */
  public void heard(LogStep step, String from, SegmentMessage message) {
    if (message.hasStore() && chain.isLast(message.getSegment())) {
      isStarting = false;
      watch.restart(step.runningTime());
      abandonOpening();
    } else if (message.hasSeal() || !chain.contains(message.getSegment())) {
      // This node gives way only once, because the leader's attempt may never succeed (SW-1).
      if (leader().equals(Optional.of(from)) && gaveWay < chain.version() && abandonOpening()) {
        gaveWay = chain.version();
        watch.restart(step.runningTime());
      }
      watch.attemptHeard(
          step.runningTime(), from + " " + message.getBodyCase() + " " + message.getSegment());
    }
  }

  /**
   * Ends this node's attempt, because the leader was only slow (SW-1). The attempt would otherwise
   * depose the leader at its next pause, and the closures that run there would be repeated.
   *
   * @return whether an attempt was ended
   */
  private boolean abandonOpening() {
    if (opener == null || hasSealed || chain.isLast(handedOver) || isWriter()) {
      return false;
    }
    opener = null;
    report(false, leader().orElseThrow() + " has opened a newer segment");
    return true;
  }

  /** Handles the answers of log servers, and {@code TakeOver}. */
  public void onMessage(LogStep step, String from, long disk, SegmentMessage message) {
    if (message.hasTakeOver()) {
      handedOver = message.getSegment();
      if (sequencer == null && opener == null && nodes.get().contains(self)) {
        open(step, from + " has handed it over"); // SW-5
      }
    } else if (message.hasStored() && sequencer != null && chain.isLast(message.getSegment())) {
      if (message.getStored().getLacksOlderRecords()) {
        incomplete.add(from);
      } else {
        incomplete.remove(from);
      }
      if (isStarting && from.equals(home())) {
        homeKeepsUp =
            message.getStored().getState() == Stored.State.OPEN
                && sequencer.commit() - message.getStored().getTail()
                    <= config.maxUncommittedRecords();
      }
      if (from.equals(returningTo)) {
        homeAnsweredAt = step.runningTime();
      }
      sequencer.onStored(step, from, disk, message.getStored());
    } else if (opener != null) {
      hasSealed |= message.getSealed().getSealed();
      opener.onMessage(step, from, disk, message);
    }
    if (message.hasRecords()) {
      reader.onRecords(step, from, message);
    }
  }

  /** Handles the answer to {@link LogStep#readChain}. */
  public void onChain(LogStep step, Chain read) {
    chainChanged(step, read);
    if (!chainKnown) {
      chainKnown = true;
      chainKnownAt = step.runningTime();
      // Not earlier: after a restart, this node first hears of old chains. With them, a copy that
      // was deleted could begin again.
      copies.chainChanged(step, partition, chain);
    }
    if (replacing && isWriter()) {
      begin(step);
    }
    if (opener != null) {
      opener.onChain(step, read);
    }
  }

  /** Handles the answer to {@link LogStep#replaceChain}. */
  public void onReplaced(LogStep step, Chain next, SegmentOpener.Replaced answer) {
    if (opener != null) {
      opener.onReplaced(step, next, answer);
    }
  }

  /** Does everything that is due. Called at the end of each step, and from time to time. */
  public void endOfStep(LogStep step) {
    if (!asked) {
      asked = true;
      step.readChain(partition);
    }
    if (opener != null) {
      continueAttempt(step, opener);
    }
    if (sequencer != null && !isWriter()) {
      endLeadership();
      report(false, leader().orElseThrow() + " has opened a newer segment");
    }
    if (sequencer != null) {
      sequencer.send(step);
      if (!sequencer.leads()) {
        endLeadership();
        report(false, "too few copies have confirmed in time that its segment is open");
        watch.restart(step.runningTime());
      } else if (!nodes.get().contains(self)) {
        successor().ifPresent(node -> handOver(step, node, "this node has lost its vote")); // SW-5
      } else if (!replacing && sequencer.mustBeReplaced(step.now())) {
        replacing = true; // SW-4: this node continues to lead until Raft answers
        step.readChain(partition);
      } else if (!replacing) {
        returnToHome(step, sequencer);
      }
    } else if (opener == null && mustOpen(step.runningTime())) {
      open(step, reasonToOpen());
    }
    reader.read(step);
    if (sequencer != null) {
      sequencer.answerReads();
    }
  }

  /**
   * Hands the partition over to its home node when that node and the listener are ready (SW-8). The
   * listener may need seconds. One slow answer in that time does not end the plan, because a busy
   * leader would otherwise prepare again and again without ever handing over.
   */
  private void returnToHome(LogStep step, Sequencer leader) {
    String home = home();
    boolean isSuitable = !home.equals(self) && !incomplete.contains(home);
    // A home node that has only started later than this one need not prove that it is steady.
    boolean startedLate =
        isStarting
            && homeKeepsUp
            && step.runningTime() - chainKnownAt < LONGEST_START * config.electionTimeoutNanos();
    if (returningTo == null
        && isSuitable
        && (startedLate || leader.canTakeOver(home, step.now()))) {
      returningTo = home;
      homeAnsweredAt = step.runningTime();
    }
    if (returningTo == null) {
      return;
    }
    boolean isSilent =
        step.runningTime() - homeAnsweredAt > LONGEST_SILENCE * config.electionTimeoutNanos();
    if (!isSuitable || isSilent || !home.equals(returningTo)) {
      returningTo = null;
      homeKeepsUp = false;
      listener.handOverAbandoned();
    } else if (listener.prepareHandOver()) {
      handOver(step, home, "that is its home node");
    }
  }

  private boolean mustOpen(long now) {
    List<String> voters = List.copyOf(nodes.get());
    if (!chainKnown || !voters.contains(self)) {
      return false;
    }
    String first = chain.last().map(Segment::writer).orElseGet(this::home);
    if (chain.isLast(handedOver) && triedAtOnce < chain.version()) {
      return true; // SW-5: the request has arrived before the chain with its segment
    }
    if (declines && !first.equals(self)) {
      return false; // This node would depose its own successor, and then leave.
    }
    if (isStarting && !home().equals(self) && now - chainKnownAt < homeWaitNanos()) {
      // The timers of all nodes expire while Raft elects its first leader. That leader learns the
      // chain first, and would take all partitions.
      return false;
    }
    boolean atOnce = first.equals(self) && triedAtOnce < chain.version(); // SW-2, SW-3
    return atOnce || watch.mustOpen(now, reader.next < committed()); // SW-1
  }

  /** Returns how long this node leaves the partition to its home node after a start (SW-2). */
  private long homeWaitNanos() {
    return chain.last().isEmpty()
        ? config.homeWaitNanos()
        : Math.min(config.homeWaitNanos(), RESTART_WAIT * config.electionTimeoutNanos());
  }

  /** Returns the node that leads the partition if all nodes are well (SW-8). */
  private String home() {
    List<String> voters = List.copyOf(nodes.get());
    return voters.isEmpty() ? self : pick(voters);
  }

  /** The partitions choose different nodes, so that these share the work. */
  private String pick(List<String> voters) {
    return voters.get(partition % voters.size());
  }

  /**
   * Returns the node to which this node can hand over the partition: another voter with a copy of
   * the last segment, if possible one that can answer calls. Empty if there is none.
   */
  public Optional<String> successor() {
    Set<String> copies = chain.last().map(last -> last.disks().keySet()).orElseGet(TreeSet::new);
    List<String> others =
        nodes.get().stream().filter(node -> copies.contains(node) && !node.equals(self)).toList();
    List<String> complete = others.stream().filter(node -> !incomplete.contains(node)).toList();
    return others.isEmpty()
        ? Optional.empty()
        : Optional.of(pick(complete.isEmpty() ? others : complete));
  }

  /** Returns whether the chain ends with a segment of this node. */
  private boolean isWriter() {
    return chain.last().filter(last -> last.writer().equals(self)).isPresent();
  }

  private String reasonToOpen() {
    if (isWriter()) {
      return "this node was its last leader";
    }
    if (chain.isLast(handedOver)) {
      return leader().orElseThrow() + " has handed it over";
    }
    return leader()
        .map(last -> "its leader " + last + " was silent")
        .orElse(home().equals(self) ? "this is its home node" : home() + " has not opened its log");
  }

  private void report(boolean leads, String reason) {
    if (leads != isReportedAsLeader) {
      isReportedAsLeader = leads;
      listener.leadershipChanged(leads, reason);
    }
  }

  private void open(LogStep step, String reason) {
    openingReason = reason;
    begin(step);
    step.readChain(partition);
  }

  /** Begins an attempt to open a segment. It continues when Raft answers with the chain. */
  private void begin(LogStep step) {
    endLeadership();
    triedAtOnce = chain.version();
    openingSince = step.now();
    hasSealed = false;
    String id = "%016x".formatted(random.nextLong());
    opener = parts.opener().create(config, partition, self, disk, id, chain, reader.next, nodes);
  }

  /** Lets the attempt send what is due, and ends the attempt if it is done or has stalled. */
  private void continueAttempt(LogStep step, SegmentOpener attempt) {
    long stalled = step.now() - Math.max(openingSince, attempt.progressedAt());
    boolean late = stalled >= LONGEST_ATTEMPT * config.electionTimeoutNanos();
    if (!late) {
      attempt.send(step);
    }
    Optional<Outcome> outcome = attempt.outcome();
    boolean lost = chain.version() > attempt.chain().version() && !isWriter();
    if (outcome.isEmpty() && !late && !lost) {
      return;
    }
    opener = null;
    watch.restart(step.runningTime());
    if (outcome.isEmpty() || outcome.get() == Outcome.FOLLOWS) {
      delay.change();
    }
    chainChanged(step, attempt.chain());
    if (outcome.isPresent() && outcome.get() == Outcome.LEADS && isWriter()) {
      sequencer = attempt.sequencer();
      listener.appendsAt(sequencer.tail());
      listener.leads(chain);
      report(true, openingReason);
    } else {
      report(
          false,
          isWriter()
              ? "this node could not open its next segment"
              : leader().orElse("another node") + " has opened a newer segment");
    }
  }

  private void endLeadership() {
    Sequencer ended = sequencer;
    if (ended != null) {
      sequencer = null;
      replacing = false;
      returningTo = null;
      homeKeepsUp = false;
      ended.refuseReads();
      listener.deposed();
    }
  }

  /** Hands the partition over because an operator has asked for it. */
  public void handOver(LogStep step, String to) {
    handOver(step, to, "a handover was requested");
  }

  /**
   * Ends this node's leadership and asks another node to lead. The copies are sealed first, because
   * they refuse to be sealed by a node other than their writer as long as they hear it.
   */
  public void handOver(LogStep step, String to, String reason) {
    Segment last = chain.last().orElseThrow();
    endLeadership();
    isStarting = false;
    report(false, "it is handed over to " + to + ", because " + reason);
    watch.restart(step.runningTime());
    triedAtOnce = chain.version();
    SegmentMessage.Builder message =
        SegmentMessage.newBuilder().setPartition(partition).setSegment(last.id());
    for (String node : last.disks().keySet()) {
      step.send(node, message.setSeal(Seal.getDefaultInstance()).build());
    }
    step.send(to, message.setTakeOver(TakeOver.getDefaultInstance()).build());
  }

  /** Appends a record. Returns its LSN; empty if this node does not lead or has no room for it. */
  public OptionalLong append(ByteString record) {
    return sequencer == null ? OptionalLong.empty() : sequencer.append(record);
  }

  /**
   * Finds out up to where the log must be applied before a read is answered.
   *
   * @param leaseNanos see {@link Sequencer#read}
   */
  public void readIndex(LogStep step, long leaseNanos, ReadOutcome read) {
    if (sequencer == null) {
      read.notLeader();
      return;
    }
    sequencer.read(
        step,
        leaseNanos,
        lsn -> {
          if (lsn == Sequencer.NOT_LEADER) {
            read.notLeader();
          } else {
            read.readyAt(lsn);
          }
        });
  }

  /** Tells the other nodes soon which records are committed, if this node leads. */
  public void announceCommit() {
    if (sequencer != null) {
      sequencer.announceCommit();
    }
  }

  /** Returns the first LSN that is not committed, as far as this node knows. */
  public long committed() {
    Optional<Segment> last = chain.last();
    if (last.isEmpty()) {
      return reader.next;
    }
    long known =
        sequencer != null
            ? sequencer.commit()
            : copies.copy(last.get().id()).map(LogServer.Copy::commit).orElse(0L);
    return Math.max(last.get().base(), known);
  }

  /** Returns the node that leads, as far as this node knows; empty if there was none yet. */
  public Optional<String> leader() {
    return chain.last().map(Segment::writer);
  }

  public boolean leads() {
    return sequencer != null && sequencer.leads();
  }

  /** Returns the nodes that vote in the cluster now. */
  public Collection<String> voters() {
    return nodes.get();
  }

  public Chain chain() {
    return chain;
  }

  /**
   * Continues to deliver with a later record, because the state machine has a snapshot that covers
   * the ones before it.
   */
  public void skipTo(long lsn) {
    reader.skipTo(lsn);
  }

  /** Returns this node's copy of a segment; empty if it has none. */
  public Optional<LogServer.Copy> copy(Segment segment) {
    return copies.copy(segment.id());
  }

  /** Returns when this node began to open a segment; empty if it is not opening one. */
  public OptionalLong openingSince() {
    return opener == null ? OptionalLong.empty() : OptionalLong.of(openingSince);
  }

  /** Returns what this node waits for while it opens a segment; empty if it does not. */
  public Optional<String> waitsFor() {
    return Optional.ofNullable(opener).map(SegmentOpener::waitsFor);
  }

  /**
   * Returns whether this node has not delivered all records of earlier segments. As the leader, it
   * could not answer calls until it has read them.
   */
  public boolean lacksOlderRecords() {
    return chain.last().filter(last -> next() < last.base()).isPresent();
  }

  /** Sets whether the leader should hand over to other nodes, because this node is leaving. */
  public void decline(boolean isLeaving) {
    declines = isLeaving;
  }

  /** Returns whether the leader should not hand the partition over to this node. */
  public boolean isUnfitToLead() {
    return declines || !chainKnown || lacksOlderRecords();
  }

  /** Returns the LSN of the next record to deliver. */
  public long next() {
    return reader.next;
  }

  /**
   * Delivers the committed records in order. It reads them from this node's copies, and those that
   * are missing there from other nodes. At the end of a segment it continues with the next one of
   * the chain (SW-6).
   */
  private final class Reader {
    /** The LSN of the next record to deliver. */
    private long next;

    /** The last request for records; null if it was answered. */
    private @Nullable RecordRequest request;

    /** Until when this node sends no further request. */
    private long pauseEnd = Long.MIN_VALUE;

    /** Counts the requests that brought no records. The next request goes to another node. */
    private int misses;

    /**
     * The record that this node has been requesting from other nodes since {@link #wantedSince};
     * {@link #NOTHING} if it has requested none.
     */
    private long wanted = NOTHING;

    private long wantedSince;

    /** When this node may use the next snapshot. */
    private long nextSnapshot = Long.MIN_VALUE;

    /** How long this node waits after the next snapshot, in election timeouts. */
    private int snapshotPause = PATIENCE;

    /** Counts the snapshots that this node has looked for, so that it asks all nodes in turn. */
    private int snapshots;

    Reader(long next) {
      this.next = next;
    }

    /** Sends the next request without a pause, because records may now be found elsewhere. */
    private void askAtOnce() {
      pauseEnd = Long.MIN_VALUE;
    }

    /**
     * Delivers the next records if this node has them in memory. Otherwise requests them, unless it
     * still waits for the answer to an earlier request.
     */
    void read(LogStep step) {
      long committed = committed();
      deliverRecent(committed);
      if (!listener.isReady()) {
        wanted = NOTHING;
      } else if (next < committed) {
        if (isMissing(step.runningTime())) {
          useSnapshot(step.now(), nodeWithSnapshot());
        }
        if (!awaitsAnswer(step) && step.now() >= pauseEnd) {
          request(step, committed);
        }
      }
    }

    /** Returns whether the answer to the last request is still needed, and may still arrive. */
    private boolean awaitsAnswer(LogStep step) {
      RecordRequest last = request;
      if (last != null && chain.segmentAt(next).filter(s -> last.isFor(s.id(), next)).isPresent()) {
        if (last.keepWaiting(step, config)) {
          return true;
        }
        misses++; // The node has not answered, so ask another one.
      }
      request = null;
      return false;
    }

    /**
     * Returns whether no other node has sent the next record for a long time. The nodes with copies
     * may be lost for ever.
     */
    private boolean isMissing(long now) {
      if (chain.segmentAt(next).filter(this::isHere).isPresent()) {
        wanted = NOTHING;
        return false;
      }
      if (wanted != next) {
        wanted = next;
        wantedSince = now;
      }
      return now - wantedSince >= PATIENCE * config.electionTimeoutNanos();
    }

    /** Uses a snapshot of a node, unless the last one was too recent. A snapshot can be large. */
    private void useSnapshot(long now, String node) {
      if (now >= nextSnapshot) {
        nextSnapshot = now + snapshotPause * config.electionTimeoutNanos();
        snapshotPause = Math.min(2 * snapshotPause, LONGEST_PATIENCE);
        snapshots++;
        listener.behind(node);
      }
    }

    /** Returns a node that probably has a snapshot, each time another one. */
    private String nodeWithSnapshot() {
      return otherNode(chain.last().orElseThrow(), snapshots);
    }

    private void request(LogStep step, long committed) {
      pauseEnd = step.now() + 2 * config.heartbeatNanos();
      Optional<Segment> containing = chain.segmentAt(next);
      if (containing.isEmpty()) {
        useSnapshot(step.now(), nodeWithSnapshot());
        return;
      }
      Segment segment = containing.get();
      long end = Math.min(committed, chain.endOf(segment));
      request = new RecordRequest(step, source(segment), partition, segment.id(), next, end);
    }

    private void deliverRecent(long committed) {
      while (next < committed && listener.isReady()) {
        Segment segment = chain.segmentAt(next).orElse(null);
        List<ByteString> records =
            segment == null
                ? List.of()
                : copies.recent(segment.id(), next, Math.min(committed, chain.endOf(segment)));
        if (records.isEmpty()) {
          return;
        }
        askAtOnce();
        deliver(records);
      }
    }

    private void deliver(List<ByteString> records) {
      long first = next;
      next += records.size();
      resetSnapshots();
      listener.committed(first, records);
    }

    private void resetSnapshots() {
      nextSnapshot = Long.MIN_VALUE;
      snapshotPause = PATIENCE;
    }

    /**
     * Returns the node to read from: this node if it has the record, otherwise one after another.
     */
    private String source(Segment segment) {
      return isHere(segment) ? self : otherNode(segment, misses);
    }

    /** Returns whether this node's copy of a segment has had the next record. */
    private boolean isHere(Segment segment) {
      return copies.copy(segment.id()).filter(copy -> copy.tail() > next).isPresent();
    }

    /**
     * Returns a node with a copy, if possible another one than this node.
     *
     * @param failures how many nodes could not help
     */
    private String otherNode(Segment segment, int failures) {
      List<String> others = others(segment);
      return others.get(failures % others.size());
    }

    private List<String> others(Segment segment) {
      List<String> others = new ArrayList<>(segment.disks().keySet());
      if (others.size() > 1) {
        others.remove(self);
      }
      return others;
    }

    /** Continues with a later record, because the state machine has a snapshot up to there. */
    void skipTo(long lsn) {
      if (lsn > next) {
        next = lsn;
        resetSnapshots();
        askAtOnce();
      }
    }

    /** Delivers the records in a message, if they are the next ones and committed. */
    void onRecords(LogStep step, String from, SegmentMessage message) {
      Records records = message.getRecords();
      Segment segment = chain.segmentAt(next).orElse(null);
      if (segment == null
          || !segment.id().equals(message.getSegment())
          || records.getFirst() != next) {
        return;
      }
      if (records.getRecordsCount() == 0 && (request == null || !request.wasSentTo(from))) {
        return; // a late answer to an empty question
      }
      if (request != null && records.getDelayed()) {
        request.announced(step);
        wantedSince = step.runningTime();
        return;
      }
      request = null;
      if (records.getInSnapshots()) {
        misses++;
        useSnapshot(step.now(), from.equals(self) ? nodeWithSnapshot() : from);
        return;
      }
      if (records.getRecordsCount() == 0) {
        misses++;
      }
      if (records.getRecordsCount() > 0 || misses % others(segment).size() > 0) {
        pauseEnd = Long.MIN_VALUE; // Otherwise each node has answered that it cannot help.
      }
      // A sealed copy may also have records that were never committed.
      long end = Math.min(committed(), chain.endOf(segment));
      int usable = (int) Math.max(0, Math.min(records.getRecordsCount(), end - next));
      if (usable > 0) {
        deliver(records.getRecordsList().subList(0, usable));
      }
    }
  }
}
