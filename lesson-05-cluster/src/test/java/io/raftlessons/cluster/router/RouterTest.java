package io.raftlessons.cluster.router;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftlessons.cluster.config.Reads;
import io.raftlessons.cluster.group.CallException;
import io.raftlessons.cluster.group.CallException.Outcome;
import io.raftlessons.cluster.group.Group;
import io.raftlessons.replication.keyvalue.KeyValueCommands;
import io.raftlessons.replication.keyvalue.KeyValueMachine.Limits;
import io.raftlessons.replication.keyvalue.wire.KeyValueCommand;
import io.raftlessons.replication.keyvalue.wire.Reply;
import io.raftlessons.replication.keyvalue.wire.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class RouterTest {
  private static final long SECOND = Duration.ofSeconds(1).toNanos();
  private static final long MILLI = Duration.ofMillis(1).toNanos();
  private static final long DEADLINE = 10 * SECOND;

  private final VirtualLoop loop = new VirtualLoop();
  private final FaultyGroup group = new FaultyGroup(loop, 1, Limits.defaults());
  private final List<KeyValueCommand> seen = new ArrayList<>();
  private final List<byte[]> queries = new ArrayList<>();

  @Test
  void callsOfARouterShareOneSession() {
    Router router = router(group);
    CompletableFuture<Reply> first = add(router, 2);
    CompletableFuture<Reply> second = add(router, 3);
    loop.advance(SECOND);
    assertThat(first.join().getNumber()).isEqualTo(2);
    assertThat(second.join().getNumber()).isEqualTo(5);
    assertThat(seen).filteredOn(KeyValueCommand::hasOpenSession).hasSize(1);
    assertThat(requests()).extracting(Request::getSeq).containsExactly(1L, 2L);
  }

  @Test
  void readOnlyCallIsSentAsAQueryWithoutASession() throws Exception {
    Router router = router(group);
    CompletableFuture<Reply> get = call(router, KeyValueCommands.get("k"), Optional.empty());
    CompletableFuture<Reply> greet = call(router, KeyValueCommands.greet("x"), Optional.empty());
    loop.advance(SECOND);
    assertThat(get.join().getStatus()).isEqualTo(Reply.Status.NOT_FOUND);
    assertThat(greet.join().getText()).isEqualTo("\"Hello x!\"");
    assertThat(seen).isEmpty();
    assertThat(queries).hasSize(2);
    assertThat(Request.parseFrom(queries.get(0))).isEqualTo(KeyValueCommands.get("k"));
  }

  /** With an idempotency key, every node must return the answer of the first call. */
  @Test
  void readOnlyCallWithAnIdempotencyKeyIsAppended() {
    Router router = router(group);
    CompletableFuture<Reply> first = call(router, KeyValueCommands.get("k"), Optional.of("key"));
    loop.advance(SECOND);
    add(router, 1);
    loop.advance(SECOND);
    CompletableFuture<Reply> again = call(router, KeyValueCommands.get("k"), Optional.of("key"));
    loop.advance(SECOND);
    assertThat(first.join().getStatus()).isEqualTo(Reply.Status.NOT_FOUND);
    assertThat(again.join().getStatus()).isEqualTo(Reply.Status.NOT_FOUND);
    assertThat(queries).isEmpty();
  }

  @Test
  void queryIsRetriedUntilItIsAnswered() {
    Script script = new Script(Fate.NOT_DONE, Fate.PERHAPS_DONE, Fate.BUSY, Fate.PERHAPS_DONE);
    Router router = router(script);
    CompletableFuture<Reply> call = call(router, KeyValueCommands.get("k"), Optional.empty());
    loop.advance(5 * SECOND);
    assertThat(call).isCompleted();
    assertThat(queries).hasSize(5);
    assertThat(loop.pending()).as("no timer is left").isZero();
  }

  @Test
  void queryThatTimesOutIsKnownToHaveChangedNothing() {
    Router router = router(new Script(Fate.PERHAPS_DONE).again());
    CompletableFuture<Reply> call = call(router, KeyValueCommands.get("k"), Optional.empty());
    loop.advance(DEADLINE);
    assertThat(failure(call)).hasMessageContaining("no answer");
    assertThat(failure(call).outcome()).isEqualTo(Outcome.NOT_DONE);
  }

  @Test
  void queriesCountTowardsTheLimitOfConcurrentCalls() {
    Router router =
        new Router(loop, List.of(new Script(Fate.NO_ANSWER).again()), operation -> 0, 1);
    CompletableFuture<Reply> first = call(router, KeyValueCommands.get("k"), Optional.empty());
    CompletableFuture<Reply> second = call(router, KeyValueCommands.get("k"), Optional.empty());
    loop.advance(SECOND);
    assertThat(failure(second).outcome()).isEqualTo(Outcome.BUSY);
    router.close();
    loop.advance(0);
    assertThat(failure(first)).hasMessageContaining("closed");
    assertThat(failure(first).outcome()).isEqualTo(Outcome.NOT_DONE);
  }

  @Test
  void attemptWithoutAnAnswerIsNotRepeated() {
    add(router(new Script(Fate.NO_ANSWER)), 1);
    loop.advance(DEADLINE);
    assertThat(requests()).hasSize(1);
  }

  @Test
  void refusalForOverloadIsFinalAndSaysWhetherAnEarlierAttemptMayCount() {
    CompletableFuture<Reply> refused = add(router(new Script(Fate.OVERLOADED)), 1);
    CompletableFuture<Reply> lost = add(router(new Script(Fate.PERHAPS_DONE, Fate.OVERLOADED)), 1);
    loop.advance(SECOND);
    assertThat(failure(refused).outcome()).isEqualTo(Outcome.BUSY);
    assertThat(failure(lost).outcome()).isEqualTo(Outcome.PERHAPS_DONE);
  }

  private static CompletableFuture<byte[]> full() {
    return CompletableFuture.completedFuture(
        Reply.newBuilder().setStatus(Reply.Status.FULL).setText("full").build().toByteArray());
  }

  @Test
  void writeThatAFullClusterRefusesIsAnsweredAtOnce() {
    Router router =
        router(
            (command, timeout) ->
                command(command).hasOpenSession() ? group.append(command, timeout) : full());
    CompletableFuture<Reply> call = add(router, 1);
    loop.advance(SECOND);
    assertThat(call).isCompletedWithValueMatching(reply -> reply.getStatus() == Reply.Status.FULL);
    assertThat(loop.pending()).isZero();
  }

  /** The first attempt may have been appended before the cluster was full. */
  @Test
  void writeThatIsRefusedOnlyInALaterAttemptHasAnUnknownOutcome() {
    Script first = new Script(Fate.PERHAPS_DONE);
    Router router =
        router(
            (command, timeout) ->
                command(command).hasOpenSession() || first.next == 0
                    ? first.append(command, timeout)
                    : full());
    CompletableFuture<Reply> call = add(router, 1);
    loop.advance(DEADLINE / 2);
    assertThat(failure(call).outcome()).isEqualTo(Outcome.PERHAPS_DONE);
    assertThat(failure(call)).hasMessage("full; whether it was done is unknown");
  }

  /** The state machine drops a session after one hour in which it has seen none of its requests. */
  @Test
  void refusedWritesDoNotKeepASessionAlive() {
    AtomicBoolean full = new AtomicBoolean();
    Router router =
        router(
            (command, timeout) ->
                full.get() && !command(command).hasOpenSession()
                    ? full()
                    : group.append(command, timeout));
    add(router, 1);
    loop.advance(SECOND);
    full.set(true);
    for (long idle = 0; idle < Router.IDLE_NANOS; idle += 60 * SECOND) {
      add(router, 1);
      loop.advance(60 * SECOND);
    }
    full.set(false);
    add(router, 1);
    loop.advance(SECOND);
    assertThat(seen).filteredOn(KeyValueCommand::hasOpenSession).hasSize(2);
  }

  @Test
  void routerSendsNothingBeforeTheFirstCall() {
    router(group);
    loop.advance(DEADLINE);
    assertThat(group.attempts).isZero();
    assertThat(loop.pending()).isZero();
  }

  @Test
  void requestsAcknowledgeEarlierAnswers() {
    Router router = router(group);
    for (int i = 0; i < 3; i++) {
      CompletableFuture<Reply> call = add(router, 1);
      loop.advance(SECOND);
      assertThat(call).isCompleted();
    }
    assertThat(requests()).extracting(Request::getFirstUnacknowledged).containsExactly(1L, 2L, 3L);
  }

  @Test
  void retriesSendTheSameBytesUntilThereIsAnAnswer() {
    Script script = new Script(Fate.NOT_DONE, Fate.PERHAPS_DONE, Fate.BUSY, Fate.PERHAPS_DONE);
    Router router = router(script);
    CompletableFuture<Reply> call = add(router, 7);
    loop.advance(5 * SECOND);
    assertThat(call.join().getNumber()).isEqualTo(7);
    assertThat(requests()).hasSize(5);
    assertThat(requests().stream().distinct()).hasSize(1);
  }

  @Test
  void unansweredCallFailsAtItsDeadline() {
    Router router = router((command, timeout) -> new CompletableFuture<>());
    CompletableFuture<Reply> call = add(router, 1);
    loop.advance(DEADLINE - 1);
    assertThat(call).isNotDone();
    loop.advance(1);
    CallException failure = failure(call);
    assertThat(failure).hasMessageContaining("no answer");
    assertThat(failure.outcome()).as("there was no session yet").isEqualTo(Outcome.NOT_DONE);
    loop.advance(DEADLINE);
    assertThat(loop.pending()).as("no timer is left").isZero();
  }

  @Test
  void timeoutReportsWhetherTheCallMayHaveChangedSomething() {
    Router silent = router(new Script(Fate.NO_ANSWER).again());
    CompletableFuture<Reply> lost = add(silent, 1);
    CompletableFuture<Reply> read = call(silent, KeyValueCommands.get("k"), Optional.empty());
    Router refusing = router(new Script(Fate.NOT_DONE, Fate.BUSY).again());
    CompletableFuture<Reply> refused = add(refusing, 1);
    loop.advance(DEADLINE);
    assertThat(failure(lost).outcome()).isEqualTo(Outcome.PERHAPS_DONE);
    assertThat(failure(lost)).hasMessageContaining("unknown");
    assertThat(failure(read).outcome()).isEqualTo(Outcome.NOT_DONE);
    assertThat(failure(refused).outcome()).isEqualTo(Outcome.NOT_DONE);
    assertThat(failure(refused)).hasMessageContaining("not done");
  }

  @Test
  void pausesBetweenAttemptsGrowUpToALimit() {
    List<Long> times = new ArrayList<>();
    Script refusing = new Script(Fate.PERHAPS_DONE).again();
    Router router =
        router(
            (command, timeout) -> {
              times.add(loop.now());
              return refusing.append(command, timeout);
            });
    add(router, 1);
    loop.advance(DEADLINE);
    List<Long> pauses = new ArrayList<>();
    for (int i = 2; i < times.size(); i++) {
      pauses.add((times.get(i) - times.get(i - 1)) / MILLI);
    }
    assertThat(pauses).startsWith(10L, 20L, 40L, 80L, 100L, 100L).hasSizeBetween(90, 110);
  }

  @Test
  void callsOverTheLimitAreRefused() {
    Router router =
        new Router(loop, List.of(new Script(Fate.NO_ANSWER).again()), operation -> 0, 3);
    List<CompletableFuture<Reply>> calls = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      calls.add(add(router, 1));
    }
    loop.advance(SECOND);
    assertThat(calls.subList(0, 3)).noneMatch(CompletableFuture::isDone);
    CallException failure = failure(calls.get(3));
    assertThat(failure.outcome()).isEqualTo(Outcome.BUSY);
    loop.advance(DEADLINE);
    CompletableFuture<Reply> later = add(router, 1);
    loop.advance(SECOND);
    assertThat(later).as("there is room again").isNotDone();
  }

  @Test
  void stalledPartitionWithAllCallsLeavesRoomForAnotherOne() {
    assertRoomBesideStalledPartition(Router.MAX_CALLS + 1, 1);
  }

  @Test
  void stalledPartitionWithAllBytesLeavesRoomForAnotherOne() {
    assertRoomBesideStalledPartition(34, 1_000_000);
  }

  private void assertRoomBesideStalledPartition(int calls, int bytes) {
    String value = '"' + "x".repeat(bytes) + '"';
    Request stalled = KeyValueCommands.put("a", value);
    Router router =
        new Router(
            loop,
            List.of(new Script(Fate.NO_ANSWER).again(), group),
            operation -> operation.equals(stalled) ? 0 : 1,
            Router.MAX_CALLS);
    for (int i = 1; i < calls; i++) {
      call(router, stalled, Optional.empty());
    }
    CompletableFuture<Reply> healthy =
        call(router, KeyValueCommands.put("b", value), Optional.empty());
    CompletableFuture<Reply> tooMany = call(router, stalled, Optional.empty());
    loop.advance(SECOND);
    assertThat(healthy).isCompleted();
    assertThat(failure(tooMany).outcome()).isEqualTo(Outcome.BUSY);
  }

  @Test
  void callsAreRefusedOnceTheirMemoryLimitHasShrunk() {
    long[] limit = {1 << 20};
    Router router =
        new Router(
            loop, List.of(new Script(Fate.NO_ANSWER).again()), operation -> 0, 9, () -> limit[0]);
    add(router, 1);
    CompletableFuture<Reply> before = add(router, 1);
    loop.advance(SECOND);
    limit[0] = 1;
    CompletableFuture<Reply> after = add(router, 1);
    loop.advance(SECOND);
    assertThat(before).isNotDone();
    assertThat(failure(after).outcome()).isEqualTo(Outcome.BUSY);
  }

  @Test
  void callsOverTheMemoryLimitAreRefused() {
    Router router = router(new Script(Fate.NO_ANSWER).again());
    String large = "\"" + "x".repeat(20 << 20) + "\"";
    CompletableFuture<Reply> alone =
        call(router, KeyValueCommands.put("k", large), Optional.empty());
    CompletableFuture<Reply> second =
        call(router, KeyValueCommands.put("k", large), Optional.empty());
    CompletableFuture<Reply> small = add(router, 1);
    loop.advance(SECOND);
    assertThat(failure(second).outcome()).isEqualTo(Outcome.BUSY);
    assertThat(alone).isNotDone();
    assertThat(small).isNotDone();
  }

  @Test
  void sequenceNumbersStayWithinTheWindow() {
    TreeMap<Long, Integer> dropped = new TreeMap<>();
    Appends dropsTheFirst =
        (command, timeout) -> {
          Request request = request(command);
          if (request.getSeq() == 1 && dropped.merge(1L, 1, Integer::sum) < 4) {
            return new CompletableFuture<>();
          }
          return group.append(command, timeout);
        };
    Router router = router(dropsTheFirst);
    List<CompletableFuture<Reply>> calls = new ArrayList<>();
    for (int burst = 0; burst < 6; burst++) {
      for (int i = 0; i < 400; i++) {
        calls.add(add(router, 1));
      }
      loop.advance(SECOND / 2);
    }
    loop.advance(DEADLINE);
    long done = calls.stream().filter(call -> !call.isCompletedExceptionally()).count();
    assertThat(requests()).allMatch(r -> r.getSeq() - r.getFirstUnacknowledged() < 1_000);
    assertThat(requests()).extracting(Request::getSeq).contains(1_000L).contains(1_100L);
    assertThat(get(router).getText()).isEqualTo(Long.toString(done));
  }

  @Test
  void evictedSessionIsReplacedAndOnlyUnsafeCallsFail() {
    Router router = router(group);
    add(router, 1);
    loop.advance(SECOND);
    long old = requests().get(0).getSession();
    evictAllSessions();
    CompletableFuture<Reply> read = call(router, KeyValueCommands.get("k"), Optional.empty());
    CompletableFuture<Reply> keyed =
        call(router, KeyValueCommands.add("k", 5), Optional.of("a-key"));
    CompletableFuture<Reply> plain = add(router, 1);
    loop.advance(SECOND);
    CompletableFuture<Reply> later = add(router, 1);
    loop.advance(SECOND);
    assertThat(read.join().getText()).isIn("1", "6");
    assertThat(keyed.join().getNumber()).isEqualTo(6);
    assertThat(failure(plain).outcome()).isEqualTo(Outcome.PERHAPS_DONE);
    assertThat(later.join().getNumber()).isEqualTo(7);
    assertThat(requests()).last().satisfies(r -> assertThat(r.getSession()).isGreaterThan(old));
  }

  @Test
  void callWithAnIdempotencyKeyTakesEffectOnceAcrossSessions() {
    Router router =
        router(
            (command, timeout) -> {
              if (request(command).hasAdd() && group.appended < 3) {
                group.apply(command);
                evictAllSessions();
                return CompletableFuture.failedFuture(
                    new CallException(Outcome.PERHAPS_DONE, "lost"));
              }
              return group.append(command, timeout);
            });
    CompletableFuture<Reply> keyed =
        call(router, KeyValueCommands.add("k", 5), Optional.of("a-key"));
    loop.advance(DEADLINE);
    assertThat(keyed.join().getNumber()).isEqualTo(5);
    assertThat(get(router).getText()).isEqualTo("5");
  }

  @Test
  void idleSessionIsReplacedBeforeItExpires() {
    Router router = router(group);
    add(router, 1);
    loop.advance(Duration.ofMinutes(61).toNanos());
    CompletableFuture<Reply> afterTheBreak = add(router, 1);
    loop.advance(SECOND);
    assertThat(afterTheBreak.join().getNumber()).isEqualTo(2);
  }

  @Test
  void closeFailsAllCalls() {
    Router router = router(new Script(Fate.NO_ANSWER).again());
    CompletableFuture<Reply> underWay = add(router, 1);
    loop.advance(SECOND);
    router.close();
    CompletableFuture<Reply> late = add(router, 1);
    loop.advance(0);
    assertThat(failure(underWay)).hasMessageContaining("closed");
    assertThat(failure(underWay).outcome()).isEqualTo(Outcome.PERHAPS_DONE);
    assertThat(failure(late)).hasMessageContaining("closed");
    assertThat(failure(late).outcome()).isEqualTo(Outcome.NOT_DONE);
    assertThat(loop.pending()).isZero();
  }

  @Test
  void unreadableAnswerFailsTheCall() {
    Router router =
        router(
            (command, timeout) ->
                request(command).hasAdd()
                    ? CompletableFuture.completedFuture(new byte[] {(byte) 0xff})
                    : group.append(command, timeout));
    CompletableFuture<Reply> call = add(router, 1);
    loop.advance(SECOND);
    assertThat(failure(call).outcome()).isEqualTo(Outcome.PERHAPS_DONE);
  }

  /** The result of an attempt. */
  private enum Fate {
    NOT_DONE,
    BUSY,
    OVERLOADED,
    PERHAPS_DONE,
    NO_ANSWER
  }

  /**
   * Opens sessions normally. Gives each further request the next result of a list. After the end of
   * the list, requests succeed.
   */
  private final class Script implements Group {
    private final List<Fate> fates;
    private boolean again;
    private int next;

    Script(Fate... fates) {
      this.fates = List.of(fates);
    }

    /** Repeats the list forever. */
    Script again() {
      again = true;
      return this;
    }

    @Override
    public CompletableFuture<byte[]> append(byte[] command, long timeoutNanos) {
      return request(command).getSession() == 0
          ? group.append(command, timeoutNanos)
          : next(() -> group.append(command, timeoutNanos));
    }

    @Override
    public CompletableFuture<byte[]> read(byte[] query, Reads reads, long timeoutNanos) {
      return next(() -> group.read(query, reads, timeoutNanos));
    }

    private CompletableFuture<byte[]> next(Supplier<CompletableFuture<byte[]>> carryOut) {
      if (next == fates.size() && again) {
        next = 0;
      }
      if (next == fates.size()) {
        return carryOut.get();
      }
      Fate fate = fates.get(next++);
      return fate == Fate.NO_ANSWER
          ? new CompletableFuture<>()
          : CompletableFuture.failedFuture(
              new CallException(Outcome.valueOf(fate.name()), "scripted"));
    }
  }

  private void evictAllSessions() {
    for (int i = 0; i < Limits.defaults().maxSessions(); i++) {
      group.apply(KeyValueCommands.openSession());
    }
  }

  /** Handles appended commands. Queries go to another group. */
  private interface Appends {
    CompletableFuture<byte[]> append(byte[] command, long timeoutNanos);
  }

  private Router router(Group behind) {
    return router(behind::append, behind);
  }

  private Router router(Appends appends) {
    return router(appends, group);
  }

  private Router router(Appends appends, Group queried) {
    Group recorded =
        new Group() {
          @Override
          public CompletableFuture<byte[]> append(byte[] command, long timeoutNanos) {
            seen.add(command(command));
            return appends.append(command, timeoutNanos);
          }

          @Override
          public CompletableFuture<byte[]> read(byte[] query, Reads reads, long timeoutNanos) {
            queries.add(query);
            return queried.read(query, reads, timeoutNanos);
          }
        };
    return new Router(loop, recorded);
  }

  private List<Request> requests() {
    return seen.stream()
        .filter(KeyValueCommand::hasRequest)
        .map(KeyValueCommand::getRequest)
        .toList();
  }

  private Reply get(Router router) {
    CompletableFuture<Reply> answer = call(router, KeyValueCommands.get("k"), Optional.empty());
    loop.advance(DEADLINE);
    return answer.join();
  }

  private static CompletableFuture<Reply> add(Router router, long delta) {
    return call(router, KeyValueCommands.add("k", delta), Optional.empty());
  }

  private static CompletableFuture<Reply> call(
      Router router, Request operation, Optional<String> key) {
    return router.call(operation, key, Reads.LEADER, DEADLINE);
  }

  private static CallException failure(CompletableFuture<Reply> call) {
    assertThat(call).isCompletedExceptionally();
    try {
      throw new AssertionError("unexpected answer: " + call.join());
    } catch (CompletionException e) {
      if (e.getCause() instanceof CallException failure) {
        return failure;
      }
      throw new AssertionError("an unexpected failure", e);
    }
  }

  private static Request request(byte[] command) {
    return command(command).getRequest();
  }

  private static KeyValueCommand command(byte[] bytes) {
    try {
      return KeyValueCommand.parseFrom(bytes);
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }
}
