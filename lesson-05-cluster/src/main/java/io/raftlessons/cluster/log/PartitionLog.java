package io.raftlessons.cluster.log;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.log.SegmentOpener.Outcome;
import io.raftlessons.wire.Seal;
import io.raftlessons.wire.Sealed;
import io.raftlessons.wire.SegmentMessage;
import io.raftlessons.wire.TakeOver;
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
 * SW-1 to SW-11 in {@code docs/reference/figure2.md} say when.
 *
 * <p>This class switches between following, opening and leading. {@code TakeoverPolicy} decides
 * when to open a segment, {@code HomeReturn} decides when to hand the partition over to its home
 * node, and {@code PartitionReader} delivers the records.
 */
public final class PartitionLog {
  /** After this many election timeouts without progress, an attempt to open a segment ends. */
  private static final int LONGEST_ATTEMPT = 10;

  /**
   * Receives what this node learns about the log. Called within a step. In the cluster, {@code
   * Partition} acts on these events.
   */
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
  private final Supplier<? extends Collection<String>> nonvoters;
  private final Listener listener;
  private final PartitionReader reader;
  private final NonvoterCopies nonvoterCopies;
  private final TakeoverPolicy takeover;
  private final HomeReturn homeReturn;
  private final Succession succession;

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

  /** Whether this leader has asked for the chain in order to open another segment. */
  private boolean replacing;

  /** When this node began its latest attempt to open a segment. */
  private long openingSince;

  /** Why this node has begun its latest attempt to open a segment. */
  private String openingReason = "";

  /** The value that {@link Listener#leadershipChanged} has received last. */
  private boolean isReportedAsLeader;

  /**
   * @param disk the id of this node's disk
   * @param random makes the ids of new segments, so it must not repeat its numbers after a restart
   * @param delay shared by all partitions of this node
   * @param copies this node's log server
   * @param nodes returns the nodes that vote in the cluster now, in a fixed order
   * @param nonvoters returns the other members of the cluster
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
      Supplier<? extends Collection<String>> nonvoters,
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
    this.nonvoters = nonvoters;
    this.listener = listener;
    reader = new PartitionReader(config, partition, self, copies, this::chain, listener, next);
    nonvoterCopies = new NonvoterCopies(self, disk, copies, nonvoters);
    takeover = new TakeoverPolicy(self, parts.watch().create(delay, now));
    homeReturn = new HomeReturn(config, partition, self, nodes, listener);
    succession = new Succession(self);
  }

  /** Notes that the chain has changed. Older chains than the known one are ignored. */
  public void chainChanged(LogStep step, Chain newer) {
    if (newer.version() > chain.version()) {
      chain = newer;
      reader.askAtOnce();
      listener.chainChanged(newer);
      if (chainKnown) {
        // The timer has measured the silence of the previous leader.
        takeover.restartTimer(step.runningTime());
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
      homeReturn.endStart();
      takeover.restartTimer(step.runningTime());
      abandonOpening();
    } else if (message.hasSeal() || !chain.contains(message.getSegment())) {
      if (leader().equals(Optional.of(from)) && takeover.mayYield(chain) && abandonOpening()) {
        takeover.onYielded(step.runningTime(), chain);
      }
      takeover.attemptHeard(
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
    if (opener == null || !takeover.mayAbandon(chain) || isWriter()) {
      return false;
    }
    opener = null;
    report(false, leader().orElseThrow() + " has opened a newer segment");
    return true;
  }

  /** Handles the answers of log servers, and {@code TakeOver}. */
  public void onMessage(LogStep step, String from, long disk, SegmentMessage message) {
    if (message.hasTakeOver()) {
      takeover.onTakeOver(message.getSegment());
      if (sequencer == null && opener == null && nodes.get().contains(self)) {
        open(step, from + " has handed it over"); // SW-5
      }
    } else if (message.hasStored() && sequencer != null && chain.isLast(message.getSegment())) {
      if (message.getStored().getLacksOlderRecords()) {
        incomplete.add(from);
      } else {
        incomplete.remove(from);
      }
      homeReturn.onStored(step.runningTime(), from, message.getStored(), sequencer);
      sequencer.onStored(step, from, disk, message.getStored());
    } else if (opener != null) {
      if (message.getSealed().getSealed()) {
        takeover.onCopySealed();
      }
      opener.onMessage(step, from, disk, message);
    }
    if (message.hasRecords()) {
      onRecords(step, from, message);
    }
  }

  /**
   * Answers a request to seal the last segment if this node runs on a copy of its directory that
   * lacks the segment. Other copies would wait for this node forever (SO-10).
   */
  public void answerIfAbsent(LogStep step, String from, SegmentMessage seal) {
    boolean isAbsent =
        chain
            .last()
            .filter(last -> last.id().equals(seal.getSegment()) && copy(last).isEmpty())
            .filter(last -> last.isOnRelativeOf(self, disk) && !last.isOn(self, disk))
            .isPresent();
    if (isAbsent) {
      step.send(from, seal.toBuilder().setSealed(Sealed.newBuilder().setAbsent(true)).build());
    }
  }

  private void onRecords(LogStep step, String from, SegmentMessage message) {
    long first = reader.next();
    reader.onRecords(step, from, message, committed());
    int delivered = (int) (reader.next() - first);
    if (delivered > 0 && !from.equals(self)) {
      List<ByteString> records = message.getRecords().getRecordsList().subList(0, delivered);
      nonvoterCopies.fetched(step, chain.segmentAt(first).orElseThrow(), first, records);
    }
  }

  /** Handles the answer to {@link LogStep#readChain}. */
  public void onChain(LogStep step, Chain read) {
    chainChanged(step, read);
    if (!chainKnown) {
      chainKnown = true;
      homeReturn.onChainKnown(step.runningTime());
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
        takeover.restartTimer(step.runningTime());
      } else if (!nodes.get().contains(self)) {
        successor().ifPresent(node -> handOver(step, node, "this node has lost its vote")); // SW-5
      } else if (!replacing && sequencer.mustBeReplaced(step.now())) {
        replacing = true; // SW-4: this node continues to lead until Raft answers
        step.readChain(partition);
      } else if (!replacing) {
        homeReturn.prepare(step, sequencer, incomplete).ifPresent(home -> returnTo(step, home));
      }
      giveWayIfOutranked(step);
    } else if (opener == null && mustOpen(step)) {
      open(step, reasonToOpen());
    }
    if (!nonvoterCopies.waitsForDisk()) {
      reader.read(step, committed());
    }
    chain.last().ifPresent(last -> nonvoterCopies.skipTo(step, last, reader.next()));
    if (sequencer != null) {
      sequencer.answerReads();
    }
  }

  /** Hands the partition over to its home node (SW-8). */
  private void returnTo(LogStep step, String home) {
    // With a short delay, this node would take the partition back from a far home node every time.
    delay.change();
    handOver(step, home, "that is its home node");
  }

  /** Hands the partition over if another node has fewer stalled links (SW-11). */
  private void giveWayIfOutranked(LogStep step) {
    if (sequencer == null || step.stalledLinks().isEmpty()) {
      succession.reset();
      return;
    }
    LinkRanking ranking = new LinkRanking(step.stalledLinks(), nodes.get());
    List<String> candidates =
        nodes.get().stream()
            .filter(node -> step.isResponsive(node) && !incomplete.contains(node))
            .toList();
    List<String> best = succession.successors(ranking, candidates, step.runningTime());
    if (!best.isEmpty()) {
      succession.reset();
      handOver(
          step,
          best.get(partition % best.size()),
          "large messages are lost between this node and "
              + String.join(", ", ranking.cutOffFrom(self)));
    }
  }

  /** Returns whether another voter has fewer stalled links than this node. */
  private boolean isOutranked(LogStep step) {
    return !step.stalledLinks().isEmpty()
        && !new LinkRanking(step.stalledLinks(), nodes.get())
            .bestInsteadOf(self, nodes.get())
            .isEmpty();
  }

  /**
   * Returns whether a running node is probably opening a segment, as after a handover (SW-5). This
   * node hears nothing of that attempt for up to two round trips, while the other node reads the
   * chain or the last records. A voter that leaves a message unanswered for an election timeout may
   * have crashed, and ends the longer wait.
   */
  private boolean expectsAnotherOpener(LogStep step) {
    return chain.last().flatMap(this::copy).filter(LogServer.Copy::sealed).isPresent()
        && nodes.get().stream().allMatch(step::isResponsive);
  }

  private boolean mustOpen(LogStep step) {
    List<String> voters = List.copyOf(nodes.get());
    if (!chainKnown || !voters.contains(self)) {
      return false;
    }
    boolean isSecondChoice =
        reader.next() < committed() || isOutranked(step) || expectsAnotherOpener(step);
    return takeover.mustOpen(step.runningTime(), chain, homeReturn, isSecondChoice);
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
    List<String> candidates = complete.isEmpty() ? others : complete;
    // The partitions choose different nodes, so that these share the work.
    return candidates.isEmpty()
        ? Optional.empty()
        : Optional.of(candidates.get(partition % candidates.size()));
  }

  /** Returns whether the chain ends with a segment of this node. */
  private boolean isWriter() {
    return chain.last().filter(last -> last.writer().equals(self)).isPresent();
  }

  private String reasonToOpen() {
    if (isWriter()) {
      return "this node was its last leader";
    }
    if (takeover.wasHandedOver(chain)) {
      return leader().orElseThrow() + " has handed it over";
    }
    String home = homeReturn.home();
    return leader()
        .map(last -> "its leader " + last + " was silent")
        .orElse(home.equals(self) ? "this is its home node" : home + " has not opened its log");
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
    takeover.onAttemptBegun(chain);
    openingSince = step.now();
    String id = "%016x".formatted(random.nextLong());
    opener = parts.opener().create(config, partition, self, disk, id, chain, reader.next(), nodes);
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
    takeover.restartTimer(step.runningTime());
    if (outcome.isEmpty() || outcome.get() == Outcome.FOLLOWS) {
      delay.change();
    }
    chainChanged(step, attempt.chain());
    if (outcome.isPresent() && outcome.get() == Outcome.LEADS && isWriter()) {
      sequencer = attempt.sequencer();
      sequencer.includeNonvoters(nonvoters);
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
      homeReturn.cancel();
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
    homeReturn.endStart();
    report(false, "it is handed over to " + to + ", because " + reason);
    takeover.onHandOver(step.runningTime(), chain);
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
      return reader.next();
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
    takeover.decline(isLeaving);
  }

  /** Returns whether the leader should not hand the partition over to this node. */
  public boolean isUnfitToLead() {
    return takeover.declines() || !chainKnown || lacksOlderRecords();
  }

  /** Returns the LSN of the next record to deliver. */
  public long next() {
    return reader.next();
  }
}
