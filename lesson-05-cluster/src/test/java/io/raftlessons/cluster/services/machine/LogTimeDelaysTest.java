package io.raftlessons.cluster.services.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.log.RuleLevel;
import io.raftlessons.cluster.services.wire.Invoke;
import io.raftlessons.cluster.services.wire.Usage;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Tests stored delays in an upgrade while log time lags by a night. */
class LogTimeDelaysTest {
  private static final long DELAY = 30 * 60_000;
  private static final long NIGHT = 8 * 3_600_000;

  private final Replica replica = new Replica();

  @Test
  void clientsDelayKeepsItsLengthWhenQuorumTimeBegins() throws IOException {
    String id = delayedCall(RuleLevel.V0_7, "");
    upgrade(RuleLevel.V0_9);
    replica.room.setConvertsDelays(replica.machine.mustConvertDelays(replica.room.build()));
    pass(0);
    assertThat(replica.machine.mustConvertDelays(replica.room.build())).isFalse();
    pass(0); // The leader has stamped this record before it applied the first one.
    replica.room.clearConvertsDelays();

    Replica.restore(replica.machine, replica.snapshot());
    pass(DELAY - 1);
    assertThat(replica.machine.start(id)).isEmpty();
    pass(1);
    assertThat(replica.takeReady()).containsExactly(id);
  }

  @Test
  void handlersDelayIsNotConverted() {
    String id = delayedCall(RuleLevel.V0_7, "inv_caller");
    upgrade(RuleLevel.V0_9);
    replica.room.setConvertsDelays(true);
    pass(0);
    assertThat(replica.takeReady()).containsExactly(id);
  }

  @Test
  void idlePartitionAsksForTheConversionBeforeADelayEnds() {
    delayedCall(RuleLevel.V0_7, "");
    RuleLevel.V0_9.writeTo(replica.room).setQuorumTime(replica.time + 1);
    Usage others = Usage.getDefaultInstance();
    assertThat(replica.machine.isOutdated(replica.time, replica.room.build(), others)).isTrue();
  }

  @Test
  void delayInQuorumTimeNeedsNoConversion() {
    replica.room.setQuorumTime(replica.time);
    delayedCall(RuleLevel.V0_8, "");
    upgrade(RuleLevel.V0_9);
    assertThat(replica.machine.mustConvertDelays(replica.room.build())).isFalse();
  }

  @Test
  void leaderAsksForTheConversionAfterItHasStartedFromASnapshotOfVersion07() throws IOException {
    delayedCall(RuleLevel.V0_7, "");
    Replica.restore(replica.machine, replica.snapshot());
    upgrade(RuleLevel.INITIAL);
    assertThat(replica.machine.mustConvertDelays(replica.room.build())).isTrue();
  }

  @Test
  void leaderAsksForNoConversionAfterASnapshotOfLevel017HasReplacedItsState() throws IOException {
    replica.room.setQuorumTime(replica.time);
    delayedCall(RuleLevel.V0_17, "");
    byte[] snapshot = replica.snapshot();
    delayedCall(RuleLevel.V0_7, "");
    Replica.restore(replica.machine, snapshot);
    upgrade(RuleLevel.V0_17);
    assertThat(replica.machine.mustConvertDelays(replica.room.build())).isFalse();
  }

  /** A partition without services would otherwise get a record each second, forever. */
  @Test
  void leaderAsksForNoConversionAfterASnapshotWithoutCalls() {
    replica.machine.restore(MachineState.EMPTY);
    upgrade(RuleLevel.INITIAL);
    assertThat(replica.machine.mustConvertDelays(replica.room.build())).isFalse();
  }

  private String delayedCall(RuleLevel level, String caller) {
    level.writeTo(replica.room).setRetention(NIGHT).setOutputBytes(1 << 20);
    Invoke delayed =
        Invoke.newBuilder().setNotBefore(replica.time + DELAY).setCaller(caller).build();
    return replica.apply(replica.invoke("Greeter/greet", delayed)).getId();
  }

  private void upgrade(RuleLevel level) {
    level.writeTo(replica.room).setQuorumTime(replica.time + NIGHT);
  }

  private void pass(long millis) {
    replica.room.setQuorumTime(replica.room.getQuorumTime() + millis);
    replica.passTo(replica.time + millis);
  }
}
