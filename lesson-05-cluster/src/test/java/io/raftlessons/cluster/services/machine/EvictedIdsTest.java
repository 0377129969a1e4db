package io.raftlessons.cluster.services.machine;

import static io.raftlessons.cluster.services.machine.ServiceMessages.attach;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.log.RuleLevel;
import io.raftlessons.cluster.services.protocol.wire.Completion;
import io.raftlessons.cluster.services.wire.Control.Action;
import io.raftlessons.cluster.services.wire.Invoke;
import io.raftlessons.cluster.services.wire.ServiceReply.Status;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the answers for calls whose outputs were evicted, and whose ids no key keeps known. */
class EvictedIdsTest {
  private static final long RETENTION = Replica.SMALL.outputRetentionMillis();

  private final Replica replica = new Replica(Replica.SMALL);

  EvictedIdsTest() {
    // Each record evicts all outputs.
    RuleLevel.LATEST.writeTo(replica.room).setRetention(10 * RETENTION).setShrinkOutputs(true);
  }

  private String evicted(Invoke.Builder options) {
    String id = replica.apply(replica.invoke("Greeter/greet", options.build())).getId();
    replica.start(id);
    replica.finish(id, "");
    replica.passTo(replica.time);
    return id;
  }

  /** Returns the error that a handler gets if it attaches to a call. */
  private int errorOf(String id) {
    String caller = replica.begin("Greeter/relay");
    replica.tell(caller, attach(1, id));
    Completion result =
        Replica.parse(
            Completion.getDefaultInstance(), replica.takeNotified(caller).get(0).content());
    return result.getFailure().getCode();
  }

  @ParameterizedTest
  @CsvSource({"V0_17, 404", "V0_20, 410"})
  void evictedCallWithoutAKeyIsKnownUntilItExpiresFromLevel020On(RuleLevel level, int error)
      throws IOException {
    level.writeTo(replica.room);
    String id = evicted(Invoke.newBuilder());
    Replica.restore(replica.machine, replica.snapshot());
    replica.time += RETENTION - 1;
    assertThat(errorOf(id)).isEqualTo(error);
    assertThat(errorOf(replica.newId("Greeter", ""))).isEqualTo(404);
    assertThat(replica.machine.keys().size()).isZero();
    replica.time++;
    assertThat(errorOf(id)).isEqualTo(404);
  }

  @Test
  void evictedCallIsKnownAfterItsShortKeyHasExpired() {
    String id = evicted(Invoke.newBuilder().setIdempotencyKey("k").setRetention(1_000));
    replica.time += 1_000;
    assertThat(errorOf(id)).isEqualTo(410);
  }

  @Test
  void purgeForgetsAnEvictedId() {
    String id = evicted(Invoke.newBuilder());
    assertThat(replica.control(id, Action.PURGE, "").getStatus()).isEqualTo(Status.OK);
    assertThat(errorOf(id)).isEqualTo(404);
  }

  @Test
  void unknownIdsGetError410UntilTheLastIdWithoutRoomExpires() throws IOException {
    long room = Replica.SMALL.maxEvictedIds(1);
    for (int number = 0; number < room; number++) {
      evicted(Invoke.newBuilder());
    }
    String unknown = replica.newId("Greeter", "");
    assertThat(errorOf(unknown)).isEqualTo(404);

    replica.time += 2_000;
    String last = evicted(Invoke.newBuilder());
    Replica.restore(replica.machine, replica.snapshot());
    assertThat(replica.machine.state().evicted().table().size()).isEqualTo(room);
    replica.time += RETENTION - 1;
    assertThat(errorOf(last)).isEqualTo(410);
    assertThat(errorOf(unknown)).isEqualTo(410);
    assertThat(errorOf("no id")).isEqualTo(404);
    assertThat(replica.kill(unknown).getStatus()).isEqualTo(Status.GONE);
    replica.time++;
    assertThat(errorOf(unknown)).isEqualTo(404);
  }
}
