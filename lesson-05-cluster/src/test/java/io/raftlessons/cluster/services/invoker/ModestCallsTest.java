package io.raftlessons.cluster.services.invoker;

import static io.raftlessons.cluster.services.machine.ServiceMessages.proposal;
import static io.raftlessons.cluster.services.machine.ServiceMessages.run;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.services.invoker.ScriptedClient.ScriptedStream;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests that the memory budget does not delay calls that need little memory at a time. */
class ModestCallsTest {
  private static final int STEP_BYTES = 20_000;

  private final InvokerFixture test = new InvokerFixture();

  @Test
  void callsWithManyModestStepsRunSideBySide() {
    List<ScriptedStream> calls = Stream.generate(test::callAndAccept).limit(4).toList();
    for (int step = 1; step <= InvokerFixture.MEMORY_BYTES / STEP_BYTES / 2; step++) {
      for (ScriptedStream call : calls) {
        ByteString rest = beginStep(call, step, STEP_BYTES);
        assertThat(call.unread).as("unread chunks in step %s", step).isZero();
        call.says(rest);
      }
      test.pass(Duration.ofSeconds(1));
    }
  }

  @Test
  void smallCallStartsAtOnceWhenNoAttemptWaitsForMemory() {
    List<ScriptedStream> large = List.of(test.callAndAccept(), test.callAndAccept());
    large.forEach(call -> beginStep(call, 1, InvokerFixture.MEMORY_BYTES));
    for (int queued = 0; queued < 10; queued++) {
      test.call();
    }
    large.forEach(call -> test.kill(call.id));
    test.pass(Duration.ofSeconds(1));

    String id = test.call();
    assertThat(test.service.latest().id).isEqualTo(id);
  }

  /** Sends the beginning of a result, and returns the rest. */
  private ByteString beginStep(ScriptedStream stream, int step, int size) {
    ByteString bytes = run(step).toBytes().concat(proposal(step, "x".repeat(size)).toBytes());
    stream.says(bytes.substring(0, 1_000));
    test.settle();
    return bytes.substring(1_000);
  }
}
