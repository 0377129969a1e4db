package io.raftlessons.replication;

import static io.raftlessons.replication.NodeFixture.outcome;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftlessons.core.ManualHost;
import io.raftlessons.core.Step;
import io.raftlessons.runtime.EventLoop;
import io.raftlessons.wire.Entry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class ClientCallsTest {
  /** The raft loop. It counts its tasks, and can fail to accept one. */
  private final class RaftLoop implements EventLoop {
    private final EventLoop loop = host.loop("raft");

    @Override
    public long now() {
      return loop.now();
    }

    @Override
    public void execute(Runnable task) {
      tasks++;
      if (!failures.isEmpty()) {
        throw failures.remove(0);
      }
      loop.execute(task);
    }

    @Override
    public Timer schedule(long delayNanos, Runnable task) {
      return loop.schedule(delayNanos, task);
    }
  }

  private final ManualHost host = new ManualHost(new SplittableRandom(1));
  private final ReplicationFixture server = ReplicationFixture.group(1).start();
  private final List<Error> failures = new ArrayList<>();

  /** The calls that were made, each with the number of its step, and the refused ones. */
  private final List<String> made = new ArrayList<>();

  private final ProposalCalls proposals;
  private final ClientCalls calls;
  private int tasks;
  private int steps;

  /** Runs in each step before its calls, when the step has already read the clock. */
  private Runnable inStep = () -> {};

  ClientCallsTest() throws IOException {
    EventLoop raft = new RaftLoop();
    proposals =
        new ProposalCalls(
            raft,
            host.callbacks(),
            server.replication,
            server.replication::awaitsClocks,
            ClientCallsTest::stopped,
            () -> false);
    calls =
        new ClientCalls(
            raft,
            host.callbacks(),
            this::step,
            ReplicationConfig.defaults().maxEntryBytes(),
            proposals,
            ClientCallsTest::stopped);
  }

  private static RaftException stopped() {
    return new RaftException.Shutdown("stopped");
  }

  private void call(String name) {
    calls.call(step -> made.add(steps + " " + name), why -> made.add(name + ": " + why));
  }

  private void step(Consumer<Step> calls) {
    steps++;
    inStep.run();
    server.step(calls);
  }

  /**
   * If a late call ran in a step that had already read the clock, an expired lease could answer it
   * (bug B17).
   */
  @Test
  void callThatArrivesDuringAStepIsMadeInTheNextStep() {
    inStep =
        () -> {
          if (steps == 1) {
            call("late");
          }
        };
    call("early");
    host.settle();
    assertThat(made).containsExactly("1 early", "2 late");
  }

  @Test
  void waitingCallsShareOneTaskAndOneStep() {
    call("a");
    call("b");
    assertThat(tasks).isEqualTo(1);
    host.settle();
    assertThat(made).containsExactly("1 a", "1 b");
    call("c");
    assertThat(tasks).isEqualTo(2);
  }

  @Test
  void callsThatDoNotFitIntoAStepAreMadeInTheNextStep() {
    for (int i = 1; i <= 1_001; i++) {
      call("call " + i);
    }
    host.settle();
    assertThat(made).hasSize(1_001).endsWith("1 call 1000", "2 call 1001");
    assertThat(tasks).isEqualTo(2);
  }

  @Test
  void nextCallWakesTheRaftLoopIfThereWasNoMemoryToDoSo() {
    Error noMemory = new OutOfMemoryError("injected");
    failures.add(noMemory);
    assertThatThrownBy(() -> call("a")).isSameAs(noMemory);
    call("b");
    host.settle();
    assertThat(made).containsExactly("1 a", "1 b");
  }

  @Test
  void callIsRefusedWhileTooManyAreWaiting() {
    for (int i = 1; i <= 20_000; i++) {
      call("call");
    }
    call("refused");
    host.loop("callbacks").run();
    assertThat(made).hasSize(1).allMatch(outcome -> outcome.startsWith("refused: "));
    host.settle();
    call("accepted");
    host.settle();
    assertThat(made).hasSize(20_002).last().asString().endsWith(" accepted");
  }

  @Test
  void proposalIsRefusedWhileTooManyBytesAreWaiting() {
    ByteString mebibyte = ByteString.copyFrom(new byte[1 << 20]);
    List<CompletableFuture<Applied>> futures = new ArrayList<>();
    for (int i = 1; i <= 65; i++) {
      futures.add(propose(mebibyte));
    }
    host.loop("callbacks").run();
    assertThat(futures.subList(0, 64)).noneMatch(CompletableFuture::isDone);
    assertThat(outcome(futures.get(64))).isEqualTo("Busy: too many calls are waiting");
    host.settle();
    CompletableFuture<Applied> accepted = propose(mebibyte);
    host.settle();
    assertThat(outcome(accepted))
        .as("the raft loop has received the proposal")
        .startsWith("NotLeader: ");
  }

  private CompletableFuture<Applied> propose(ByteString command) {
    return calls.propose(proposals.call(Entry.Type.COMMAND, command, ByteString.EMPTY));
  }
}
