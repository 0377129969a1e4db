package io.raftlessons.cluster.services.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.log.RuleLevel;
import io.raftlessons.cluster.services.wire.Invoke;
import io.raftlessons.cluster.services.wire.ServiceReply;
import io.raftlessons.cluster.services.wire.Usage;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests timers and keys while log time and quorum time differ. */
class ClockJumpsTest {
  private static final long HOUR = 3_600_000;
  private static final long NIGHT = 8 * HOUR;

  private final Replica replica = new Replica();

  @BeforeEach
  void startWithEqualTimes() {
    RuleLevel.LATEST.writeTo(replica.room).setRetention(HOUR).setOutputBytes(1 << 20);
    replica.room.setQuorumTime(replica.time);
    pass(100 * HOUR);
  }

  @ParameterizedTest
  @ValueSource(longs = {NIGHT, -NIGHT})
  void newSleepLastsAsLongAsAsked(long lag) throws IOException {
    jump(lag);
    String id = replica.begin("Greeter/greet");
    replica.tell(id, ServiceMessages.sleep(1, now() + 1_000), ServiceMessages.suspension(1));
    assertReadyAfter(id, 1_000);
  }

  @ParameterizedTest
  @ValueSource(longs = {NIGHT, -NIGHT})
  void newDelayLastsAsLongAsAsked(long lag) throws IOException {
    jump(lag);
    String id = call(Invoke.newBuilder().setNotBefore(now() + 1_000)).getId();
    assertThat(replica.statusOf(id).getCreated()).isEqualTo(now());
    assertReadyAfter(id, 1_000);
  }

  @ParameterizedTest
  @ValueSource(longs = {NIGHT, -NIGHT})
  void retryBeginsOnceAfterItsDelay(long lag) throws IOException {
    jump(lag);
    String id = replica.begin("Greeter/greet");
    replica.fail(id, "refused");
    assertReadyAfter(id, 500);
    pass(HOUR);
    assertThat(replica.takeReady()).isEmpty();
  }

  @Test
  void backwardJumpAtMostDoublesARetryDelay() {
    String id = replica.begin("Greeter/greet");
    replica.fail(id, "refused");
    jump(-NIGHT);
    pass(1_000);
    assertThat(replica.takeReady()).containsExactly(id);
  }

  @Test
  void timerThatBecameDueDuringASuspendAsksForARecordAndFires() {
    String id = call(Invoke.newBuilder().setNotBefore(now() + HOUR)).getId();
    assertThat(needsRecord()).isFalse();
    jump(NIGHT);
    assertThat(needsRecord()).isTrue();
    pass(0);
    assertThat(replica.takeReady()).containsExactly(id);
  }

  @Test
  void jumpDoesNotDiscardAnInputThatIsArriving() {
    String id = call(Invoke.newBuilder().setMissing(10)).getId();
    jump(NIGHT);
    pass(0);
    assertThat(replica.machine.invocation(id)).isPresent();
  }

  @Test
  void jumpOfTheClocksExpiresNoKey() {
    finishKeyedCall();
    jump(NIGHT);
    assertThat(keyedCall().getCreated()).isFalse();
  }

  @Test
  void keyKeepsItsRetentionWhenARestartEndsTheLag() {
    jump(NIGHT);
    finishKeyedCall();
    replica.passTo(now());
    pass(HOUR - 1);
    assertThat(keyedCall().getCreated()).isFalse();
    pass(1);
    assertThat(keyedCall().getCreated()).isTrue();
  }

  private void assertReadyAfter(String id, long millis) throws IOException {
    assertThat(replica.nextDue).isEqualTo(now() + millis);
    Replica.restore(replica.machine, replica.snapshot());
    pass(millis - 1);
    assertThat(replica.machine.start(id)).isEmpty();
    pass(1);
    assertThat(replica.takeReady()).containsExactly(id);
  }

  private boolean needsRecord() {
    return replica.machine.isOutdated(
        replica.time, replica.room.build(), Usage.getDefaultInstance());
  }

  private void finishKeyedCall() {
    String id = keyedCall().getId();
    replica.start(id);
    replica.finish(id, "paid");
  }

  private ServiceReply keyedCall() {
    return call(Invoke.newBuilder().setIdempotencyKey("payment"));
  }

  private ServiceReply call(Invoke.Builder options) {
    return replica.apply(replica.invoke("Greeter/greet", options.build()));
  }

  private long now() {
    return replica.room.getQuorumTime();
  }

  private void jump(long millis) {
    replica.room.setQuorumTime(now() + millis);
  }

  private void pass(long millis) {
    jump(millis);
    replica.passTo(replica.time + millis);
  }
}
