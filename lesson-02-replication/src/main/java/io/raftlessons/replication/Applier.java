package io.raftlessons.replication;

import io.raftlessons.replication.MachineGuard.Kind;
import io.raftlessons.runtime.EventLoop;
import io.raftlessons.wire.Entry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the state machine on the apply loop. That loop has its own thread, so a slow state machine
 * cannot keep the server from processing the leader's messages. Batches that have waited for a busy
 * machine are merged, up to the {@link MergeLimit}.
 */
final class Applier {
  /**
   * Applied entries with one result for each. The result is empty if the entry is not a command.
   */
  record Batch(List<Entry> entries, List<byte[]> results) {}

  /** A query that runs when everything up to {@code index} is applied. */
  private record Read(long index, long sequence, Runnable query, Consumer<Throwable> failed) {}

  /** The task that applies committed entries, together with those of the tasks directly behind. */
  private final class Committed implements Runnable {
    final List<Entry> entries;

    Committed(List<Entry> entries) {
      this.entries = entries;
    }

    @Override
    public void run() {
      applyNow(nextBatch(entries));
    }
  }

  /**
   * A request for a view of the state machine. One of the two functions is called, unless the
   * server stops before that.
   */
  private record ViewRequest(Consumer<MachineView> taken, Consumer<Throwable> failed) {}

  private static final byte[] NOTHING = new byte[0];

  private final EventLoop loop;
  private final MachineCursor cursor;
  private final Consumer<Batch> done;
  private final MachineGuard guard;
  private final MergeLimit mergeLimit;

  /**
   * Waiting reads, ordered by index, so that a read of an old index never waits for one of a newer
   * index.
   */
  private final PriorityQueue<Read> reads =
      new PriorityQueue<>(Comparator.comparingLong(Read::index).thenComparingLong(Read::sequence));

  private long lastRead;
  private LogStart lastApplied = LogStart.BEGINNING;
  private @Nullable Entry configuration;

  /**
   * Stores the parts of a snapshot that a user restores (lesson 4). Without lesson 4 it is null.
   */
  private @Nullable Consumer<Entry> parts;

  /**
   * The part that is being stored, or null. While it is being stored, everything else waits in
   * {@link #waiting}.
   */
  private @Nullable Entry part;

  /** The tasks that wait to be merged, or for a part to be stored. */
  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();

  /** Whether the apply loop has a task that will run the newest entries in {@link #waiting}. */
  private boolean isRunPosted;

  /**
   * Whether some parts of a restore are still missing. A view must wait for them, because it would
   * not contain the restored state.
   */
  private boolean partsMissing;

  private final List<ViewRequest> views = new ArrayList<>();

  /**
   * @param callNanos how long a call of the machine should take at most
   * @param done is called on the apply loop after each batch
   */
  Applier(
      EventLoop loop,
      long callNanos,
      MachineCursor cursor,
      MachineGuard guard,
      Consumer<Batch> done) {
    this.loop = loop;
    this.cursor = cursor;
    this.done = done;
    this.guard = guard;
    mergeLimit = new MergeLimit(callNanos);
  }

  /** Applies the next entries. May be called on any thread. */
  void apply(List<Entry> entries) {
    loop.execute(
        () -> {
          waiting.add(new Committed(entries));
          runWaitingSoon();
        });
  }

  /** Runs the waiting tasks after the loop has added the entries that are still in its queue. */
  private void runWaitingSoon() {
    if (!isRunPosted) {
      isRunPosted = true;
      loop.execute(
          () -> {
            isRunPosted = false;
            runWaiting();
            serveReads();
          });
    }
  }

  private void inOrder(Runnable task) {
    loop.execute(
        () -> {
          waiting.add(task);
          runWaiting();
        });
  }

  private void runWaiting() {
    while (part == null && !waiting.isEmpty()) {
      waiting.remove().run();
    }
  }

  /**
   * Returns the entries for the next call of the machine, and leaves the rest waiting. Entries
   * never overtake a waiting view or restore, which belongs to its place in the log.
   */
  private List<Entry> nextBatch(List<Entry> oldest) {
    int limit = mergeLimit.entries(oldest.size());
    List<Entry> batch = new ArrayList<>(takeUpTo(limit, oldest));
    while (batch.size() < limit && waiting.peek() instanceof Committed next) {
      waiting.remove();
      batch.addAll(takeUpTo(limit - batch.size(), next.entries));
    }
    return batch;
  }

  /**
   * Returns the first entries of a list, and puts the others in front of the waiting tasks. Only
   * commands count toward the limit, because a smaller call saves no time on other entries.
   */
  private List<Entry> takeUpTo(int limit, List<Entry> entries) {
    if (entries.size() <= limit) {
      return entries;
    }
    int end = 0;
    for (int commands = 0; commands < limit && end < entries.size(); end++) {
      commands += isNewCommand(entries.get(end)) ? 1 : 0;
    }
    if (end < entries.size()) {
      waiting.addFirst(new Committed(entries.subList(end, entries.size())));
    }
    return entries.subList(0, end);
  }

  private void applyNow(List<Entry> entries) {
    int first = 0;
    while (first < entries.size() && entries.get(first).getType() != Entry.Type.RESTORE) {
      first++;
    }
    if (first > 0) {
      applyUpToPart(entries.subList(0, first));
    }
    if (first < entries.size() && !guard.hasEnded()) {
      applyPart(entries.get(first), entries.subList(first + 1, entries.size()));
    }
  }

  private void applyPart(Entry entry, List<Entry> behind) {
    if (parts == null) {
      guard.fail(new IllegalStateException("entry " + entry.getIndex() + " needs lesson 4"));
      return;
    }
    part = entry;
    if (!behind.isEmpty()) {
      waiting.addFirst(new Committed(behind));
    }
    parts.accept(entry);
  }

  /** Applies entries that are not parts of a restore. */
  private void applyUpToPart(List<Entry> entries) {
    List<byte[]> results = resultsOfOneCall(entries);
    if (!results.isEmpty()) {
      noteLast(entries);
      done.accept(new Batch(entries, results));
      resumeViews(); // the restore is complete, or a new leader has not continued it
    }
    serveReads();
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
    loop.execute(
        () -> {
          Entry kept = part;
          if (kept == null) {
            state.discard();
            return;
          }
          MachineGuard.Call restore =
              () -> {
                cursor.restore(kept.getIndex(), kept.getTerm(), state);
                cursor.requireSameHistory(kept);
              };
          if (restoreNow(restore, state)) {
            noteLast(List.of(kept));
            done.accept(new Batch(List.of(kept), List.of(NOTHING)));
            partsMissing = more;
            if (!more) {
              resumeViews();
            }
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
    if (cursor.isAheadOf(lastApplied.index())) {
      views.add(request); // the view would contain commands after its index
      return;
    }
    guard.inspect(Kind.SNAPSHOT, () -> request.taken().accept(takeView()), request.failed());
  }

  private MachineView takeView() {
    return new MachineView(lastApplied, configuration, cursor.machine().snapshot());
  }

  /**
   * Replaces the state of the state machine. May be called on any thread.
   *
   * @param configuration the last configuration entry up to {@code at}
   * @param then is called on the apply loop if there was no error
   */
  void restore(LogStart at, @Nullable Entry configuration, MachineRestore state, Runnable then) {
    inOrder(
        () -> {
          if (restoreNow(() -> cursor.restore(at.index(), at.term(), state), state)) {
            this.lastApplied = at;
            this.configuration = configuration;
            then.run();
            resumeViews();
          }
          serveReads();
        });
  }

  /** Sets the state, or else frees it. Returns whether the machine goes on with that state. */
  private boolean restoreNow(MachineGuard.Call restore, MachineRestore state) {
    if (!guard.change(Kind.RESTORE, restore)) {
      state.discard();
    }
    return !guard.hasEnded();
  }

  /**
   * Runs {@code query} on the apply loop as soon as everything up to {@code index} is applied. The
   * query never runs if {@link #stop} is called or the machine throws an exception before that. May
   * be called on any thread.
   *
   * @param failed gets the exception of the query. A query changes nothing, so the machine goes on
   */
  void read(long index, Runnable query, Consumer<Throwable> failed) {
    loop.execute(
        () -> {
          reads.add(new Read(index, ++lastRead, query, failed));
          if (!isRunPosted) { // Otherwise the query would overtake the entries that came before it.
            serveReads();
          }
        });
  }

  private void serveReads() {
    while (!guard.hasEnded()
        && !reads.isEmpty()
        && reads.element().index() <= lastApplied.index()) {
      Read read = reads.remove();
      guard.inspect(Kind.QUERY, read.query()::run, read.failed());
    }
    if (guard.hasEnded()) {
      reads.clear();
    }
  }

  /** Stops applying entries and answering reads. May be called on any thread. */
  void stop() {
    guard.end();
    loop.execute(this::serveReads);
  }

  /** Applies all entries in one call, and adapts the {@link MergeLimit} to its time. */
  private List<byte[]> resultsOfOneCall(List<Entry> entries) {
    int commands = 0;
    for (Entry entry : entries) {
      commands += isNewCommand(entry) ? 1 : 0;
    }
    List<byte[]> results = new ArrayList<>(entries.size());
    long start = loop.now();
    addResults(entries, results);
    if (commands > 0) {
      mergeLimit.measured(commands, loop.now() - start);
    }
    return results;
  }

  /** Adds one result for each entry to the list, or none if the machine has failed or ended. */
  private void addResults(List<Entry> entries, List<byte[]> results) {
    guard.change(Kind.APPLY, () -> results.addAll(callMachine(entries)));
  }

  private List<byte[]> callMachine(List<Entry> entries) {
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
    int count = commands.size(); // The machine may change the list.
    List<byte[]> answers = cursor.apply(commands, entries.get(entries.size() - 1));
    if (answers == null || answers.size() != count) {
      throw new IllegalStateException(
          "the state machine gave "
              + (answers == null ? "null instead of a list of" : answers.size())
              + " results for "
              + count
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
