package io.raftlessons.cluster.services.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.cluster.services.ServiceEvent;
import io.raftlessons.cluster.services.machine.Replica.LogEntry;
import io.raftlessons.cluster.services.wire.ServiceReply;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ServiceSnapshotsTest {
  private static final int COMMANDS = 300;

  @Test
  void restoredReplicaContinuesLikeTheOthers() throws IOException {
    Map<ServiceReply.Status, Integer> seen = new EnumMap<>(ServiceReply.Status.class);
    for (int seed = 0; seed < 200; seed++) {
      Replica original = new RandomHistory(seed).play(COMMANDS);
      int cut = 2 + seed;
      ServiceMachine whole = new ServiceMachine(Replica.SMALL, new ReferenceSuspensionRules());
      apply(whole, original.log.subList(0, cut));
      whole.takeEvents();
      byte[] snapshot = Replica.snapshot(whole);
      ServiceMachine restored = restored(snapshot);
      assertThat(Replica.snapshot(restored)).as("seed %s", seed).isEqualTo(snapshot);
      assertThat(restored.takeEvents().get(0)).isEqualTo(new ServiceEvent.Restored());

      List<LogEntry> rest = original.log.subList(cut, original.log.size());
      List<ServiceReply> replies = apply(whole, rest);
      assertThat(apply(restored, rest)).as("seed %s", seed).isEqualTo(replies);
      assertThat(withoutTimers(restored)).as("seed %s", seed).isEqualTo(withoutTimers(whole));
      assertThat(Replica.snapshot(restored))
          .as("seed %s", seed)
          .isEqualTo(Replica.snapshot(whole))
          .isEqualTo(original.snapshot());
      replies.forEach(reply -> seen.merge(reply.getStatus(), 1, Integer::sum));
    }
    // The histories must cause every kind of reply, or this test would prove little.
    assertThat(seen)
        .containsKeys(
            ServiceReply.Status.OK,
            ServiceReply.Status.NOT_FOUND,
            ServiceReply.Status.BUSY,
            ServiceReply.Status.INVALID);
  }

  @Test
  void snapshotDoesNotChangeWhileLaterCommandsAreApplied() throws IOException {
    RandomHistory history = new RandomHistory(1);
    MachineState state = history.play(COMMANDS).machine.state();
    byte[] before = history.replica.snapshot();
    history.play(2 * COMMANDS);
    assertThat(history.replica.snapshot()).isNotEqualTo(before);
    ByteArrayOutputStream written = new ByteArrayOutputStream();
    ServiceSnapshots.write(List.of(state), written);
    assertThat(written.toByteArray()).isEqualTo(before);
  }

  @Test
  void restoredStateSharesWhatIsUnchangedWithTheOldState() throws IOException {
    int compared = 0;
    for (int seed = 0; seed < 10; seed++) {
      Replica replica = new RandomHistory(seed).play(COMMANDS);
      List<Object> before = payloads(replica.machine.state());
      Replica.restore(replica.machine, replica.snapshot());
      assertThat(payloads(replica.machine.state()))
          .zipSatisfy(before, (restored, old) -> assertThat(restored).isSameAs(old));
      compared += before.size();
    }
    assertThat(compared).isGreaterThan(100);
  }

  /** Returns the parts of a state that can be large. */
  private static List<Object> payloads(MachineState state) {
    List<Object> all = new ArrayList<>();
    state.ended().forEach(ended -> all.add(ended.value()));
    for (var object : state.objects()) {
      object.value().values().forEach(value -> all.add(value.value()));
      object.value().promises().forEach(promise -> all.add(promise.value()));
    }
    for (var invocations : List.of(state.running(), state.histories())) {
      for (var invocation : invocations) {
        invocation.value().journal().entries().forEach(entry -> all.add(entry.value().content()));
      }
    }
    return all;
  }

  @Test
  void everyTruncatedSnapshotIsRefusedAndTheStateKept() throws IOException {
    byte[] snapshot = new RandomHistory(2).play(40).snapshot();
    ServiceMachine machine = restored(snapshot);
    for (int length = 0; length < snapshot.length; length++) {
      assertRefused(machine, Arrays.copyOf(snapshot, length));
    }
    assertThat(Replica.snapshot(machine)).isEqualTo(snapshot);
  }

  @Test
  @Tag("slow")
  void everyFlippedBitIsFoundAndTheStateKept() throws IOException {
    byte[] snapshot = new RandomHistory(2).play(40).snapshot();
    ServiceMachine machine = restored(snapshot);
    for (int bit = 0; bit < 8 * snapshot.length; bit++) {
      byte[] damaged = snapshot.clone();
      damaged[bit / 8] ^= (byte) (1 << bit % 8);
      assertRefused(machine, damaged);
    }
    assertThat(Replica.snapshot(machine)).isEqualTo(snapshot);
  }

  private static void assertRefused(ServiceMachine machine, byte[] snapshot) {
    assertThatThrownBy(() -> Replica.restore(machine, snapshot))
        .isInstanceOf(IOException.class)
        .hasMessageMatching("(?s)snapshot (ends|is damaged).*");
  }

  private static ServiceMachine restored(byte[] snapshot) throws IOException {
    ServiceMachine machine = new ServiceMachine(Replica.SMALL, new ReferenceSuspensionRules());
    Replica.restore(machine, snapshot);
    return machine;
  }

  private static List<ServiceReply> apply(ServiceMachine machine, List<LogEntry> log) {
    List<ServiceReply> replies = new ArrayList<>();
    for (LogEntry entry : log) {
      replies.add(machine.apply(entry.command(), entry.time()));
    }
    return replies;
  }

  private static List<ServiceEvent> withoutTimers(ServiceMachine machine) {
    return machine.takeEvents().stream()
        .filter(event -> !(event instanceof ServiceEvent.NextDue))
        .toList();
  }
}
