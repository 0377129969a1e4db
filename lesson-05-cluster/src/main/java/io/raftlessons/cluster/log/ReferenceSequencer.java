package io.raftlessons.cluster.log;

import com.google.protobuf.ByteString;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** The rules of a sequencer, SQ-1 to SQ-7 in {@code docs/reference/figure2.md}. */
public class ReferenceSequencer extends AbstractSequencer {
  public ReferenceSequencer(
      LogConfig config,
      int partition,
      String segment,
      Chain chain,
      long base,
      List<ByteString> rest,
      Supplier<? extends Collection<String>> nodes) {
    this(config, partition, segment, chain, base, rest, nodes, new ReferenceChainRules());
  }

  protected ReferenceSequencer(
      LogConfig config,
      int partition,
      String segment,
      Chain chain,
      long base,
      List<ByteString> rest,
      Supplier<? extends Collection<String>> nodes,
      ChainRules rules) {
    super(config, partition, segment, chain, base, rest, nodes, rules);
  }

  /** Returns the highest value that enough copies have reached to commit a record (SQ-1). */
  @Override
  protected long highestOfEnough(ToLongFunction<CopyProgress> value) {
    return counted()
        .map(value::applyAsLong)
        .sorted(Comparator.reverseOrder())
        .skip(led == null ? 0 : led.copiesToCommit() - 1L)
        .findFirst()
        .orElse(Long.MIN_VALUE / 2);
  }

  /** Lets a read wait until enough copies confirm that they are still open (SQ-7). */
  @Override
  protected void await(LogStep step, LongConsumer ready) {
    reads.add(new PendingRead(step.now(), commit, ready));
    copies.values().forEach(CopyProgress::sendSoon);
  }

  @Override
  public void answerReads() {
    if (reads.isEmpty()) {
      return;
    }
    long confirmedAt = confirmedAt();
    while (!reads.isEmpty() && reads.element().since() <= confirmedAt) {
      PendingRead read = reads.remove();
      read.ready().accept(read.index());
    }
  }

  @Override
  public long confirmedAt() {
    return highestOfEnough(copy -> copy.openAt);
  }
}
