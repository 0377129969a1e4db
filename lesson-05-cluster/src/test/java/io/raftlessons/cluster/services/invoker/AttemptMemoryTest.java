package io.raftlessons.cluster.services.invoker;

import static io.raftlessons.cluster.services.machine.ServiceMessages.END;
import static io.raftlessons.cluster.services.machine.ServiceMessages.output;
import static io.raftlessons.cluster.services.machine.ServiceMessages.proposal;
import static io.raftlessons.cluster.services.machine.ServiceMessages.run;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.services.invoker.ScriptedClient.ScriptedStream;
import io.raftlessons.cluster.services.wire.Handler;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Three calls send results of which each fills the memory. The youngest call sends first. */
class AttemptMemoryTest {
  private static final String RESULT = "x".repeat(InvokerFixture.MEMORY_BYTES);
  private static final int FIRST_BYTES = 1_000;

  private final InvokerFixture test = new InvokerFixture();
  private final ScriptedStream oldest = test.callAndAccept();
  private final ScriptedStream middle = test.callAndAccept();
  private final ScriptedStream holder = test.callAndAccept();
  private final ByteString rest = beginStep(holder, 1);

  AttemptMemoryTest() {
    beginStep(middle, 1);
    beginStep(oldest, 1);
  }

  /** Sends the beginning of a long result, and returns the rest. */
  private ByteString beginStep(ScriptedStream stream, int step) {
    ByteString bytes = run(step).toBytes().concat(proposal(step, RESULT).toBytes());
    stream.says(bytes.substring(0, FIRST_BYTES));
    test.settle();
    return bytes.substring(FIRST_BYTES);
  }

  @Test
  void memoryOfAnEndedCallGoesToTheOldestCall() {
    assertThat(oldest.unread).isOne();
    holder.says(rest);
    holder.says(output("done"), END);
    test.settle();
    assertThat(oldest.unread).isZero();
    assertThat(middle.unread).isOne();
  }

  @Test
  void appliedResultFreesItsMemoryWhileTheHandlerKeepsWorking() {
    holder.says(rest);
    test.run();
    assertThat(oldest.unread).isOne();
    test.settle();
    assertThat(oldest.unread).isZero();
    assertThat(holder.aborted).isFalse();
  }

  @Test
  void waitForMemoryShowsInTheDescriptionAndInTheCount() {
    String queued = test.call();
    assertThat(test.queue.waiting(AttemptQueue.Lack.MEMORY)).isEqualTo(3);
    holder.says(rest);
    test.loop.advance(Duration.ofSeconds(11).toNanos()); // The log applies nothing meanwhile.
    test.settle();
    for (String id : List.of(oldest.id, queued)) {
      assertThat(test.status(id).getLastError()).startsWith("waits for memory");
      assertThat(test.status(id).getFailures()).isZero();
    }
  }

  @Test
  void onlyAStreamThatIsReadGetsAWideWindow() {
    assertThat(holder.widenedBytes).isEqualTo(InvokerFixture.MEMORY_BYTES / 4);
    assertThat(oldest.widenedBytes).isZero();
  }

  @Test
  void windowsOfStalledStreamsTogetherStayWithinTheLimit() {
    Stream.generate(() -> test.callService("Mailer")).limit(6).toList();
    test.service.streams.subList(3, 9).forEach(stream -> beginStep(stream.answers(200), 1));
    test.pass(Duration.ofSeconds(10));
    assertThat(test.service.streams).allMatch(stream -> stream.unread == 0);
    assertThat(test.service.streams.stream().mapToInt(stream -> stream.widenedBytes).sum())
        .isEqualTo(InvokerFixture.MEMORY_BYTES);
  }

  @Test
  void backlogBehindLongMessagesStartsInGrowingGroups() {
    test.fillSlots(40);
    Stream.of(holder, oldest, middle).forEach(stream -> test.kill(stream.id));
    assertThat(test.service.streams).hasSize(3 + 8);
    test.pass(Duration.ofSeconds(2));
    assertThat(test.service.streams).hasSize(3 + 40);
  }

  @Test
  void serviceThatHangsWithinAMessageGivesItsMemoryBackAndCanContinue() {
    holder.says(rest.substring(0, 100_000));
    test.pass(Duration.ofSeconds(1));
    assertThat(oldest.unread).isZero();
    holder.says(rest.substring(100_000));
    holder.says(output("done"), END);
    test.settle();
    assertThat(test.output(holder.id)).isEqualTo("done");
  }

  @Test
  void attemptThatWaitsForMemoryDoesNotTimeOut() {
    holder.says(rest);
    test.loop.advance(Duration.ofHours(1).toNanos()); // The log applies nothing meanwhile.
    assertThat(oldest.unread).isOne();
    assertThat(oldest.requestEnded).isFalse();
  }

  @Test
  void newCallStartsOnlyAfterTheCallsThatWaitForMemory() {
    String id = test.call();
    test.kill(holder.id);
    test.kill(oldest.id);
    assertThat(test.service.streams).hasSize(3);
    test.kill(middle.id);
    assertThat(test.service.latest().id).isEqualTo(id);
  }

  /** Slow closures show the size of their results only after all attempts have begun. */
  @Test
  void attemptBeyondTheLimitOfUnreadStreamsIsRepeatedLater() {
    InvokerFixture crowd =
        new InvokerFixture(Handler.newBuilder().setName("greet").build(), false, 1_000);
    List<ScriptedStream> streams = Stream.generate(crowd::callAndAccept).limit(514).toList();
    ByteString beginning =
        run(1).toBytes().concat(proposal(1, RESULT).toBytes()).substring(0, FIRST_BYTES);
    streams.forEach(stream -> stream.says(beginning));
    crowd.pass(Duration.ofMillis(500));
    ScriptedStream last = streams.get(513);
    assertThat(streams).filteredOn(stream -> stream.aborted).containsExactly(last);

    streams.subList(0, 513).forEach(stream -> crowd.kill(stream.id));
    assertThat(crowd.service.streams).hasSize(515);
    assertThat(crowd.service.latest().id).isEqualTo(last.id);
  }

  @Test
  void crowdOfOneHandlerDoesNotRepeatTheClosureOfAnotherInALoop() {
    InvokerFixture crowd =
        new InvokerFixture(Handler.newBuilder().setName("greet").build(), false, 1_000);
    ByteString beginning =
        run(1).toBytes().concat(proposal(1, RESULT).toBytes()).substring(0, FIRST_BYTES);
    Stream.generate(crowd::callAndAccept).limit(513).toList().forEach(s -> s.says(beginning));
    String mail = crowd.callService("Mailer");
    int closures = 0;
    for (; closures < 5 && crowd.service.streams.size() > 513 + closures; closures++) {
      crowd.service.latest().answers(200).says(beginning);
      crowd.pass(Duration.ofMillis(200));
    }
    assertThat(closures).as("runs of the closure of " + mail).isOne();
  }

  @Test
  void lostLeadershipFreesAllMemory() {
    test.call();
    test.loseLeadership();
    test.lead(2);
    assertThat(test.service.streams).hasSize(3 + 4);
    ScriptedStream next = test.service.latest().answers(200);
    beginStep(next, 2);
    assertThat(next.unread).isZero();
  }
}
