package io.raftlessons.cluster.services.sim;

import static io.raftlessons.cluster.services.sim.ClosureCluster.ABORT;
import static io.raftlessons.cluster.services.sim.ClosureCluster.INACTIVITY;
import static io.raftlessons.cluster.services.sim.ClosureCluster.SLOTS;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.services.sim.HandlerContext.Blocked;
import io.raftlessons.cluster.services.sim.HandlerContext.Cancelled;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Simulates each way of using a closure in each kind of attempt, with and without waiting calls. A
 * call may take only as long as its handler needs, and only a failure may repeat its closure. The
 * inactivity timeout is 4 s, and the abort follows after 16 s more. While calls wait, a handler
 * misses a time limit above the inactivity timeout, so its call needs the abort and a retry.
 */
@Tag("slow")
@Tag("simulation")
class ClosureTableTest {
  /** The time in which the node may ask for a suspension and retry a failed attempt. */
  private static final Duration SLACK = Duration.ofMillis(1_500);

  private static final Duration BREAK = Duration.ofMillis(1_500);

  /** The timer of an earlier step, whose result begins the silence anew. */
  private static final Duration EARLIER_TIMER = Duration.ofSeconds(1);

  /** The attempt in which the closure runs for its full time. */
  enum Row {
    FIRST_ATTEMPT,
    RETRY,
    BROKEN_CONNECTION
  }

  /** How the handler uses its closure. The closure hangs unless it is awaited or polled. */
  enum Use {
    AWAITED,
    OR_TIMEOUT,
    /** The timer of an earlier step fires during the closure. */
    OR_TIMEOUT_AFTER_ANOTHER,
    /** The time limit also covers a second closure, which ends at once. */
    OR_TIMEOUT_FOR_TWO,
    /** One timer limits an earlier step and the closure. */
    DEADLINE,
    /** The operator cancels the calls that have the slots. Further calls wait on. */
    CANCELLED,
    POLLED;

    boolean hasTimeLimit() {
      return this != AWAITED && this != CANCELLED && this != POLLED;
    }
  }

  private final Map<String, Integer> runs = new TreeMap<>();

  /** The calls whose handlers have ended. */
  private final List<String> ended = new ArrayList<>();

  static Stream<Arguments> cells() {
    List<Arguments> cells = new ArrayList<>();
    for (Row row : Row.values()) {
      for (Use use : Use.values()) {
        for (int seconds : new int[] {3, 9}) { // Below and above the inactivity timeout.
          cells.add(Arguments.of(row, use, seconds, false));
          cells.add(Arguments.of(row, use, seconds, true));
        }
      }
    }
    return cells.stream();
  }

  @ParameterizedTest(name = "{0}, {1} for {2} s, calls wait: {3}")
  @MethodSource("cells")
  void callsEndWhenTheirHandlersCan(Row row, Use use, int seconds, boolean callsWait) {
    Duration time = Duration.ofSeconds(seconds);
    Cell cell = new Cell(row, use, time);
    ClosureCluster cluster = cell.cluster;
    List<String> calls =
        Stream.generate(cluster::call).limit(callsWait ? 2 * SLOTS : SLOTS).toList();
    cluster.pass(BREAK);
    if (row == Row.BROKEN_CONNECTION) {
      cluster.breakConnections();
    }
    cluster.pass(time.minus(BREAK));

    if (use == Use.CANCELLED) {
      for (String call : cell.holders()) {
        cluster.cancel(call);
        cluster.pass(Duration.ofMillis(100));
        assertThat(ended).contains(call);
      }
    } else {
      // The calls that wait need the same time again. A closure begins anew after the break.
      Duration rest = SLACK.plus(callsWait ? time : Duration.ZERO);
      if (callsWait && use.hasTimeLimit() && time.compareTo(INACTIVITY) > 0) {
        // The retries of the first calls wait while the other calls run, so both are aborted.
        Duration untilAbort = EARLIER_TIMER.plus(INACTIVITY).plus(ABORT);
        rest = SLACK.plus(untilAbort.multipliedBy(2)).minus(time);
      }
      cluster.pass(row == Row.BROKEN_CONNECTION ? rest.plus(BREAK) : rest);
      assertThat(ended).containsExactlyInAnyOrderElementsOf(calls);
    }
    int failures = row == Row.FIRST_ATTEMPT ? 0 : 1;
    assertThat(runs.values()).isNotEmpty().allMatch(count -> count <= 1 + failures);
  }

  /** The service of one cell. */
  private final class Cell implements ClosureCluster.Code {
    final ClosureCluster cluster = new ClosureCluster(this);
    private final Row row;
    private final Use use;
    private final Duration time;

    /** The calls in the order in which their closures have begun, with repetitions. */
    private final List<String> begun = new ArrayList<>();

    /** The completion id of the closure that the table is about. */
    private int closure;

    Cell(Row row, Use use, Duration time) {
      this.row = row;
      this.use = use;
      this.time = time;
    }

    /** Returns the calls that have the slots, if all closures hang. */
    List<String> holders() {
      return List.copyOf(begun.subList(begun.size() - SLOTS, begun.size()));
    }

    @Override
    public String handle(String call, HandlerContext context) {
      String output = "done";
      try {
        takeSteps(call, context);
      } catch (Cancelled e) {
        output = "cancelled";
      }
      ended.add(call);
      return output;
    }

    private void takeSteps(String call, HandlerContext context) throws Cancelled {
      long limit = cluster.clockMillis() + time.toMillis();
      switch (use) {
        case AWAITED, CANCELLED -> await(call, context, announce(context));
        case OR_TIMEOUT -> await(call, context, announce(context), context.sleep(limit));
        case OR_TIMEOUT_AFTER_ANOTHER -> {
          long earlier = cluster.clockMillis() + EARLIER_TIMER.toMillis();
          context.await(context.run("other", 0), context.sleep(earlier));
          await(call, context, announce(context), context.sleep(limit));
        }
        case OR_TIMEOUT_FOR_TWO -> {
          int step = announce(context);
          context.run("other", 0);
          await(call, context, step, context.sleep(limit));
        }
        case DEADLINE -> {
          int deadline = context.sleep(limit);
          context.await(context.run("other", 0), deadline);
          await(call, context, announce(context), deadline);
        }
        case POLLED -> {
          int step = announce(context);
          int first;
          do {
            first = await(call, context, step, context.sleep(cluster.clockMillis() + 1_000));
          } while (first != step);
        }
      }
    }

    private int announce(HandlerContext context) {
      closure = context.announce("step");
      return closure;
    }

    /** Returns the first of the completions. Like an SDK, starts the closure only for a wait. */
    private int await(String call, HandlerContext context, Integer... completions)
        throws Cancelled {
      try {
        return context.await(completions).getCompletionId();
      } catch (Blocked waits) {
        context.start(closure, fails(call) ? Integer.MAX_VALUE : 0);
        throw waits;
      }
    }

    private boolean fails(String call) {
      return row == Row.RETRY && !runs.containsKey(call);
    }

    @Override
    public Duration closureBegins(String call, int completion) {
      if (completion != closure) {
        return Duration.ZERO;
      }
      boolean fails = fails(call);
      runs.merge(call, 1, Integer::sum);
      begun.add(call);
      if (fails) {
        return Duration.ofMillis(10);
      }
      return use == Use.AWAITED || use == Use.POLLED ? time : Duration.ofDays(1);
    }
  }
}
