package io.raftlessons.replication;

import static io.raftlessons.replication.ReplicationFixture.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.runtime.EventLoop;
import io.raftlessons.wire.Entry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests how long an {@link Applier} holds the raft loop in the direct mode. */
class TimeSliceTest {
  private static final long MICRO = 1_000;
  private static final long SLICE = 7_500 * MICRO;

  /** Runs each task at once. Only a timer gives the messages of the server a turn. */
  private final class SharedLoop implements EventLoop {
    @Override
    public long now() {
      return now;
    }

    @Override
    public void execute(Runnable task) {
      task.run();
    }

    @Override
    public void executeBlocking(Runnable task) {
      onRaftLoop = false;
      task.run();
      onRaftLoop = true;
    }

    @Override
    public Timer schedule(long delayNanos, Runnable task) {
      timers.add(task);
      return () -> timers.remove(task);
    }
  }

  private final class Machine extends TestMachine implements BatchingStateMachine {
    @Override
    public List<byte[]> applyBatch(List<Command> batch) {
      now += nanosPerCall + nanosPerCommand * batch.size();
      calls++;
      batch.forEach(command -> applied.add(command.index()));
      return Collections.nCopies(batch.size(), new byte[0]);
    }

    @Override
    public Snapshot snapshot() {
      return out -> {};
    }
  }

  private final Queue<Runnable> timers = new ArrayDeque<>();
  private final List<Long> applied = new ArrayList<>();
  private final List<Long> reported = new ArrayList<>();
  private final List<Throwable> failures = new ArrayList<>();
  private boolean onRaftLoop = true;
  private long now;
  private long nanosPerCall;
  private long nanosPerCommand = 30 * MICRO;
  private int calls;
  private final Applier applier = applierOf(new Machine());

  private Applier applierOf(StateMachine machine) {
    return new Applier(
        new SharedLoop(),
        () -> onRaftLoop,
        SLICE,
        20 * SLICE,
        new MachineCursor(machine),
        new MachineGuard(() -> now, failures::add),
        batch -> batch.entries().forEach(entry -> reported.add(entry.getIndex())));
  }

  private static List<Long> indexes(long last) {
    return LongStream.rangeClosed(1, last).boxed().toList();
  }

  private static List<Entry> entries(long first, long last) {
    return LongStream.rangeClosed(first, last).mapToObj(index -> entry(index, 1)).toList();
  }

  /** Runs the work and all timers, and returns the longest time between two timers. */
  private long longestHold(Runnable work) {
    long longest = 0;
    for (Runnable next = work; next != null; next = timers.poll()) {
      long start = now;
      next.run();
      longest = Math.max(longest, now - start);
    }
    assertThat(failures).isEmpty();
    return longest;
  }

  @Test
  void largeBatchIsAppliedInOrderInShortSlices() {
    assertThat(longestHold(() -> applier.apply(entries(1, 15_000)))).isLessThan(3 * SLICE);
    assertThat(applied).isEqualTo(indexes(15_000)).isEqualTo(reported);
  }

  @Test
  void manySmallBatchesShareOneSlice() {
    Runnable work = () -> indexes(5_000).forEach(index -> applier.apply(entries(index, index)));
    assertThat(longestHold(work)).isLessThan(2 * SLICE);
    assertThat(applied).isEqualTo(indexes(5_000));
  }

  @Test
  void batchesShrinkWhenCommandsBecomeSlower() {
    nanosPerCommand = 0;
    longestHold(() -> applier.apply(entries(1, 5_000)));
    nanosPerCommand = 100 * MICRO;
    longestHold(() -> applier.apply(entries(5_001, 6_024)));
    assertThat(longestHold(() -> applier.apply(entries(6_025, 9_000)))).isLessThan(3 * SLICE);
  }

  @Test
  void slowCommandsAfterQuickOnesHoldTheLoopForOneSliceIfTheMachineDoesNotBatch() {
    Applier plain =
        applierOf(
            new TestMachine() {
              @Override
              public List<byte[]> apply(List<Command> batch) {
                return new Machine().applyBatch(batch);
              }
            });
    nanosPerCommand = 0;
    longestHold(() -> plain.apply(entries(1, 12_000)));
    nanosPerCommand = 5_000 * MICRO;
    assertThat(longestHold(() -> plain.apply(entries(12_001, 12_200)))).isLessThan(2 * SLICE);
    assertThat(applied).isEqualTo(indexes(12_200));
  }

  @Test
  void machineWithHighCostPerCallStillGetsLargeBatches() {
    nanosPerCall = 2 * SLICE;
    nanosPerCommand = 0;
    longestHold(() -> applier.apply(entries(1, 10_000)));
    assertThat(calls).isLessThan(50);
  }

  @Test
  void machineOnItsOwnThreadGetsTheWholeBatch() {
    onRaftLoop = false;
    applier.apply(entries(1, 15_000));
    assertThat(calls).isEqualTo(1);
    assertThat(timers).isEmpty();
  }

  @Test
  void queriesThatWaitForOneIndexRunInShortSlices() {
    indexes(5_000).forEach(read -> applier.read(1, () -> now += 30 * MICRO, failures::add));
    assertThat(longestHold(() -> applier.apply(entries(1, 1)))).isLessThan(2 * SLICE);
    assertThat(now).isEqualTo(5_001 * 30 * MICRO);
  }

  @Test
  void viewWaitsForTheRestOfAPausedBatch() {
    List<Integer> appliedAtView = new ArrayList<>();
    applier.apply(entries(1, 5_000));
    applier.view(view -> appliedAtView.add(applied.size()), failures::add);
    assertThat(appliedAtView).isEmpty();
    longestHold(() -> {});
    assertThat(appliedAtView).containsExactly(5_000);
  }

  @Test
  void restoreBehindAPausedBatchRunsAfterItAndNotOnTheRaftLoop() {
    List<Object> atRestore = new ArrayList<>();
    applier.apply(entries(1, 5_000));
    applier.restore(
        new LogStart(9_000, 1, 0),
        null,
        machine -> atRestore.addAll(List.of(applied.size(), onRaftLoop)),
        () -> {});
    longestHold(() -> {});
    assertThat(atRestore).containsExactly(5_000, false);
  }
}
