package io.raftlessons.cluster.services.calls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.cluster.config.Reads;
import io.raftlessons.cluster.group.CallException;
import io.raftlessons.cluster.group.CallException.Outcome;
import io.raftlessons.cluster.group.Group;
import io.raftlessons.cluster.group.Place;
import io.raftlessons.cluster.router.VirtualLoop;
import io.raftlessons.cluster.services.ServiceCallException;
import io.raftlessons.cluster.services.ServiceDirectory;
import io.raftlessons.cluster.services.ServiceEvent;
import io.raftlessons.cluster.services.machine.Limits;
import io.raftlessons.cluster.services.machine.Placement;
import io.raftlessons.cluster.services.machine.ReferenceSuspensionRules;
import io.raftlessons.cluster.services.machine.ServiceMachine;
import io.raftlessons.cluster.services.protocol.wire.Failure;
import io.raftlessons.cluster.services.protocol.wire.OutputCommand;
import io.raftlessons.cluster.services.wire.ClearState;
import io.raftlessons.cluster.services.wire.Invoke;
import io.raftlessons.cluster.services.wire.Kill;
import io.raftlessons.cluster.services.wire.ServiceCommand;
import io.raftlessons.cluster.services.wire.ServiceReply;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ServiceCallsTest {
  private static final String ID = "inv_1";
  private static final long SECOND = 1_000_000_000;
  private static final ServiceEvent RESTORED = new ServiceEvent.Restored();

  private final VirtualLoop loop = new VirtualLoop();

  /** The result of the command that was appended last. */
  private CompletableFuture<byte[]> appended = new CompletableFuture<>();

  private final MachineWithoutInvocations machine = new MachineWithoutInvocations();
  private final ServiceCalls calls =
      new ServiceCalls(
          loop,
          List.of(new PendingGroup(), new PendingGroup()),
          machine,
          () -> this.timerTime,
          partition -> false,
          1,
          Limits.PART_BYTES,
          SECOND / 2);

  /** The time of timers in milliseconds; 0 while the node does not know it. */
  private long timerTime;

  /** The time limit of the last attempt to append a command. */
  private long limitNanos;

  private final class PendingGroup implements Group {
    @Override
    public CompletableFuture<byte[]> append(byte[] command, long timeoutNanos) {
      limitNanos = timeoutNanos;
      appended = new CompletableFuture<>();
      return appended;
    }

    @Override
    public CompletableFuture<byte[]> read(byte[] query, Reads reads, long timeoutNanos) {
      throw new UnsupportedOperationException("calls of services read the state machine");
    }
  }

  private static final class MachineWithoutInvocations implements ServiceCalls.Reader {
    private final ServiceMachine machine =
        new ServiceMachine(Limits.defaults(), new ReferenceSuspensionRules());

    /** Completes when the node gets the answers to its reads. */
    CompletableFuture<String> answers = CompletableFuture.completedFuture("");

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> read(
        Place place, Function<ServiceMachine, T> query) {
      T answer = query.apply(machine);
      return answers.thenApply(done -> answer);
    }
  }

  private CompletableFuture<ServiceCalls.Output> call() {
    calls.registered(ServiceDirectory.EMPTY, new Placement(1, 1, new TreeSet<>()));
    ServiceCommand invoke =
        ServiceCommand.newBuilder().setInvoke(Invoke.newBuilder().setId(ID).setKey("k")).build();
    CompletableFuture<ServiceCalls.Output> output = calls.call(invoke, SECOND, accepted -> {});
    loop.advance(0);
    return output;
  }

  private void accept() {
    appended.complete(ServiceReply.newBuilder().setId(ID).setCreated(true).build().toByteArray());
    loop.advance(0);
  }

  @Test
  void delayWaitsUntilTheNodeKnowsTheTime() {
    CompletableFuture<Long> time = calls.timerTime(2 * SECOND);
    loop.advance(SECOND);
    assertThat(time).isNotDone();
    timerTime = 5_000;
    loop.advance(SECOND);
    assertThat(time).isCompletedWithValue(5_000L);
  }

  @Test
  void delayFailsIfTheNodeDoesNotLearnTheTime() {
    CompletableFuture<Long> time = calls.timerTime(SECOND);
    loop.advance(2 * SECOND);
    assertThat(time.handle((none, failure) -> failure.getMessage()).getNow(""))
        .contains("does not know the cluster's time");
  }

  private CompletableFuture<ServiceReply> kill() {
    calls.registered(ServiceDirectory.EMPTY, new Placement(1, 1, new TreeSet<>()));
    ServiceCommand kill = ServiceCommand.newBuilder().setKill(Kill.newBuilder().setId(ID)).build();
    CompletableFuture<ServiceReply> reply = calls.append(kill, 60 * SECOND);
    loop.advance(0);
    return reply;
  }

  private void failAttempt(Outcome outcome) {
    appended.completeExceptionally(new CallException(outcome, "failed"));
    loop.advance(SECOND);
  }

  @Test
  void attemptMayTakeAllOfTheCallsTimeAndIsRepeatedIfItFails() {
    CompletableFuture<ServiceReply> reply = kill();
    assertThat(limitNanos).isEqualTo(60 * SECOND);
    failAttempt(Outcome.PERHAPS_DONE);
    accept();
    assertThat(reply).isCompleted();
  }

  @Test
  void refusalForOverloadIsFinalAndSaysWhetherAnEarlierAttemptMayCount() {
    CompletableFuture<ServiceReply> refused = kill();
    failAttempt(Outcome.OVERLOADED);
    assertThatThrownBy(() -> refused.getNow(null)).hasMessageEndingWith("it was not done");

    CompletableFuture<ServiceReply> lost = kill();
    failAttempt(Outcome.PERHAPS_DONE);
    failAttempt(Outcome.OVERLOADED);
    assertThatThrownBy(() -> lost.getNow(null)).hasMessageEndingWith("may have been accepted");
  }

  @Test
  void refusalOfOnePartitionDoesNotClaimThatNoStateWasCleared() {
    calls.registered(ServiceDirectory.EMPTY, new Placement(1, 1, new TreeSet<>()));
    ClearState clear = ClearState.newBuilder().setService("Counter").build();
    CompletableFuture<ServiceReply> reply =
        calls.append(ServiceCommand.newBuilder().setClearState(clear).build(), 60 * SECOND);
    loop.advance(0);
    failAttempt(Outcome.OVERLOADED);
    assertThatThrownBy(() -> reply.getNow(null)).hasMessageEndingWith("may have been accepted");
  }

  @Test
  void callThatIsNotAppliedYetContinuesWhenTheNodeRestoresASnapshot() {
    CompletableFuture<ServiceCalls.Output> output = call();
    calls.accept(List.of(RESTORED));
    loop.advance(0);
    accept();
    assertThat(output).isNotDone();
    OutputCommand said = OutputCommand.newBuilder().setName("said").build();
    calls.accept(List.of(new ServiceEvent.Ended(ID, "Greeter", "greet", said.toByteString())));
    loop.advance(0);
    assertThat(output).isCompletedWithValue(new ServiceCalls.Output("Greeter", "greet", said, 0));
  }

  @Test
  void callThatIsCreatedAgainAfterItsInputWasDiscardedGetsTheOutputOfItsHandler() {
    CompletableFuture<ServiceCalls.Output> output = call();
    failAttempt(Outcome.PERHAPS_DONE);
    discardInput();
    accept();
    assertThat(output).isNotDone();

    OutputCommand said = OutputCommand.newBuilder().setName("said").build();
    end(said);
    assertThat(output).isCompletedWithValue(new ServiceCalls.Output("Greeter", "greet", said, 0));
  }

  @Test
  void callWhoseInputStaysDiscardedEndsWithError408() {
    CompletableFuture<ServiceCalls.Output> output = call();
    accept();
    discardInput();
    assertThat(output)
        .isCompletedWithValueMatching(ended -> ended.command().getFailure().getCode() == 408);
  }

  private void discardInput() {
    Failure.Builder discarded =
        Failure.newBuilder().setCode(408).setMessage("the client did not send the whole input");
    end(OutputCommand.newBuilder().setFailure(discarded).build());
  }

  private void end(OutputCommand output) {
    calls.accept(List.of(new ServiceEvent.Ended(ID, "Greeter", "greet", output.toByteString())));
    loop.advance(0);
  }

  @Test
  void callThatIsAcceptedDuringAReadIsNotFailedByItsResult() {
    machine.answers = new CompletableFuture<>();
    CompletableFuture<ServiceCalls.Output> output = call();
    calls.accept(List.of(RESTORED));
    loop.advance(0);
    accept();
    machine.answers.complete("");
    loop.advance(0);
    assertThat(output).isNotDone();
  }

  @Test
  void acceptedCallFailsIfItsOutputHasExpiredWhenTheNodeRestoresASnapshot() {
    CompletableFuture<ServiceCalls.Output> output = call();
    accept();
    calls.accept(List.of(RESTORED));
    loop.advance(0);
    assertThat(output).isCompletedExceptionally();
    assertThatThrownBy(output::join)
        .hasCauseInstanceOf(ServiceCallException.class)
        .hasMessageContaining("its output has expired");
  }
}
