package io.raftlessons.cluster.log;

import io.raftlessons.cluster.log.wire.CopyChange;
import io.raftlessons.wire.SegmentMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** A step that records what the tested class asks for. */
final class RecordingStep implements LogStep {
  record Sent(String to, SegmentMessage message, boolean afterSync) {}

  record Replacement(Chain expected, Chain next) {}

  final List<Sent> sent = new ArrayList<>();
  final List<CopyChange> written = new ArrayList<>();
  final List<Replacement> replacements = new ArrayList<>();
  int chainReads;
  long now;

  /** The part of {@link #now} during which the node was paused. */
  long paused;

  /** The nodes that have left no message unanswered for an election timeout. */
  Set<String> responsive = Set.of();

  /** Returns the messages of one kind since the last call, and forgets all messages. */
  List<Sent> take(Predicate<SegmentMessage> kind) {
    List<Sent> found = sent.stream().filter(message -> kind.test(message.message())).toList();
    sent.clear();
    return found;
  }

  @Override
  public long now() {
    return now;
  }

  @Override
  public long runningTime() {
    return now - paused;
  }

  @Override
  public boolean isResponsive(String node) {
    return responsive.contains(node);
  }

  @Override
  public void send(String to, SegmentMessage message) {
    sent.add(new Sent(to, message, false));
  }

  @Override
  public void sendAfterSync(String to, SegmentMessage message) {
    sent.add(new Sent(to, message, true));
  }

  @Override
  public void write(CopyChange change) {
    written.add(change);
  }

  @Override
  public void sendRecords(String to, SegmentMessage request) {
    sent.add(new Sent(to, request, false));
  }

  @Override
  public void readChain(int partition) {
    chainReads++;
  }

  @Override
  public void replaceChain(int partition, Chain expected, Chain next) {
    replacements.add(new Replacement(expected, next));
  }
}
