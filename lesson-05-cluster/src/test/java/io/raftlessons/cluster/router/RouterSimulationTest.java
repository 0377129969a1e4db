package io.raftlessons.cluster.router;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.config.Reads;
import io.raftlessons.cluster.group.CallException;
import io.raftlessons.cluster.group.CallException.Outcome;
import io.raftlessons.cluster.router.FaultyGroup.Faults;
import io.raftlessons.replication.keyvalue.KeyValueCommands;
import io.raftlessons.replication.keyvalue.KeyValueMachine.Limits;
import io.raftlessons.replication.keyvalue.wire.Reply;
import io.raftlessons.sim.ReachCounters;
import io.raftlessons.sim.SeededRuns;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Increments and reads a counter through a group with random faults. */
@Tag("simulation")
class RouterSimulationTest {
  private static final long DEADLINE = Duration.ofSeconds(10).toNanos();
  private static final long MILLI = Duration.ofMillis(1).toNanos();

  /** A call, with the time at which it ended. */
  private static final class Sent {
    final boolean keyed;
    final CompletableFuture<Reply> answer;
    long endedAt = -1;

    Sent(boolean keyed, CompletableFuture<Reply> answer, VirtualLoop loop) {
      this.keyed = keyed;
      this.answer = answer;
      answer.whenComplete((reply, failure) -> endedAt = loop.now());
    }
  }

  /** A query, with the lowest value of the counter that it may return. */
  private record Read(long atLeast, CompletableFuture<Reply> answer) {}

  /**
   * The outcome of a run.
   *
   * @param ordinary the number of additions that were sent outside of outages and storms
   */
  private record Result(
      long counter,
      long ordinary,
      long acknowledged,
      long unknown,
      long notDone,
      long reads,
      FaultyGroup group) {}

  @Test
  @Tag(SeededRuns.TAG)
  void acknowledgedAddsTakeEffectOnceAndOthersAtMostOnce(TestInfo test) {
    simulate(test, false)
        .ifPresent(
            reach ->
                assertThat(List.of("unknown", "not done", "refused", "lost", "doubled", "read"))
                    .as("every kind of fault occurred, and reads were answered")
                    .allMatch(counter -> reach.of(counter) > 0));
  }

  @Test
  @Tag("slow")
  @Tag(SeededRuns.TAG)
  void acknowledgedAddsTakeEffectOnceDespiteEvictedSessions(TestInfo test) {
    simulate(test, true).ifPresent(reach -> assertThat(reach.of("unknown")).isPositive());
  }

  /** Returns the counters of all runs; empty if there were fewer runs than usual. */
  private static Optional<ReachCounters> simulate(TestInfo test, boolean evictions) {
    ReachCounters reach = new ReachCounters();
    SeededRuns.Simulation simulation =
        seed -> {
          Result result = run(seed, Limits.defaults(), evictions);
          check(seed, result);
          reach.add("unknown", result.unknown());
          reach.add("not done", result.notDone());
          reach.add("refused", result.group().refused);
          reach.add("lost", result.group().lostAnswers);
          reach.add("doubled", result.group().doubled);
          reach.add("read", result.reads());
        };
    return SeededRuns.play(test, 0, 40, simulation) ? Optional.of(reach) : Optional.empty();
  }

  @Test
  void sameSeedGivesTheSameRun() {
    Result first = run(7, Limits.defaults(), true);
    Result second = run(7, Limits.defaults(), true);
    assertThat(second.counter()).isEqualTo(first.counter());
    assertThat(second.group().attempts).isEqualTo(first.group().attempts);
    assertThat(second.group().loop.now()).isEqualTo(first.group().loop.now());
  }

  private static void check(long seed, Result result) {
    assertThat(result.counter())
        .as("seed %s: %s", seed, result)
        .isBetween(result.acknowledged(), result.acknowledged() + result.unknown());
    assertThat(result.acknowledged())
        .as("seed %s: enough calls succeed", seed)
        .isGreaterThanOrEqualTo(result.ordinary() / 2);
  }

  private static Result run(long seed, Limits limits, boolean evictions) {
    VirtualLoop loop = new VirtualLoop();
    FaultyGroup group = new FaultyGroup(loop, seed, limits);
    Router router = new Router(loop, group);
    Random random = new Random(~seed);
    List<Sent> calls = new ArrayList<>();
    List<Read> reads = new ArrayList<>();
    long ordinary = 0;
    for (int i = 0; i < 300; i++) {
      if (i % 50 == 0) {
        // The last phase is always ordinary, so that every seed requires successful calls.
        boolean last = i == 250;
        boolean outage = random.nextInt(6) == 0 && !last;
        boolean storm = random.nextInt(6) == 0 && !last;
        group.faults =
            outage
                ? new Faults(100, 0, 0, 0, 0, 0)
                : storm ? new Faults(0, 0, 0, 100, 0, 0) : Faults.MANY;
        ordinary += outage || storm ? 0 : 50;
      }
      boolean keyed = random.nextInt(4) == 0;
      Optional<String> key = keyed ? Optional.of("key-" + i) : Optional.empty();
      long sentAt = loop.now();
      CompletableFuture<Reply> answer =
          router.call(KeyValueCommands.add("k", 1), key, Reads.LEADER, DEADLINE);
      Sent sent = new Sent(keyed, answer, loop);
      calls.add(sent);
      loop.schedule(
          DEADLINE + MILLI,
          () ->
              assertThat(sent.endedAt)
                  .as("seed %s: the call ends by its deadline", seed)
                  .isBetween(sentAt, sentAt + DEADLINE));
      if (evictions && random.nextInt(30) == 0) {
        for (int session = 0; session < limits.maxSessions(); session++) {
          group.apply(KeyValueCommands.openSession());
        }
      }
      loop.advance(random.nextInt(400) * MILLI);
      long atLeast = largest(calls, reads);
      reads.add(
          new Read(
              atLeast,
              router.call(KeyValueCommands.get("k"), Optional.empty(), Reads.LEADER, DEADLINE)));
    }
    loop.advance(3 * DEADLINE);
    assertThat(loop.pending()).as("seed %s: no timer is left", seed).isZero();
    long answeredReads = 0;
    for (Read read : reads) {
      long seen = number(read.answer());
      if (seen >= 0) {
        answeredReads++;
        assertThat(seen)
            .as("seed %s: the read is not stale", seed)
            .isGreaterThanOrEqualTo(read.atLeast());
      }
    }
    long acknowledged = 0;
    long unknown = 0;
    long notDone = 0;
    for (Sent call : calls) {
      assertThat(call.answer).isDone();
      try {
        assertThat(call.answer.join().getStatus()).isEqualTo(Reply.Status.OK);
        acknowledged++;
      } catch (CompletionException e) {
        if (!(e.getCause() instanceof CallException failure)) {
          throw new AssertionError("an unexpected failure", e);
        }
        if (call.keyed) {
          assertThat(failure)
              .as("a call with an idempotency key must survive the end of its session")
              .hasMessageStartingWith("no answer before the deadline");
        }
        if (failure.outcome() == Outcome.NOT_DONE) {
          notDone++;
        } else {
          unknown++;
        }
      }
    }
    group.faults = Faults.NONE;
    CompletableFuture<Reply> counter =
        router.call(KeyValueCommands.get("k"), Optional.empty(), Reads.LEADER, DEADLINE);
    loop.advance(DEADLINE);
    return new Result(
        Long.parseLong(counter.join().getText()),
        ordinary,
        acknowledged,
        unknown,
        notDone,
        answeredReads,
        group);
  }

  /** Returns the largest value of the counter in all answers so far. */
  private static long largest(List<Sent> calls, List<Read> reads) {
    long largest = 0;
    for (Sent call : calls) {
      largest = Math.max(largest, number(call.answer));
    }
    for (Read read : reads) {
      largest = Math.max(largest, number(read.answer()));
    }
    return largest;
  }

  /** Returns the value of the counter in the answer; -1 if there is no answer. */
  private static long number(CompletableFuture<Reply> answer) {
    if (!answer.isDone() || answer.isCompletedExceptionally()) {
      return -1;
    }
    Reply reply = answer.join();
    return reply.getStatus() == Reply.Status.NOT_FOUND ? 0 : Long.parseLong(reply.getText());
  }
}
