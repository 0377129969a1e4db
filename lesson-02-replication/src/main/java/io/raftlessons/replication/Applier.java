package io.raftlessons.replication;

import io.raftlessons.runtime.EventLoop;
import io.raftlessons.wire.Entry;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the state machine on the apply loop. Unless the host is in direct mode, that loop has its
 * own thread, so a slow state machine cannot keep the server from processing the leader's messages.
 * In the direct mode, commands and queries pause whenever they have used up a {@link TimeSlice}.
 */
final class Applier {
  /**
   * Applied entries with one result for each. The result is empty if the entry is not a command.
   */
  record Batch(List<Entry> entries, List<byte[]> results) {}

  /** A query that runs when everything up to {@code index} is applied. */
  private record Read(long index, long sequence, Runnable query) {}

  /**
   * A request for a view of the state machine. One of the two functions is called, unless the
   * server stops before that.
   */
  private record ViewRequest(Consumer<MachineView> taken, Consumer<Throwable> failed) {}

  private static final byte[] NOTHING = new byte[0];

  private final EventLoop loop;
  private final MachineCursor cursor;
  private final Consumer<Batch> done;
  private final Consumer<Throwable> failed;
  private final BooleanSupplier onRaftLoop;
  private final TimeSlice commandTime;
  private final TimeSlice queryTime;
  private final BatchLimit batchLimit;

  /**
   * Waiting reads, ordered by index, so that a read of an old index never waits for one of a newer
   * index.
   */
  private final PriorityQueue<Read> reads =
      new PriorityQueue<>(Comparator.comparingLong(Read::index).thenComparingLong(Read::sequence));

  private long lastRead;
  private LogStart lastApplied = LogStart.BEGINNING;
  private @Nullable Entry configuration;

  /** Whether the machine gets no more calls. Only {@link #stopAtOnce} sets it on another thread. */
  private volatile boolean ended;

  /**
   * Stores the parts of a snapshot that a user restores (lesson 4). Without lesson 4 it is null.
   */
  private @Nullable Consumer<Entry> parts;

  /**
   * The part that is being stored, or null. While it is being stored, everything else waits in
   * {@link #waiting}.
   */
  private @Nullable Entry part;

  /** The tasks that wait for a part to be stored, or for the next time slice. */
  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();

  /**
   * Whether some parts of a restore are still missing. A view must wait for them, because it would
   * not contain the restored state.
   */
  private boolean partsMissing;

  private final List<ViewRequest> views = new ArrayList<>();

  /**
   * @param onRaftLoop returns whether the caller runs on the thread of the raft loop
   * @param sliceNanos how long commands, and how long queries, may hold that thread at a time
   * @param done is called on the apply loop after each batch
   * @param failed is called on the apply loop if the state machine throws an exception. The machine
   *     is not called again after that
   */
  Applier(
      EventLoop loop,
      BooleanSupplier onRaftLoop,
      long sliceNanos,
      MachineCursor cursor,
      Consumer<Batch> done,
      Consumer<Throwable> failed) {
    this.loop = loop;
    this.cursor = cursor;
    this.done = done;
    this.failed = failed;
    this.onRaftLoop = onRaftLoop;
    commandTime = new TimeSlice(loop, sliceNanos, this::runWaiting);
    queryTime = new TimeSlice(loop, sliceNanos, this::serveReads);
    batchLimit = new BatchLimit(sliceNanos, cursor.machine());
  }

  /** Applies the next entries. May be called on any thread. */
  void apply(List<Entry> entries) {
    inOrder(() -> applyNow(entries));
  }

  private void inOrder(Runnable task) {
    loop.execute(() -> runInOrder(task));
  }

  /** Works like {@link #inOrder} for a task that reads a snapshot. */
  private void inOrderBlocking(Runnable task) {
    loop.executeBlocking(() -> runInOrder(task));
  }

  private void runInOrder(Runnable task) {
    waiting.add(task);
    runWaiting();
  }

  private void runWaiting() {
    while (part == null && !waiting.isEmpty() && !mustPause(commandTime)) {
      waiting.remove().run();
    }
  }

  /**
   * Returns whether work must wait for its next time slice. Work on another thread never waits, so
   * a task that may block is never left over for the raft loop.
   */
  private boolean mustPause(TimeSlice slice) {
    return slice.isUsedUp() && onRaftLoop.getAsBoolean();
  }

  private void applyNow(List<Entry> entries) {
    int first = 0;
    while (first < entries.size() && entries.get(first).getType() != Entry.Type.RESTORE) {
      first++;
    }
    applyNow(entries, first);
  }

  /**
   * @param first the position of the first part of a restore; the size of the list if it has none
   */
  private void applyNow(List<Entry> entries, int first) {
    int applied = first == 0 ? 0 : applyUpToPart(entries.subList(0, first));
    if (applied < first && !ended) {
      waiting.addFirst(() -> applyNow(entries.subList(applied, entries.size()), first - applied));
    } else if (first < entries.size() && !ended) {
      applyPart(entries.get(first), entries.subList(first + 1, entries.size()));
    }
  }

  private void applyPart(Entry entry, List<Entry> behind) {
    if (parts == null) {
      fail(new IllegalStateException("entry " + entry.getIndex() + " needs lesson 4"));
      return;
    }
    part = entry;
    if (!behind.isEmpty()) {
      waiting.addFirst(() -> applyNow(behind));
    }
    parts.accept(entry);
  }

  /** Applies entries that are not parts of a restore, and returns how many it has applied. */
  private int applyUpToPart(List<Entry> entries) {
    if (ended) {
      return 0; // the entries after a failed one must not be applied without it
    }
    int applied = 0;
    try {
      List<byte[]> results =
          onRaftLoop.getAsBoolean() ? resultsWithinSlice(entries) : results(entries);
      applied = results.size();
      Batch batch = new Batch(entries.subList(0, applied), results);
      noteLast(batch.entries());
      done.accept(batch);
      resumeViews(); // the restore is complete, or a new leader has not continued it
    } catch (RuntimeException | Error e) {
      fail(e);
    }
    serveReads();
    return applied;
  }

  /**
   * Registers the function that gets each part of a restore on the apply loop. Call this before
   * anything is applied.
   */
  void onPart(Consumer<Entry> keeper) {
    parts = keeper;
  }

  /**
   * Notes that the current part is stored and that more parts follow. May be called on any thread.
   */
  void partKept() {
    endPart(machine -> {}, true);
  }

  /**
   * Notes that the current part was the last one, and sets the new state. May be called on any
   * thread.
   */
  void restoreParts(MachineRestore state) {
    endPart(state, false);
  }

  private void endPart(MachineRestore state, boolean more) {
    loop.executeBlocking(
        () -> {
          Entry kept = part;
          if (ended || kept == null) {
            state.discard();
            return;
          }
          try {
            cursor.restore(kept.getIndex(), kept.getTerm(), state);
            cursor.requireSameHistory(kept);
            noteLast(List.of(kept));
            done.accept(new Batch(List.of(kept), List.of(NOTHING)));
            partsMissing = more;
            if (!more) {
              resumeViews();
            }
          } catch (IOException | RuntimeException | Error e) {
            fail(e);
          }
          part = null;
          runWaiting();
          serveReads();
        });
  }

  /** Notes that no part of a restore is missing, and tries the waiting views again. */
  private void resumeViews() {
    partsMissing = false;
    List<ViewRequest> requests = List.copyOf(views);
    views.clear();
    requests.forEach(this::viewNow);
  }

  private void noteLast(List<Entry> entries) {
    Entry last = entries.get(entries.size() - 1);
    lastApplied = new LogStart(last.getIndex(), last.getTerm(), last.getTime());
    for (Entry entry : entries) {
      if (entry.getType() == Entry.Type.CONFIGURATION) {
        configuration = entry;
      }
    }
  }

  private void fail(Throwable cause) {
    ended = true;
    failed.accept(cause);
  }

  /**
   * Takes a view of the state machine between two batches, on the apply loop. While a restore is
   * incomplete, or a durable machine is ahead of the applied entries, the view waits. May be called
   * on any thread.
   *
   * @param failed is called on the apply loop if the machine cannot provide a view. The state is
   *     not harmed, so the machine continues to apply entries
   */
  void view(Consumer<MachineView> taken, Consumer<Throwable> failed) {
    ViewRequest request = new ViewRequest(taken, failed);
    inOrder(
        () -> {
          if (partsMissing) {
            views.add(request);
          } else {
            viewNow(request);
          }
        });
  }

  private void viewNow(ViewRequest request) {
    if (ended) {
      return;
    }
    if (cursor.isAheadOf(lastApplied.index())) {
      views.add(request); // the view would contain commands after its index
      return;
    }
    try {
      request
          .taken()
          .accept(new MachineView(lastApplied, configuration, cursor.machine().snapshot()));
    } catch (Throwable e) {
      request.failed().accept(e);
    }
  }

  /**
   * Replaces the state of the state machine. May be called on any thread.
   *
   * @param configuration the last configuration entry up to {@code at}
   * @param then is called on the apply loop if there was no error
   */
  void restore(LogStart at, @Nullable Entry configuration, MachineRestore state, Runnable then) {
    inOrderBlocking(
        () -> {
          if (ended) {
            state.discard();
            return;
          }
          try {
            cursor.restore(at.index(), at.term(), state);
            this.lastApplied = at;
            this.configuration = configuration;
            then.run();
            resumeViews();
          } catch (IOException | RuntimeException | Error e) {
            fail(e);
          }
          serveReads();
        });
  }

  /**
   * Runs {@code query} on the apply loop as soon as everything up to {@code index} is applied. The
   * query never runs if {@link #stop} is called or the machine throws an exception before that. May
   * be called on any thread.
   */
  void read(long index, Runnable query) {
    loop.execute(
        () -> {
          reads.add(new Read(index, ++lastRead, query));
          serveReads();
        });
  }

  private void serveReads() {
    while (!ended
        && !reads.isEmpty()
        && reads.element().index() <= lastApplied.index()
        && !mustPause(queryTime)) {
      Runnable query = reads.remove().query();
      if (onRaftLoop.getAsBoolean()) {
        long start = loop.now();
        query.run();
        queryTime.use(loop.now() - start);
      } else {
        query.run();
      }
    }
    if (ended) {
      reads.clear();
    }
  }

  /** Drops all work that has not begun, even if the apply loop is busy. */
  void stopAtOnce() {
    ended = true;
  }

  /** Stops applying entries and answering reads. May be called on any thread. */
  void stop() {
    loop.execute(
        () -> {
          ended = true;
          serveReads();
        });
  }

  /** Applies entries until the time slice is used up. Returns the results of the applied ones. */
  private List<byte[]> resultsWithinSlice(List<Entry> entries) {
    List<byte[]> results = new ArrayList<>();
    while (results.size() < entries.size() && !commandTime.isUsedUp()) {
      int from = results.size();
      int count = Math.min(entries.size() - from, batchLimit.entries());
      long start = loop.now();
      results.addAll(results(entries.subList(from, from + count)));
      long nanos = loop.now() - start;
      batchLimit.measured(count, nanos);
      commandTime.use(nanos);
    }
    return results;
  }

  private List<byte[]> results(List<Entry> entries) {
    List<StateMachine.Command> commands = new ArrayList<>(entries.size());
    for (Entry entry : entries) {
      cursor.requireSameHistory(entry);
      if (isNewCommand(entry)) {
        commands.add(
            new StateMachine.Command(
                entry.getIndex(),
                entry.getTime(),
                entry.getData().toByteArray(),
                entry.getExtensions().toByteArray()));
      }
    }
    List<byte[]> answers = cursor.apply(commands, entries.get(entries.size() - 1));
    if (answers == null || answers.size() != commands.size()) {
      throw new IllegalStateException(
          "the state machine gave "
              + (answers == null ? "null instead of a list of" : answers.size())
              + " results for "
              + commands.size()
              + " commands");
    }
    Iterator<byte[]> next = answers.iterator();
    List<byte[]> results = new ArrayList<>(entries.size());
    for (Entry entry : entries) {
      results.add(isNewCommand(entry) ? next.next() : NOTHING);
    }
    return results;
  }

  private boolean isNewCommand(Entry entry) {
    return entry.getType() == Entry.Type.COMMAND && cursor.isNew(entry);
  }
}
