package io.raftlessons.cluster.partition;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.router.VirtualLoop;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the queues of two partitions that share 100 bytes. */
class AppendQueueTest {
  private final AppendQueue.Memory memory = new AppendQueue.Memory(() -> 100);
  private final AppendQueue first = newQueue();
  private final AppendQueue second = newQueue();

  private AppendQueue newQueue() {
    return new AppendQueue(new Tenure("n1", new VirtualLoop(), 1, () -> {}), memory);
  }

  private static boolean takes(AppendQueue queue, int bytes) {
    CompletableFuture<byte[]> answer = new CompletableFuture<>();
    queue.add(ByteString.copyFrom(new byte[bytes]), answer);
    return !answer.isCompletedExceptionally();
  }

  @Test
  void onlyAnEmptyQueueTakesARecordWhileAnotherQueueHasAllMemory() {
    assertThat(takes(first, 100)).isTrue();
    assertThat(takes(second, 10)).isTrue();
    assertThat(takes(second, 10)).isFalse();
  }

  @Test
  void appendedAndRefusedRecordsFreeTheirMemory() {
    assertThat(takes(first, 100)).isTrue();
    first.drainTo(record -> OptionalLong.of(1));
    assertThat(takes(first, 100)).isTrue();
    first.refuseAll();

    assertThat(takes(second, 50)).isTrue();
    assertThat(takes(second, 50)).isTrue();
    assertThat(takes(second, 1)).isFalse();
  }
}
