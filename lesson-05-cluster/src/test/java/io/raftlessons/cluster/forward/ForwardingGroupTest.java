package io.raftlessons.cluster.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.config.Reads;
import io.raftlessons.cluster.forward.ForwardingGroup.Address;
import io.raftlessons.cluster.forward.ForwardingGroup.Leader;
import io.raftlessons.cluster.forward.ForwardingGroup.Member;
import io.raftlessons.cluster.group.CallException;
import io.raftlessons.cluster.group.CallException.Outcome;
import io.raftlessons.cluster.group.Group;
import io.raftlessons.cluster.group.Place;
import io.raftlessons.cluster.router.Router;
import io.raftlessons.cluster.router.VirtualLoop;
import io.raftlessons.replication.StateMachine.Command;
import io.raftlessons.replication.keyvalue.KeyValueCommands;
import io.raftlessons.replication.keyvalue.KeyValueMachine;
import io.raftlessons.replication.keyvalue.wire.Reply;
import io.raftlessons.replication.keyvalue.wire.Request;
import io.raftlessons.wire.Envelope;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the calls of a router on n1 whose leader n2 is behind a thin link. */
class ForwardingGroupTest {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;
  private static final long DEADLINE = 10 * SECOND;
  private static final int LARGE = 900_000;
  private static final String VALUE = '"' + "x".repeat(LARGE) + '"';

  private static final Reply FULL =
      Reply.newBuilder()
          .setStatus(Reply.Status.FULL)
          .setRefusal(Reply.Refusal.NOT_APPENDED)
          .build();

  /** One direction of a connection. It keeps the order, and takes 50 ms after the last byte. */
  private final class Link {
    long bytesPerSecond = 1_250_000;
    long freeAt;
    long sentBytes;
    long queuedBytes;
    long mostQueuedBytes;
    int toLose;
    UnaryOperator<Envelope> change = message -> message;

    void carry(Envelope message, Consumer<Envelope> receiver) {
      int size = message.getSerializedSize();
      sentBytes += size;
      queuedBytes += size;
      mostQueuedBytes = Math.max(mostQueuedBytes, queuedBytes);
      freeAt = Math.max(freeAt, loop.now()) + size * SECOND / bytesPerSecond;
      boolean lost = toLose-- > 0;
      loop.schedule(
          freeAt - loop.now() + 50 * MILLI,
          () -> {
            queuedBytes -= size;
            if (!lost) {
              receiver.accept(change.apply(message));
            }
          });
    }
  }

  private final class Log implements Member {
    private final KeyValueMachine machine = new KeyValueMachine();
    Leader leader = new Leader("n2", 1);
    long commitNanos;
    int appended;
    boolean full;

    @Override
    public Leader leader() {
      return leader;
    }

    @Override
    public CompletableFuture<byte[]> appendAsLeader(byte[] command) {
      if (full) {
        return CompletableFuture.completedFuture(FULL.toByteArray());
      }
      byte[] result = machine.apply(List.of(new Command(++appended, 1, command))).get(0);
      CompletableFuture<byte[]> answer = new CompletableFuture<>();
      loop.schedule(commitNanos, () -> answer.complete(result));
      return answer;
    }

    @Override
    public CompletableFuture<byte[]> readAsLeader(byte[] query, boolean lease) {
      return CompletableFuture.completedFuture(machine.query(query));
    }
  }

  private final VirtualLoop loop = new VirtualLoop();
  private final Link up = new Link();
  private final Link down = new Link();
  private final Log log = new Log();
  private final ForwardingGroup n1 = node("n1");
  private final ForwardingGroup n2 = node("n2");
  private final ForwardingGroup n3 = node("n3");
  private Router router = new Router(loop, n1);

  private ForwardingGroup node(String name) {
    Address address = new Address(name, 0, Place.of(0));
    return new ForwardingGroup(loop, address, this::send, log, new SendWindows(), 100);
  }

  private void send(Envelope message) {
    switch (message.getTo()) {
      case "n1" -> down.carry(message, n1::receive);
      case "n2" -> up.carry(message, n2::receive);
      default -> new Link().carry(message, n3::receive);
    }
  }

  @BeforeEach
  void openSession() {
    openSessionThrough(n1);
  }

  private void openSessionThrough(Group group) {
    router = new Router(loop, group);
    add();
    loop.advance(SECOND);
    log.appended = 0;
  }

  private CompletableFuture<Reply> call(Request operation) {
    return router.call(operation, Optional.empty(), Reads.LEADER, DEADLINE);
  }

  private CompletableFuture<Reply> add() {
    return call(KeyValueCommands.add("counter", 1));
  }

  private CompletableFuture<Reply> put() {
    return call(KeyValueCommands.put("large", VALUE));
  }

  private static long succeeded(List<CompletableFuture<Reply>> calls) {
    return calls.stream().filter(call -> call.isDone() && !call.isCompletedExceptionally()).count();
  }

  private void leaderIs(String node, long epoch) {
    log.leader = new Leader(node, epoch);
    n1.leaderIs(log.leader);
  }

  @Test
  void commandThatNeedsSixSecondsOnTheLinkIsSentOnce() {
    up.bytesPerSecond = LARGE / 6;
    CompletableFuture<Reply> put = put();
    loop.advance(DEADLINE);
    assertThat(put).isCompleted();
    assertThat(up.sentBytes).isLessThan(LARGE + 2_000);
  }

  @Test
  void commandThatTheLeaderHoldsIsAppendedOnce() {
    log.commitNanos = 7 * SECOND;
    CompletableFuture<Reply> add = add();
    loop.advance(DEADLINE);
    assertThat(add).isCompleted();
    assertThat(log.appended).isOne();
  }

  @Test
  void slowCommandOfTheLeadersOwnClientIsAppendedOnce() {
    openSessionThrough(n2);
    commandThatTheLeaderHoldsIsAppendedOnce();
  }

  @Test
  void newSegmentOfTheSameLeaderRepeatsNoCommand() {
    log.commitNanos = SECOND;
    CompletableFuture<Reply> add = add();
    loop.advance(100 * MILLI);
    leaderIs("n2", 2);
    loop.advance(DEADLINE);
    assertThat(add).isCompleted();
    assertThat(log.appended).isOne();
  }

  @Test
  void duplicateOfAHeldRequestIsNotAppended() {
    log.commitNanos = SECOND;
    up.change =
        message -> {
          n2.receive(message);
          return message;
        };
    add();
    loop.advance(DEADLINE);
    assertThat(log.appended).isOne();
  }

  @Test
  void lateDuplicateOfARefusedCommandIsNotAppended() {
    up.change =
        message -> {
          loop.schedule(2 * SECOND, () -> n2.receive(message));
          return message;
        };
    log.full = true;
    CompletableFuture<Reply> add = add();
    loop.advance(SECOND);
    assertThat(add).isCompletedWithValue(FULL);

    log.full = false;
    loop.advance(DEADLINE);
    assertThat(log.appended).isZero();
  }

  @Test
  void lostRequestIsRepeatedAlthoughAQuestionIsLostToo() {
    up.toLose = 2;
    CompletableFuture<Reply> add = add();
    loop.advance(1_500 * MILLI);
    assertThat(add).isCompletedWithValueMatching(reply -> reply.getNumber() == 2);
  }

  @Test
  void commandWhoseReplyIsLostIsRepeatedAndTakesEffectOnce() {
    down.toLose = 1;
    CompletableFuture<Reply> add = add();
    loop.advance(SECOND);
    assertThat(add).isCompletedWithValueMatching(reply -> reply.getNumber() == 2);
  }

  @Test
  void waitingCallsGoToTheNewLeaderAndNotToTheOldOne() {
    up.toLose = Integer.MAX_VALUE;
    List<CompletableFuture<Reply>> puts = Stream.generate(this::put).limit(6).toList();
    loop.advance(SECOND);
    leaderIs("n3", 2);
    loop.advance(DEADLINE);
    assertThat(succeeded(puts)).isEqualTo(6);
    assertThat(up.sentBytes).isLessThan(3L * LARGE);
  }

  @Test
  void overloadKeepsTheLinkBusyWithCallsThatSucceedAndRefusesTheOthers() {
    List<CompletableFuture<Reply>> puts = new ArrayList<>();
    for (int i = 0; i < 60; i++) {
      puts.add(put());
      loop.advance(SECOND / 3);
    }
    loop.advance(DEADLINE);

    assertThat(succeeded(puts)).isGreaterThan(25 * up.bytesPerSecond / LARGE).isLessThan(60);
    assertThat(log.appended).isEqualTo(succeeded(puts));
    assertThat(up.mostQueuedBytes).isLessThan(3L * LARGE);
    assertThat(puts)
        .filteredOn(CompletableFuture::isCompletedExceptionally)
        .map(put -> put.handle((reply, failure) -> (CallException) failure).join())
        .allMatch(refusal -> refusal.outcome() == Outcome.BUSY)
        .allMatch(refusal -> refusal.getMessage().endsWith("it was not done"));
  }

  @Test
  void smallCallOvertakesTheLargeCallsThatWait() {
    IntStream.range(0, 10).forEach(i -> put());
    CompletableFuture<Reply> add = add();
    loop.advance(2 * SECOND);
    assertThat(add).isCompleted();
  }

  @Test
  void largeResultsAreSentOnceAndDoNotFillTheLeadersQueue() {
    put();
    loop.advance(SECOND);
    down.bytesPerSecond = 5_000_000;
    List<CompletableFuture<Reply>> gets =
        Stream.generate(() -> call(KeyValueCommands.get("large"))).limit(30).toList();
    CompletableFuture<Reply> small = call(KeyValueCommands.get("counter"));
    loop.advance(SECOND / 2);
    assertThat(small).isCompleted();
    loop.advance(DEADLINE);
    assertThat(succeeded(gets)).isEqualTo(30);
    assertThat(down.sentBytes).isLessThan(31L * LARGE);
    assertThat(down.mostQueuedBytes).isLessThan(5 << 20);
  }

  @Test
  void singleLargeResultTakesOneRoundTrip() {
    put();
    loop.advance(SECOND);
    down.bytesPerSecond = 1_000L * LARGE;
    CompletableFuture<Reply> get = call(KeyValueCommands.get("large"));
    loop.advance(110 * MILLI);
    assertThat(get).isCompleted();
  }
}
