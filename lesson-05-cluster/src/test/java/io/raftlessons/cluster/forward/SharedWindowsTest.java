package io.raftlessons.cluster.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.forward.ForwardingGroup.Address;
import io.raftlessons.cluster.forward.ForwardingGroup.Leader;
import io.raftlessons.cluster.forward.ForwardingGroup.Member;
import io.raftlessons.cluster.group.Place;
import io.raftlessons.cluster.router.VirtualLoop;
import io.raftlessons.wire.Envelope;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the calls of n1 to several partitions that have the same leader. */
class SharedWindowsTest {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;
  private static final long DEADLINE = 10 * SECOND;
  private static final long STALLED = 1_000 * SECOND;
  private static final int LARGE = 1 << 20;

  private final VirtualLoop loop = new VirtualLoop();
  private final SendWindows windows =
      new SendWindows(new SendWindows.Sizes(2 * LARGE, 4 * LARGE, 64 * LARGE));
  private String leader = "n2";
  private int partitions;
  private long linkNanos = MILLI;
  private long sentBytes;

  private final class Partition implements Member {
    final Place place = Place.of(partitions++);
    final ForwardingGroup n1 =
        new ForwardingGroup(loop, new Address("n1", 0, place), this::send, this, windows, 0);
    final ForwardingGroup n2 =
        new ForwardingGroup(
            loop, new Address("n2", 0, place), this::send, this, new SendWindows(), 0);
    long commitNanos;

    Partition(long commitNanos) {
      this.commitNanos = commitNanos;
    }

    void send(Envelope message) {
      sentBytes += message.getSerializedSize();
      loop.schedule(linkNanos, () -> (message.getTo().equals("n1") ? n1 : n2).receive(message));
    }

    List<CompletableFuture<byte[]>> call(int count, int bytes, long timeoutNanos) {
      byte[] command = new byte[bytes];
      return Stream.generate(() -> n1.append(command, timeoutNanos)).limit(count).toList();
    }

    @Override
    public Leader leader() {
      return new Leader(leader, 1);
    }

    @Override
    public CompletableFuture<byte[]> appendAsLeader(byte[] command) {
      CompletableFuture<byte[]> answer = new CompletableFuture<>();
      loop.schedule(commitNanos, () -> answer.complete(new byte[1]));
      return answer;
    }

    @Override
    public CompletableFuture<byte[]> readAsLeader(byte[] query, boolean lease) {
      return appendAsLeader(query);
    }
  }

  private void assertSucceedWithin(long nanos, List<CompletableFuture<byte[]>> calls) {
    loop.advance(nanos);
    assertThat(calls).allMatch(call -> call.isDone() && !call.isCompletedExceptionally());
  }

  @ParameterizedTest
  @CsvSource({"n2, 1, 8192", "n2, 7, 8192", "n2, 1, 1048576", "n2, 7, 1048576", "n1, 7, 1048576"})
  void stalledPartitionsLeaveRoomForAHealthyOne(String node, int stalled, int bytes) {
    leader = node;
    for (int i = 0; i < stalled; i++) {
      new Partition(STALLED).call(100, bytes, DEADLINE);
    }
    assertSucceedWithin(3 * SECOND, new Partition(MILLI).call(5, bytes, DEADLINE));
  }

  @Test
  void smallCallDoesNotWaitForAPartitionThatHasJustStalled() {
    new Partition(STALLED).call(100, 8192, DEADLINE);
    assertSucceedWithin(3 * MILLI, new Partition(MILLI).call(50, 10, DEADLINE));
  }

  @Test
  void callOvertakesTheQueueOfAHotPartition() {
    new Partition(400 * MILLI).call(100, LARGE, DEADLINE);
    assertSucceedWithin(SECOND, new Partition(MILLI).call(1, LARGE, SECOND));
  }

  @Test
  void slowAnswerOfOnePartitionGetsNoWaitingCallOfAnotherRefused() {
    new Partition(7 * SECOND).call(1, LARGE, DEADLINE);
    loop.advance(6_900 * MILLI);
    assertSucceedWithin(3 * SECOND, new Partition(200 * MILLI).call(10, LARGE / 8, DEADLINE));
  }

  @ParameterizedTest
  @CsvSource({"n1, 100", "n2, 100", "n2, 900"})
  void callPastItsDeadlineGivesItsRoomBack(String node, long timeoutMillis) {
    leader = node;
    Partition partition = new Partition(STALLED);
    partition.call(1, LARGE, timeoutMillis * MILLI);
    loop.advance(950 * MILLI);
    partition.commitNanos = MILLI;
    assertSucceedWithin(3 * MILLI, partition.call(1, LARGE, SECOND));
  }

  @ParameterizedTest
  @ValueSource(longs = {100 * MILLI, DEADLINE})
  void manyPartitionsDoNotFillTheQueueOfABlockedLink(long timeoutNanos) {
    linkNanos = STALLED;
    for (int i = 0; i < 32; i++) {
      new Partition(MILLI).call(2, LARGE, timeoutNanos);
      loop.advance(SECOND);
    }
    assertThat(sentBytes).isLessThan(3L * LARGE);
  }

  @Test
  void callsThatWaitForDifferentLeadersShareOneMemoryLimit() {
    List<CompletableFuture<byte[]>> first = new Partition(STALLED).call(60, LARGE, DEADLINE);
    loop.advance(MILLI);
    leader = "n1";
    List<CompletableFuture<byte[]>> second = new Partition(STALLED).call(60, LARGE, DEADLINE);
    loop.advance(MILLI);
    assertThat(first).filteredOn(call -> !call.isDone()).hasSizeBetween(32, 33);
    assertThat(second).filteredOn(call -> !call.isDone()).hasSizeBetween(32, 33);
  }
}
