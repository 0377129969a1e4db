package io.raftlessons.replication;

import com.google.protobuf.ByteString;
import io.raftlessons.core.Electorate;
import io.raftlessons.core.Gate;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Step;
import io.raftlessons.wire.AppendEntries;
import io.raftlessons.wire.AppendEntriesReply;
import io.raftlessons.wire.Entry;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/** A right solution with streams and records. */
public final class MyReplication extends ReferenceReplication {
  public MyReplication(
      RaftConfig config,
      ReplicationConfig bounds,
      RaftLog log,
      Electorate electorate,
      Gate gate,
      LongSupplier clock) {
    super(config, bounds, log, electorate, gate, clock);
  }

  private record Range(long after, long count) {
    long last() {
      return after + count;
    }
  }

  @Override
  protected void startTerm(Step step) {
    append(step, next(step, Entry.Type.NOOP, ByteString.copyFromUtf8("")));
  }

  @Override
  protected Entry appendCommand(
      Step step, Entry.Type type, ByteString data, ByteString extensions) {
    var entry = next(step, type, data);
    entry.setExtensions(extensions);
    return append(step, entry);
  }

  @Override
  protected boolean appendEntries(Step step, AppendEntries request) {
    if (!log.covers(request.getPrevLogIndex(), request.getPrevLogTerm())) {
      return false;
    }
    List<Entry> fresh =
        request.getEntriesList().stream()
            .dropWhile(entry -> log.covers(entry.getIndex(), entry.getTerm()))
            .toList();
    if (!fresh.isEmpty()) {
      truncateFrom(step, fresh.get(0).getIndex());
      appendAll(step, fresh);
    }
    return true;
  }

  @Override
  protected void followCommit(Step step, AppendEntries request) {
    var verified = new Range(request.getPrevLogIndex(), request.getEntriesCount());
    long commit = Long.min(request.getLeaderCommit(), verified.last());
    if (commit > commitIndex) {
      commitUpTo(step, commit);
    }
  }

  @Override
  protected void onSuccess(Progress follower, AppendEntriesReply reply) {
    var confirmed = new Range(reply.getPrevLogIndex(), reply.getCount());
    if (confirmed.last() <= log.lastIndex()) {
      follower.acknowledged(confirmed.last());
    }
  }

  @Override
  protected void advanceCommit(Step step) {
    Map<String, Long> stored =
        electorate.members().stream()
            .collect(Collectors.toMap(Function.identity(), id -> onDisk(step, id)));
    stored.values().stream()
        .filter(index -> index > commitIndex)
        .sorted(Comparator.reverseOrder())
        .filter(index -> electorate.isQuorum(id -> stored.getOrDefault(id, 0L) >= index))
        .findFirst()
        .filter(index -> log.termAt(index) == step.currentTerm())
        .ifPresent(index -> commitUpTo(step, index));
  }

  @Override
  protected long onDisk(Step step, String id) {
    LongSupplier index = id.equals(step.self()) ? log::persistedIndex : () -> matchIndex(id);
    return index.getAsLong();
  }

  @Override
  protected long highestThatMayAgree(long leadersTerm, long upTo) {
    return Long.max(log.boundary(), log.conflictHint(leadersTerm, upTo));
  }

  @Override
  protected void onRefusal(Progress follower, AppendEntriesReply reply) {
    follower.rejected(
        reply.getPrevLogIndex(), log.conflictHint(reply.getHintTerm(), reply.getHintIndex()));
  }
}
