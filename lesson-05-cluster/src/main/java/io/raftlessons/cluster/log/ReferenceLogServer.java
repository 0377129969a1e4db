package io.raftlessons.cluster.log;

import io.raftlessons.wire.SegmentMessage;
import io.raftlessons.wire.Store;
import io.raftlessons.wire.Stored;

/** The rules of a log server, LS-1 to LS-8 in {@code docs/reference/figure2.md}. */
public class ReferenceLogServer extends AbstractLogServer {
  public ReferenceLogServer(LogConfig config) {
    super(config);
  }

  /**
   * Returns the state of a copy that this node does not have yet. The copy is sealed if a newer
   * chain lacks its segment, and open only if the message begins with the segment's first record
   * (LS-3).
   */
  @Override
  protected Stored.State stateOfNewCopy(Chain chain, String segment, Store store) {
    if (chain.version() > store.getChainVersion() && !chain.contains(segment)) {
      return Stored.State.SEALED;
    }
    return store.getFirst() == store.getBase() ? Stored.State.OPEN : Stored.State.UNKNOWN;
  }

  @Override
  protected void store(LogStep step, String from, SegmentMessage message, StoredCopy copy) {
    Store store = message.getStore();
    if (copy.sealed()) {
      step.send(from, answer(message, Stored.State.SEALED, copy.persistedTail(), false)); // LS-2
      return;
    }
    copy.heardWriter(step.now());
    copy.committed(store.getCommit()); // SQ-6: also if this copy lacks some of these records
    boolean gap = store.getFirst() > copy.tail();
    int count = store.getRecordsCount();
    int known = gap ? count : (int) Math.min(count, copy.tail() - store.getFirst());
    if (known == count && copy.onDisk()) {
      step.send(from, answer(message, Stored.State.OPEN, copy.persistedTail(), gap)); // LS-4
      return;
    }
    if (known < count) {
      append(step, message.getSegment(), copy, store, known);
    }
    step.sendAfterSync(from, answer(message, Stored.State.OPEN, copy.tail(), false)); // LS-5
  }

  @Override
  protected void onSeal(LogStep step, String from, SegmentMessage message, StoredCopy copy) {
    boolean hearsWriter = step.now() - copy.writerHeardAt() < config.electionTimeoutNanos();
    if (!copy.sealed() && hearsWriter && !from.equals(copy.begin().getWriter())) {
      step.send(from, refusal(message)); // LS-7
      return;
    }
    seal(step, message.getSegment(), copy);
    step.sendAfterSync(from, lengthOf(copy, message)); // LS-8: a sealed copy no longer grows
  }

  @Override
  protected boolean isDeleted(StoredCopy copy, long lsn) {
    return lsn >= copy.begin().getBase() && lsn < copy.first();
  }

  @Override
  protected long firstToKeep(StoredCopy copy, long lsn) {
    return Math.max(copy.first(), Math.min(lsn, copy.tail()));
  }
}
