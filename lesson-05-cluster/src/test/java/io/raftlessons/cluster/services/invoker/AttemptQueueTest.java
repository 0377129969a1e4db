package io.raftlessons.cluster.services.invoker;

import static io.raftlessons.cluster.services.machine.ServiceMessages.END;
import static io.raftlessons.cluster.services.machine.ServiceMessages.output;
import static io.raftlessons.cluster.services.machine.ServiceMessages.proposal;
import static io.raftlessons.cluster.services.machine.ServiceMessages.run;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.services.AttemptStart;
import io.raftlessons.cluster.services.invoker.AttemptQueue.Ticket;
import io.raftlessons.cluster.services.invoker.ScriptedClient.ScriptedStream;
import io.raftlessons.cluster.services.wire.Deployment;
import io.raftlessons.cluster.services.wire.Handler;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests that the calls of one handler delay no unrelated call for long. */
class AttemptQueueTest {
  private static final int MODEST_BYTES = 20_000;
  private static final int FIRST_BYTES = 1_000;
  private static final ByteString LONG_STEP = step(1, InvokerFixture.MEMORY_BYTES);

  private final InvokerFixture test = new InvokerFixture();
  private final List<ScriptedStream> streams = test.service.streams;

  private static ByteString step(int number, int bytes) {
    return run(number).toBytes().concat(proposal(number, "x".repeat(bytes)).toBytes());
  }

  private List<String> started() {
    return streams.stream().map(stream -> stream.id).toList();
  }

  @Test
  void j26JobThatHasStoredLongResultsAndKeepsWorkingDelaysNoCall() {
    ScriptedStream job = test.callAndAccept();
    for (int number = 1; number <= 3; number++) {
      job.says(step(number, InvokerFixture.MEMORY_BYTES));
      test.settle();
      String other = test.callService("Mailer", MODEST_BYTES);
      assertThat(started()).contains(other);
    }
  }

  @Test
  void otherHandlerPassesABacklogOfServicesThatStopWithinTheirMessages() {
    List<ScriptedStream> jobs = Stream.generate(test::callAndAccept).limit(30).toList();
    jobs.forEach(job -> job.says(LONG_STEP.substring(0, FIRST_BYTES)));
    List<String> others =
        Stream.generate(() -> test.callService("Mailer", MODEST_BYTES)).limit(9).toList();
    test.pass(Duration.ofSeconds(2));
    assertThat(started()).containsAll(others);
  }

  @Test
  void olderCallsThatTrickleDoNotKeepTheMemoryFromAYoungerOne() {
    List<ScriptedStream> slow = Stream.generate(test::callAndAccept).limit(3).toList();
    slow.forEach(job -> job.says(LONG_STEP.substring(0, FIRST_BYTES)));
    String younger = test.callService("Greeter", MODEST_BYTES);
    for (int sent = FIRST_BYTES; sent < FIRST_BYTES + 40; sent++) {
      for (ScriptedStream job : slow) {
        job.says(LONG_STEP.substring(sent, sent + 1));
      }
      test.pass(Duration.ofMillis(100));
    }
    assertThat(started()).contains(younger);
  }

  @Test
  void handlerThatDoesNotReadItsReplaysHoldsHalfOfTheMemory() {
    AttemptQueue.Slots slots = new AttemptQueue.Slots(() -> 100);
    List<Ticket> slow = Stream.generate(() -> ticket("/slow", slots)).limit(4).toList();
    assertThat(slow).extracting(Ticket::isWaiting).containsExactly(false, false, true, true);
    assertThat(ticket("/other", slots).isWaiting()).isFalse();
  }

  /** Asks to start an attempt whose replay needs a quarter of the memory. */
  private Ticket ticket(String path, AttemptQueue.Slots slots) {
    Ticket ticket =
        test.queue.newTicket(
            new AttemptStart(
                "inv_1",
                Deployment.getDefaultInstance(),
                Handler.getDefaultInstance(),
                path,
                () -> ByteString.EMPTY,
                1,
                0));
    ticket.requestStart(slots, InvokerFixture.MEMORY_BYTES / 4, () -> {});
    return ticket;
  }

  @Test
  void busyServiceGetsFurtherCallsAsItAcceptsEarlierOnes() {
    test.service.isBusy = true;
    List<String> ids = test.fillSlots(40);
    test.pass(Duration.ofSeconds(11));
    assertThat(streams).hasSize(8);
    assertThat(test.queue.waiting(AttemptQueue.Lack.CONNECTION)).isEqualTo(32);
    assertThat(test.status(ids.get(8)).getLastError()).contains("has accepted the earlier calls");

    for (int expected : List.of(16, 24, 36, 40)) {
      List.copyOf(streams).forEach(stream -> stream.unsent.forEach(Runnable::run));
      test.settle();
      assertThat(started()).isEqualTo(ids.subList(0, expected));
    }
  }

  @Test
  void backlogWaitsWhileTheServiceHasNotReadTheLongResultsOfOlderCalls() {
    test.service.isBusy = true;
    test.fillSlots(9);
    List<ScriptedStream> older = List.copyOf(streams.subList(0, 4));
    older.forEach(call -> call.says(step(1, InvokerFixture.MEMORY_BYTES / 4)));
    test.settle();
    older.forEach(call -> call.unsent.remove().run()); // the replay
    test.settle();
    assertThat(streams).hasSize(8);

    older.get(0).unsent.remove().run();
    test.settle();
    assertThat(streams).hasSize(9);
  }

  @Test
  void burstStartsAtOnceAlthoughNoHandlerAnswers() {
    List<String> ids = test.fillSlots(64);
    assertThat(started()).isEqualTo(ids);
  }

  @Test
  void handlersTakeTurnsWithTheSlotsOfTheirDeployment() {
    test.fillSlots(100);
    String other = test.callService("Mailer");
    assertThat(test.queue.waiting(AttemptQueue.Lack.SLOT)).isEqualTo(37);
    for (int i = 0; i < 2; i++) {
      streams.get(i).answers(200).says(output("done"), END);
      test.settle();
    }
    assertThat(started()).contains(other);
  }

  @Test
  void callThatIsAdmittedJustBeforeADrainStartsAfterIt() {
    List<String> ids = test.fillSlots(65);
    streams.get(0).answers(200).says(output("done"), END);
    test.run();
    test.applyNext();
    test.drain();
    assertThat(streams).hasSize(64);
    test.resume();
    assertThat(started()).isEqualTo(ids);
  }
}
