package io.raftlessons.cluster.log;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.log.wire.Append;
import io.raftlessons.cluster.log.wire.Begin;
import io.raftlessons.cluster.log.wire.CopyChange;
import io.raftlessons.cluster.log.wire.DeleteCopy;
import io.raftlessons.cluster.log.wire.SealCopy;
import io.raftlessons.cluster.log.wire.TrimCopy;
import io.raftlessons.wire.Records;
import io.raftlessons.wire.Sealed;
import io.raftlessons.wire.SegmentMessage;
import io.raftlessons.wire.Store;
import io.raftlessons.wire.Stored;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The flow of a log server, which keeps this node's copies of the segments. The abstract methods
 * are the rules, and {@link ReferenceLogServer} implements them.
 *
 * <ul>
 *   <li>{@link #onMessage} passes a writer's records to {@link #store}, and a request for a seal to
 *       {@link #onSeal}. These rules send the answers. {@code onRead} answers a request for
 *       records.
 *   <li>{@code LogNode} writes each change to the {@code CopyStore}, and then calls {@link
 *       #persisted}. After a restart, {@link #load} rebuilds the copies from these changes.
 *   <li>{@link #chainChanged} deletes the copies that have left the chain, and {@link #trim}
 *       deletes the records that snapshots contain.
 * </ul>
 */
public abstract class AbstractLogServer implements LogServer {
  protected final LogConfig config;
  private final SortedMap<String, StoredCopy> copies = new TreeMap<>();

  /** The chains of the partitions, as far as this node has learnt them since its start. */
  private final SortedMap<Integer, Chain> chains = new TreeMap<>();

  /** For each partition, the first LSN that is not in this node's snapshots. */
  private final SortedMap<Integer, Long> snapshots = new TreeMap<>();

  protected AbstractLogServer(LogConfig config) {
    this.config = config;
  }

  // A message arrives

  @Override
  public void onMessage(LogStep step, String from, SegmentMessage message) {
    switch (message.getBodyCase()) {
      case STORE -> onStore(step, from, message, message.getStore());
      case SEAL -> {
        StoredCopy copy = copies.get(message.getSegment());
        if (copy != null) {
          onSeal(step, from, message, copy);
        }
      }
      case READ_RECORDS -> onRead(step, from, message);
      default -> throw new IllegalArgumentException("not for a log server: " + message);
    }
  }

  private void onStore(LogStep step, String from, SegmentMessage message, Store store) {
    StoredCopy copy = copies.get(message.getSegment());
    if (copy == null) {
      Chain chain = chains.get(message.getPartition());
      if (chain == null) {
        return;
      }
      Stored.State state = stateOfNewCopy(chain, message.getSegment(), store);
      if (state != Stored.State.OPEN) {
        step.send(from, answer(message, state, store.getBase(), false));
        return;
      }
      copy = begin(step, from, message);
    }
    store(step, from, message, copy);
  }

  private StoredCopy begin(LogStep step, String writer, SegmentMessage message) {
    Begin begin =
        Begin.newBuilder()
            .setPartition(message.getPartition())
            .setChainVersion(message.getStore().getChainVersion())
            .setBase(message.getStore().getBase())
            .setWriter(writer)
            .build();
    StoredCopy copy = new StoredCopy(begin, step.now(), config.maxMessageBytes());
    copies.put(message.getSegment(), copy);
    step.write(CopyChange.newBuilder().setSegment(message.getSegment()).setBegin(begin).build());
    return copy;
  }

  private void onRead(LogStep step, String from, SegmentMessage message) {
    long first = message.getReadRecords().getFirst();
    long end = message.getReadRecords().getEnd();
    StoredCopy copy = copies.get(message.getSegment());
    List<ByteString> records = recent(message.getSegment(), first, end);
    if (records.isEmpty() && copy != null && first >= copy.first() && first < copy.tail()) {
      step.sendRecords(from, message);
    } else {
      boolean trimmed = records.isEmpty() && copy != null && isDeleted(copy, first);
      Records.Builder answer =
          Records.newBuilder().setFirst(first).addAllRecords(records).setInSnapshots(trimmed);
      step.send(from, about(message).setRecords(answer).build());
    }
  }

  // A write is on disk, the chain changes, or a snapshot replaces records

  @Override
  public void persisted(LogStep step, CopyChange change) {
    StoredCopy copy = copies.get(change.getSegment());
    if (copy != null) {
      Append append = change.getAppend(); // empty if the change is of another kind
      copy.persisted(append.getFirst() + append.getRecordsCount());
      copy.persisted(change.getTrim().getBegin().getBase()); // The copy may have begun again.
    }
  }

  @Override
  public void chainChanged(LogStep step, int partition, Chain chain) {
    chains.put(partition, chain);
    // SO-7: the chain that the writer of a newer copy has read may still grow by its segment
    List<String> unneeded = new ArrayList<>();
    copies.forEach(
        (segment, copy) -> {
          Begin begin = copy.begin();
          if (begin.getPartition() == partition && chain.contains(segment)) {
            copy.isOpenSegment(chain.isLast(segment));
          } else if (begin.getPartition() == partition
              && chain.version() > begin.getChainVersion()) {
            unneeded.add(segment);
          }
        });
    for (String segment : unneeded) {
      copies.remove(segment);
      DeleteCopy delete = DeleteCopy.getDefaultInstance();
      step.write(CopyChange.newBuilder().setSegment(segment).setDelete(delete).build());
    }
  }

  @Override
  public void trim(LogStep step, int partition, long lsn) {
    snapshots.merge(partition, lsn, Math::max);
    copies.forEach(
        (segment, copy) -> {
          if (copy.begin().getPartition() == partition) {
            // Write this even if no record is deleted, so that the copy store can drop its older
            // entries about the copy.
            TrimCopy trim = copy.trim(firstToKeep(copy, lsn));
            step.write(CopyChange.newBuilder().setSegment(segment).setTrim(trim).build());
          }
        });
  }

  // The node starts, or a nonvoter has fetched records

  @Override
  public void load(CopyChange change, long now) {
    String segment = change.getSegment();
    StoredCopy copy = copies.get(segment);
    if (change.hasTrim()) {
      copies.put(segment, StoredCopy.trimmed(change.getTrim(), now, config.maxMessageBytes()));
    } else if (change.hasBegin()) {
      // LS-7: this node may have heard the writer just before it stopped
      StoredCopy begun = new StoredCopy(change.getBegin(), now, config.maxMessageBytes());
      begun.persisted(begun.tail());
      copies.putIfAbsent(segment, begun);
    } else if (change.hasDelete()) {
      copies.remove(segment);
    } else if (copy != null) {
      copy.apply(change);
      copy.persisted(copy.tail());
    }
  }

  @Override
  public void storeCommitted(LogStep step, String segment, long first, List<ByteString> records) {
    StoredCopy copy = copies.get(segment);
    if (copy == null || copy.sealed()) {
      return;
    }
    if (first > copy.tail()) {
      TrimCopy trim = copy.beginAgainAt(first);
      step.write(CopyChange.newBuilder().setSegment(segment).setTrim(trim).build());
    }
    long end = first + records.size();
    if (end > copy.tail()) {
      Store store = Store.newBuilder().addAllRecords(records).setCommit(end).build();
      append(step, segment, copy, store, (int) (copy.tail() - first));
    }
  }

  // The rules, which ReferenceLogServer implements

  /**
   * Decides whether this node begins a copy of a segment for which it has none. A node deletes its
   * copy when the segment has left the chain. A new segment enters the chain only after its first
   * records are stored.
   *
   * <p>A copy must never lack the beginning of its segment, and a deleted copy must never come back
   * as an open one.
   *
   * <p>An implementation can use {@code chain.version()}, {@code chain.contains(segment)}, {@code
   * store.getChainVersion()} (of the chain that the writer has read), {@code store.getBase()}
   * (where the segment begins) and {@code store.getFirst()} (where the message begins).
   *
   * @param chain the newest chain that this node knows
   * @return {@code OPEN} to begin the copy, {@code SEALED} to stop the writer for good, or {@code
   *     UNKNOWN} to make the writer start again at the base
   */
  protected abstract Stored.State stateOfNewCopy(Chain chain, String segment, Store store);

  /**
   * Handles a writer's {@code Store} message for a copy, and answers it. The answer has the state
   * of the copy ({@code OPEN} or {@code SEALED}), its tail, and whether there is a gap before the
   * records of the message. Each message, even one without records, tells an open copy that its
   * writer is alive and what is committed.
   *
   * <p>A copy must never have a gap or a record twice, and a sealed copy never changes. An answer
   * must never acknowledge a record, or a new copy, that a crash could erase. An answer that needs
   * nothing more from the disk does not wait for it.
   *
   * <p>An implementation can use {@code message.getSegment()} and {@code message.getStore()}, which
   * has {@code Store.getFirst()}, {@code Store.getRecordsCount()} and {@code Store.getCommit()}.
   * {@code append(step, segment, copy, store, known)} adds the records except the first {@code
   * known} ones. To answer, use {@code answer(message, state, tail, gap)} with {@code step.send(to,
   * message)} or {@code step.sendAfterSync(to, message)}. The copy has {@code copy.sealed()},
   * {@code copy.tail()}, {@code copy.persistedTail()}, {@code copy.onDisk()}, {@code
   * copy.committed(lsn)}, and {@code copy.heardWriter(now)} for the time {@code step.now()}.
   */
  protected abstract void store(LogStep step, String from, SegmentMessage message, StoredCopy copy);

  /**
   * Decides whether a node may seal this copy, and answers that node. A writer counts as alive for
   * an election timeout after it was heard. A request can be repeated, also by another node.
   *
   * <p>A writer that is alive must never be deposed, except by itself. A copy must never grow after
   * it has reported its length, even after a crash, and a sealed copy never refuses.
   *
   * <p>An implementation can use {@code message.getSegment()}, {@code seal(step, segment, copy)},
   * the answers {@code lengthOf(copy, message)} and {@code refusal(message)}, {@code
   * copy.sealed()}, {@code copy.writerHeardAt()}, {@code copy.begin().getWriter()}, {@code
   * config.electionTimeoutNanos()}, {@code step.now()}, {@code step.send(to, message)} and {@code
   * step.sendAfterSync(to, message)}.
   */
  protected abstract void onSeal(
      LogStep step, String from, SegmentMessage message, StoredCopy copy);

  /**
   * Returns whether a node that asks this copy for a record must turn to a snapshot, because the
   * copy has deleted the record.
   *
   * <p>A copy must never report a record as deleted that it still has, or that it never had.
   *
   * <p>An implementation can use {@code copy.begin().getBase()}, where the segment begins, and
   * {@code copy.first()}, the oldest record that the copy keeps.
   */
  protected abstract boolean isDeleted(StoredCopy copy, long lsn);

  /**
   * Returns the LSN at which a copy begins after it has deleted as many records as it may.
   *
   * <p>A copy must never delete a record that the snapshots lack, or claim records that it has
   * deleted or has not received.
   *
   * <p>An implementation can use {@code copy.first()} and {@code copy.tail()}.
   *
   * @param lsn this node's snapshots contain all records below this LSN
   */
  protected abstract long firstToKeep(StoredCopy copy, long lsn);

  // Helpers

  /** Appends the records of a message, except the first ones, which the copy already has. */
  protected final void append(
      LogStep step, String segment, StoredCopy copy, Store store, int known) {
    List<ByteString> records = store.getRecordsList().subList(known, store.getRecordsCount());
    Append append =
        Append.newBuilder()
            .setFirst(copy.tail())
            .addAllRecords(records)
            .setCommit(store.getCommit()) // LS-6
            .build();
    CopyChange change = CopyChange.newBuilder().setSegment(segment).setAppend(append).build();
    copy.apply(change);
    step.write(change);
  }

  /** Seals a copy if it is still open, and writes this to the copy store. */
  protected static void seal(LogStep step, String segment, StoredCopy copy) {
    if (!copy.sealed()) {
      SealCopy seal = SealCopy.getDefaultInstance();
      CopyChange change = CopyChange.newBuilder().setSegment(segment).setSeal(seal).build();
      copy.apply(change);
      step.write(change);
    }
  }

  /** Returns the answer to a writer: what a copy has, and whether records before it are missing. */
  protected static SegmentMessage answer(
      SegmentMessage store, Stored.State state, long tail, boolean gap) {
    Stored.Builder stored =
        Stored.newBuilder()
            .setState(state)
            .setTail(tail)
            .setGap(gap)
            .setSentAt(store.getStore().getSentAt());
    return about(store).setStored(stored).build();
  }

  /** Returns the answer that a copy stays open. */
  protected static SegmentMessage refusal(SegmentMessage request) {
    return about(request).setSealed(Sealed.getDefaultInstance()).build();
  }

  /** Returns the answer that a copy is sealed, with its tail and its commit. */
  protected final SegmentMessage lengthOf(StoredCopy copy, SegmentMessage request) {
    Sealed.Builder sealed =
        Sealed.newBuilder()
            .setSealed(true)
            .setTail(copy.tail())
            .setCommit(copy.commit())
            .setInSnapshots(snapshots.getOrDefault(request.getPartition(), 0L));
    return about(request).setSealed(sealed).build();
  }

  private static SegmentMessage.Builder about(SegmentMessage request) {
    return SegmentMessage.newBuilder()
        .setPartition(request.getPartition())
        .setSegment(request.getSegment());
  }

  // Queries

  @Override
  public List<ByteString> recent(String segment, long first, long end) {
    StoredCopy copy = copies.get(segment);
    return copy == null ? List.of() : copy.recent(first, end, config.maxMessageBytes());
  }

  @Override
  public boolean awaitsSync(String segment, long lsn) {
    StoredCopy copy = copies.get(segment);
    return copy != null && copy.persistedTail() <= lsn && lsn < copy.tail();
  }

  @Override
  public Optional<Copy> copy(String segment) {
    StoredCopy copy = copies.get(segment);
    return copy == null
        ? Optional.empty()
        : Optional.of(
            new Copy(segment, copy.begin().getBase(), copy.tail(), copy.commit(), copy.sealed()));
  }
}
