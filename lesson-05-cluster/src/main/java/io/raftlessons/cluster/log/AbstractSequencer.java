package io.raftlessons.cluster.log;

import com.google.protobuf.ByteString;
import io.raftlessons.wire.SegmentMessage;
import io.raftlessons.wire.Store;
import io.raftlessons.wire.Stored;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The flow of the writer of one segment. The abstract methods are the rules, and {@link
 * ReferenceSequencer} implements them.
 *
 * <ul>
 *   <li>{@link #append} gives a record its LSN, and keeps the record in memory.
 *   <li>{@link #onStored} records the answer of a copy in its {@code CopyProgress}.
 *   <li>{@link PartitionLog} calls {@link #send(LogStep)} at the end of each turn. That method
 *       commits what {@link #highestOfEnough} allows, and sends each copy its next records.
 *   <li>{@link #read} answers by lease, or leaves the read to {@link #await} and {@link
 *       #answerReads}.
 *   <li>{@link #mustBeReplaced} decides when the leader needs a new segment.
 * </ul>
 */
public abstract class AbstractSequencer implements Sequencer {
  // The next four times limit how often a new segment interrupts the clients.

  /** How long a node must have answered before a new segment begins in order to include it. */
  private static final long STEADY_NANOS = 1_000_000_000;

  /** How old a segment must be before it is replaced in order to try a node again. */
  private static final long MIN_AGE_NANOS = 5_000_000_000L;

  /** Replaces {@link #MIN_AGE_NANOS} for a node that is too slow; see {@link #minAge}. */
  public static final long RETRY_AGE_NANOS = 30_000_000_000L;

  /** How long a node must have answered steadily before this leader hands over to it. */
  static final long TAKE_OVER_NANOS = 10_000_000_000L;

  /**
   * A read that waits until this node knows that it still leads.
   *
   * @param since when the read arrived
   * @param index the first LSN that need not be applied
   */
  protected record PendingRead(long since, long index, LongConsumer ready) {}

  private final LogConfig config;
  private final ChainRules rules;
  private final int partition;
  private final String segment;
  private final Chain chain;
  private final long base;
  private final Supplier<? extends Collection<String>> nodes;

  /** Returns the members without a vote; none until this node leads. */
  private Supplier<? extends Collection<String>> nonvoters = List::of;

  /** The nodes that voted when the writer began this segment. */
  private final List<String> firstVoters;

  private final RecordBuffer records;
  final SortedMap<String, CopyProgress> copies = new TreeMap<>();

  /** The segment as it is in the chain; null until this node leads with it. */
  protected @Nullable Segment led;

  private long ledSince;

  /** All records below this LSN are committed. */
  protected long commit;

  /** The size of the records from {@link #commit} on. */
  private long uncommittedBytes;

  /** When {@link #commit} rose last, or when there was nothing to commit. */
  private long committedAt;

  private boolean deposed;

  /** Whether a copy has answered, or leadership has begun, since the last {@link #countAnswers}. */
  private boolean mustCount = true;

  /** The value of {@link #confirmedAt}, cached by {@link #countAnswers}. */
  private long lastConfirmedAt = Long.MIN_VALUE;

  /** The {@link LogStep#runningTime} at which {@link #lastConfirmedAt} rose last. */
  private long quorumHeardAt;

  /** The {@link LogStep#runningTime} of the last {@link #send}. */
  private long runningTime;

  /** How many copies of the segment are sealed, cached by {@link #countAnswers}. */
  private long sealedCopies;

  /** All copies must learn without delay that the records below this LSN are committed. */
  private long announced;

  /** In the order in which they arrived. */
  protected final ArrayDeque<PendingRead> reads = new ArrayDeque<>();

  /**
   * @param chain the chain that this segment will extend
   * @param rest the first records of the segment, copied from the segment before
   * @param nodes returns the nodes that vote in the cluster now
   * @param rules says how many sealed copies depose this writer
   */
  protected AbstractSequencer(
      LogConfig config,
      int partition,
      String segment,
      Chain chain,
      long base,
      List<ByteString> rest,
      Supplier<? extends Collection<String>> nodes,
      ChainRules rules) {
    this.config = config;
    this.partition = partition;
    this.segment = segment;
    this.chain = chain;
    this.base = base;
    this.nodes = nodes;
    this.rules = rules;
    firstVoters = List.copyOf(nodes.get());
    records = new RecordBuffer(base, rest);
    commit = base;
    uncommittedBytes = records.bytes();
  }

  // A record, a read or the answer of a copy arrives

  @Override
  public OptionalLong append(ByteString record) {
    boolean fits =
        record.size() <= config.maxMessageBytes()
            && records.tail() - commit < config.maxUncommittedRecords()
            && uncommittedBytes < config.maxUncommittedBytes();
    if (!leads() || !fits) {
      return OptionalLong.empty(); // SQ-3
    }
    records.add(record);
    uncommittedBytes += record.size();
    return OptionalLong.of(records.tail() - 1);
  }

  @Override
  public void read(LogStep step, long leaseNanos, LongConsumer ready) {
    if (!leads()) {
      ready.accept(NOT_LEADER);
    } else if (step.now() - confirmedAt() < leaseNanos) {
      ready.accept(commit);
    } else {
      await(step, ready);
    }
  }

  @Override
  public void onStored(LogStep step, String from, long disk, Stored answer) {
    CopyProgress copy = copies.get(from);
    if (copy == null) {
      return;
    }
    mustCount = true;
    if (copy.disk != disk) {
      copy.onNewDisk(disk, base);
    }
    copy.answered(step.now(), step.runningTime(), answer.getSentAt(), config);
    switch (answer.getState()) {
      case SEALED -> copy.sealed = true;
      case OPEN -> copy.onOpenAnswer(answer, step.now());
      case UNKNOWN, UNRECOGNIZED -> copy.rewind(base, answer, step.now());
    }
  }

  // Leadership begins or ends

  @Override
  public void lead(Segment segment, long now) {
    led = segment;
    mustCount = true;
    ledSince = now;
    committedAt = now;
  }

  @Override
  public void includeNonvoters(Supplier<? extends Collection<String>> nonvoters) {
    this.nonvoters = nonvoters;
  }

  @Override
  public void refuseReads() {
    while (!reads.isEmpty()) {
      reads.remove().ready().accept(NOT_LEADER);
    }
  }

  // The turn ends: commit, and send records or heartbeats

  @Override
  public void send(LogStep step) {
    runningTime = step.runningTime();
    if (leads()) {
      if (commit == records.tail()) {
        committedAt = step.now();
      }
      if (mustCount) {
        countAnswers(step.now());
      }
      deposed = isDeposed();
    }
    if (deposed) {
      return; // not even heartbeats: the other nodes would wait for this leader
    }
    for (String node : nodes.get()) {
      send(step, node, progressOf(node, step));
    }
    for (String node : nonvoters.get()) {
      send(step, node, progressOf(node, step)); // SQ-8
    }
    dropRecords();
  }

  /** Advances the commit, and updates the values that depend on the answers of the copies. */
  private void countAnswers(long now) {
    mustCount = false;
    long enough = highestOfEnough(copy -> copy.acknowledged);
    if (enough > commit) {
      uncommittedBytes -= records.bytes(commit, enough);
      commit = enough; // SQ-1
      committedAt = now;
    }
    long confirmedAt = confirmedAt();
    if (confirmedAt > lastConfirmedAt) {
      lastConfirmedAt = confirmedAt;
      quorumHeardAt = runningTime;
    }
    sealedCopies = counted().filter(copy -> copy.sealed).count();
  }

  private boolean isDeposed() {
    Segment current = led;
    return current != null
        && (sealedCopies >= rules.copiesToSeal(current) // SQ-5
            || runningTime - quorumHeardAt > config.electionTimeoutNanos()); // SQ-4
  }

  /**
   * Sends a node its next records, or a heartbeat. No timer repeats records, because they may still
   * be on their way. Each message follows the records before it, so the copy reports a gap if they
   * were lost (SQ-2).
   */
  private void send(LogStep step, String node, CopyProgress copy) {
    copy.window.keepBetween(copy.acknowledged, copy.next);
    boolean lacksRecords = canServe(copy) && copy.next < records.tail();
    if (lacksRecords && copy.window.hasRoom(step.now(), config.maxMessageBytes())) {
      long first = copy.next;
      store(step, node, copy, records.from(first, records.tail(), config.maxMessageBytes()));
      copy.window.sent(copy.next, records.bytes(first, copy.next), step.now());
    }
    // On a fast network, the next batch leaves soon and carries the commit.
    boolean lacksCommit =
        (copy.acknowledged == copy.next || copy.window.pipelines())
            && copy.commit < Math.min(announced, commitFor(copy, copy.next));
    if (lacksCommit || step.now() - copy.sentAt >= config.heartbeatNanos()) {
      store(step, node, copy, List.of()); // SQ-6
    }
  }

  private void store(LogStep step, String node, CopyProgress copy, List<ByteString> next) {
    copy.commit = commitFor(copy, copy.next + next.size());
    Store store =
        Store.newBuilder()
            .setChainVersion(chain.version())
            .setBase(base)
            .setFirst(copy.next)
            .addAllRecords(next)
            .setCommit(copy.commit)
            .setWriterCommit(commit)
            .setSentAt(step.now())
            .build();
    step.send(
        node,
        SegmentMessage.newBuilder()
            .setPartition(partition)
            .setSegment(segment)
            .setStore(store)
            .build());
    copy.sent(next.size(), step.now());
  }

  // The rules, which ReferenceSequencer implements

  /**
   * Returns how far the segment has got, judged by as many copies as a commit needs. {@code value}
   * returns how far one copy has got, as an LSN or a time. If too few copies count, the result is
   * {@code Long.MIN_VALUE / 2}.
   *
   * <p>The result must never be a value that too few copies have reached, or rely on a copy that
   * the chain does not name.
   *
   * <p>An implementation can use {@code counted()} (the copies that the chain names) and {@code
   * led.copiesToCommit()}. {@link #led} is null until this node leads.
   */
  protected abstract long highestOfEnough(ToLongFunction<CopyProgress> value);

  /**
   * Takes a read for which this node must first find out whether it still leads. {@link
   * #answerReads} answers the read later.
   *
   * <p>A read must never miss a record that was committed when it arrived, and should not have to
   * wait for the next heartbeat.
   *
   * <p>An implementation can use {@link #reads}, {@code new PendingRead(since, index, ready)}, the
   * field {@code commit}, {@code step.now()} and {@link #copies}, whose values have {@code
   * CopyProgress.sendSoon()}.
   */
  protected abstract void await(LogStep step, LongConsumer ready);

  /**
   * Answers all waiting reads that are safe by now. The function {@code PendingRead.ready()} of a
   * read takes its {@code PendingRead.index()}. A message that leaves at the time of a read's
   * arrival counts as sent after the read.
   *
   * <p>A read must never be answered twice, or if another node may have been the leader when it
   * arrived.
   *
   * <p>An implementation can use {@link #reads}, {@code PendingRead.since()} and {@code
   * confirmedAt()}.
   */
  @Override
  public abstract void answerReads();

  /**
   * Returns up to which time the answers of the copies prove that this node was the leader.
   *
   * <p>The result must never be a time at which another node may already have opened a segment.
   *
   * <p>An implementation can use {@code highestOfEnough(value)} and the fields of {@code
   * CopyProgress}, such as {@code CopyProgress.sentAt} and {@code CopyProgress.openAt}.
   */
  @Override
  public abstract long confirmedAt();

  // Helpers

  /** Returns the copies that count. The copy on another disk than before does not (SQ-1). */
  final Stream<CopyProgress> counted() {
    Segment current = led;
    return current == null
        ? Stream.empty()
        : copies.entrySet().stream()
            .filter(copy -> current.isOn(copy.getKey(), copy.getValue().disk))
            .map(copy -> copy.getValue());
  }

  private CopyProgress progressOf(String node, LogStep step) {
    return copies.computeIfAbsent(node, n -> new CopyProgress(base, step.now()));
  }

  /** Returns whether the records that a copy still has to be sent are in memory. */
  private boolean canServe(CopyProgress copy) {
    return copy.next >= records.first();
  }

  /**
   * Returns the commit that a node is told. A node fetches the committed records that it lacks from
   * other nodes, so it must not learn of records that this writer is about to send. A node with a
   * slow disk does learn of them, so that its state machine need not wait for that disk.
   *
   * @param sent the LSN after the last record that the node has been sent
   */
  private long commitFor(CopyProgress copy, long sent) {
    boolean waitsForLink = copy.isOpen() && canServe(copy) && !copy.waitsForDisk;
    return waitsForLink ? Math.min(commit, sent) : commit;
  }

  @Override
  public void announceCommit() {
    announced = commit;
  }

  /** Drops the committed records that no node can use, and the oldest ones if memory is short. */
  private void dropRecords() {
    long needed = commit;
    for (CopyProgress copy : copies.values()) {
      if (canServe(copy)) {
        needed = Math.min(needed, copy.acknowledged);
      }
    }
    for (String node : nonvoters.get()) {
      CopyProgress copy = copies.get(node);
      if (copy != null && isCloseBehind(copy)) {
        needed = Math.min(needed, copy.acknowledged);
      }
    }
    while (records.first() < commit
        && (records.first() < needed
            || records.bytes() - uncommittedBytes > config.maxUncommittedBytes())) {
      records.dropFirst();
    }
  }

  /**
   * Returns whether a nonvoter has fetched nearly all records. The writer then keeps the newest
   * ones again, because under load the nonvoter could never reach a buffer that begins at the
   * commit.
   */
  private boolean isCloseBehind(CopyProgress copy) {
    return copy.answersSteadily(runningTime, 0)
        && commit - copy.acknowledged <= config.maxUncommittedRecords();
  }

  // The choice of a new segment or another leader; a first reading can skip it

  @Override
  public boolean mustBeReplaced(long now) {
    Segment current = led;
    if (current == null || deposed) {
      return false;
    }
    Collection<String> voters = nodes.get();
    // Replace such a segment at once: the user can delete the data of the removed node only when no
    // segment needs it.
    boolean left = !voters.containsAll(current.disks().keySet());
    boolean stuck = now - committedAt > config.electionTimeoutNanos();
    boolean others = false;
    for (Map.Entry<String, CopyProgress> copy : copies.entrySet()) {
      others |=
          !keepsUp(current, copy.getKey(), copy.getValue())
              && voters.contains(copy.getKey())
              && copy.getValue().answersSteadily(runningTime, STEADY_NANOS)
              && (stuck || now - ledSince > minAge(current, copy.getKey(), copy.getValue()));
    }
    return left || sealedCopies > 0 || others;
  }

  /**
   * Returns how old the segment must be before it is replaced in order to include a node. A node
   * with a very slow disk answers heartbeats at once, but misses the opening of every segment. A
   * node that falls behind without an outage is too slow for the load, and would fall behind again.
   * A new voter need not wait: it has had no chance yet, and it causes only one such replacement.
   */
  private long minAge(Segment current, String node, CopyProgress copy) {
    if (!firstVoters.contains(node) && !current.disks().containsKey(node)) {
      return 0;
    }
    boolean missedBefore =
        chain
            .last()
            .filter(last -> last.writer().equals(current.writer()))
            .filter(last -> !last.disks().containsKey(node))
            .isPresent();
    boolean isOverloaded = current.isOn(node, copy.disk) && !copy.hadOutage;
    return isOverloaded || (copy.beganLate && missedBefore) ? RETRY_AGE_NANOS : MIN_AGE_NANOS;
  }

  /** Returns whether a node has a copy that counts, and can still get the records that it lacks. */
  private boolean keepsUp(Segment current, String node, CopyProgress copy) {
    return current.isOn(node, copy.disk) && canServe(copy);
  }

  @Override
  public boolean canTakeOver(String node, long now) {
    CopyProgress copy = copies.get(node);
    return led != null
        && now - ledSince >= TAKE_OVER_NANOS
        && copy != null
        && led.isOn(node, copy.disk)
        && isUpToDate(copy, now)
        && copy.answersSteadily(runningTime, TAKE_OVER_NANOS);
  }

  /**
   * Returns whether a copy has all committed records, or is about to have them. Under load, a far
   * node is always one message behind, because the nearer nodes commit without it.
   */
  private boolean isUpToDate(CopyProgress copy, long now) {
    return copy.acknowledged >= commit
        || (copy.next >= commit && now - copy.storedAt <= config.electionTimeoutNanos());
  }

  // Queries

  @Override
  public boolean leads() {
    return led != null && !deposed;
  }

  @Override
  public long commit() {
    return commit;
  }

  @Override
  public long tail() {
    return records.tail();
  }

  @Override
  public SortedMap<String, Long> completeCopies() {
    SortedMap<String, Long> complete = new TreeMap<>();
    copies.forEach(
        (node, copy) -> {
          if (copy.isOpen() && copy.acknowledged == records.tail()) {
            complete.put(node, copy.disk);
          }
        });
    return complete;
  }
}
