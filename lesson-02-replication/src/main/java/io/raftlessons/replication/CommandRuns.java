package io.raftlessons.replication;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.raftlessons.wire.Entry;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The runs of commands that {@link SegmentRecovery} has found. An entry that is malformed or in the
 * wrong place belongs to no run, so the server reads that entry at its start and reports it.
 */
final class CommandRuns {
  /** A run ends when it has this size. Shorter runs are not kept, which limits their number. */
  private static final int RUN_BYTES = 1 << 20;

  private final TreeMap<Long, CommandRun> byLastIndex = new TreeMap<>();

  /** The commands after the last complete run; null if the last entry was not such a command. */
  private @Nullable CommandRun open;

  /** Adds the entries of a batch that {@link BatchCodec#intact} has accepted. */
  void add(BatchCodec.Header batch, byte[] bytes, int at) {
    ByteBuffer in = ByteBuffer.wrap(bytes, at + BatchCodec.HEADER_BYTES, batch.payloadBytes());
    for (int i = 0; i < batch.count(); i++) {
      int size = BatchCodec.nextEntryBytes(in);
      if (size < 0) {
        open = null;
        return;
      }
      add(batch.firstIndex() + i, parse(bytes, in.position(), size), size);
      in.position(in.position() + size);
    }
  }

  private void add(long index, @Nullable Entry entry, int size) {
    CommandRun before = open;
    open = null;
    if (entry == null || entry.getIndex() != index || entry.getType() != Entry.Type.COMMAND) {
      return;
    }
    CommandRun run =
        before != null && before.term() == entry.getTerm() && before.lastIndex() + 1 == index
            ? new CommandRun(before.firstIndex(), index, before.term(), before.bytes() + size)
            : new CommandRun(index, index, entry.getTerm(), size);
    if (run.bytes() >= RUN_BYTES) {
      byLastIndex.put(index, run);
    } else {
      open = run;
    }
  }

  /** Returns an entry whose data is a view of {@code bytes}; null if the entry is malformed. */
  private static @Nullable Entry parse(byte[] bytes, int at, int size) {
    CodedInputStream in = UnsafeByteOperations.unsafeWrap(bytes, at, size).newCodedInput();
    in.enableAliasing(true);
    try {
      Entry entry = Entry.parser().parseFrom(in);
      in.checkLastTagWas(0);
      return entry;
    } catch (InvalidProtocolBufferException reportedWhenRead) {
      return null;
    }
  }

  /** Forgets the runs that have entries from {@code from} on. */
  void cut(long from) {
    while (!byLastIndex.isEmpty() && byLastIndex.lastKey() >= from) {
      byLastIndex.pollLastEntry();
    }
    if (open != null && open.lastIndex() >= from) {
      open = null;
    }
  }

  /** Returns the run that contains an index. */
  Optional<CommandRun> at(long index) {
    return Optional.ofNullable(byLastIndex.ceilingEntry(index))
        .map(Map.Entry::getValue)
        .filter(run -> run.firstIndex() <= index);
  }
}
