package io.raftlessons.cluster.services.calls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.config.Reads;
import io.raftlessons.cluster.group.Group;
import io.raftlessons.cluster.group.Place;
import io.raftlessons.cluster.router.VirtualLoop;
import io.raftlessons.cluster.services.ServiceCallException;
import io.raftlessons.cluster.services.machine.InvocationIds;
import io.raftlessons.cluster.services.machine.Limits;
import io.raftlessons.cluster.services.machine.LocalPartitions;
import io.raftlessons.cluster.services.machine.ServiceMachine;
import io.raftlessons.cluster.services.wire.Deployment;
import io.raftlessons.cluster.services.wire.Handler;
import io.raftlessons.cluster.services.wire.Service;
import io.raftlessons.cluster.services.wire.ServiceCommand;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the callers of handlers that never end, in virtual time. */
class WaitingCallersTest {
  private final VirtualLoop loop = new VirtualLoop();
  private final ServiceCalls calls =
      new ServiceCalls(
          loop,
          List.of(new SilentGroup()),
          new SilentReader(),
          () -> 0,
          partition -> false,
          1,
          Limits.PART_BYTES,
          300_000_000);

  private static final class SilentGroup implements Group {
    @Override
    public CompletableFuture<byte[]> append(byte[] command, long timeoutNanos) {
      return new CompletableFuture<>();
    }

    @Override
    public CompletableFuture<byte[]> read(byte[] query, Reads reads, long timeoutNanos) {
      return new CompletableFuture<>();
    }
  }

  private static final class SilentReader implements ServiceCalls.Reader {
    @Override
    public <T extends @Nullable Object> CompletableFuture<T> read(
        Place place, Function<ServiceMachine, T> query) {
      return new CompletableFuture<>();
    }
  }

  private void pass(Duration time) {
    for (long left = time.toMillis(); left > 0; left -= 100) {
      loop.advance(Duration.ofMillis(100).toNanos());
    }
  }

  /** The input no longer counts against the budget, and each retry with a key has its own copy. */
  @Test
  void waitingCallerDoesNotKeepItsStoredInputInMemory() {
    Service.Builder greeter =
        Service.newBuilder().setName("Greeter").addHandlers(Handler.newBuilder().setName("greet"));
    Deployment deployment =
        Deployment.newBuilder()
            .setId("dp_1")
            .setUri("http://127.0.0.1:9080")
            .addServices(greeter)
            .build();
    ServiceCalls node = new LocalPartitions(1).register(deployment).calls(loop);
    ServiceCommand.Builder command = ServiceCommand.newBuilder();
    command
        .getInvokeBuilder()
        .setId(InvocationIds.create("Greeter", "", new byte[InvocationIds.UNIQUE_BYTES]))
        .setService("Greeter")
        .setHandler("greet")
        .setInput(ByteString.copyFromUtf8("Anna"));
    WeakReference<ByteString> input = new WeakReference<>(command.getInvoke().getInput());
    CompletableFuture<ServiceCalls.Output> output =
        node.callOnce(command.build(), 1_000_000_000, new CompletableFuture<>(), reply -> {});
    command.getInvokeBuilder().clearInput();
    pass(Duration.ofSeconds(1));

    await()
        .until(
            () -> {
              System.gc();
              return input.refersTo(null);
            });
    assertThat(output).isNotDone();
    node.close(); // Keeps the waiting caller reachable until here.
  }

  @Test
  void dismissedCallerLearnsHowToAttachWhileTheOthersKeepWaiting() {
    CompletableFuture<ServiceCallException> dismissal = new CompletableFuture<>();
    CompletableFuture<ServiceCalls.Output> first = calls.output("inv_1", dismissal);
    CompletableFuture<ServiceCalls.Output> second =
        calls.output("inv_1", new CompletableFuture<>());
    dismissal.complete(new ServiceCallException(503, "too many clients wait"));
    pass(Duration.ofMinutes(5));

    assertThatThrownBy(() -> first.getNow(null))
        .hasCauseInstanceOf(ServiceCallException.class)
        .hasMessageContaining("GET /restate/invocation/inv_1/attach returns its output");
    assertThat(second).isNotDone();
  }
}
