package io.raftlessons.cluster.services.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.services.wire.ChangeService;
import io.raftlessons.cluster.services.wire.Invoke;
import io.raftlessons.cluster.services.wire.ServiceCommand;
import io.raftlessons.cluster.services.wire.ServiceReply;
import io.raftlessons.cluster.services.wire.ServiceReply.Status;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Tests how long a call with an idempotency key is remembered. */
class IdempotencyKeysTest {
  private static final Invoke KEY = Invoke.newBuilder().setIdempotencyKey("order-7").build();

  private final Replica replica = new Replica();

  private ServiceReply keepOutputs(String service, long millis) {
    return replica.apply(
        ServiceCommand.newBuilder()
            .setChangeService(
                ChangeService.newBuilder().setService(service).setIdempotencyRetention(millis)));
  }

  private String callAndFinish() {
    String id = replica.apply(replica.invoke("Counter/a/add", KEY)).getId();
    replica.start(id);
    replica.finish(id, "1");
    return id;
  }

  @Test
  void keyCanBeUsedAgainAfterTheRetentionOfTheService() {
    keepOutputs("Counter", 5_000);
    ServiceCommand.Builder invoke = replica.invoke("Counter/a/add", KEY);
    String first = replica.apply(invoke).getId();
    replica.start(first);
    replica.finish(first, "1");

    replica.passTo(replica.time + 4_999);
    assertThat(replica.apply(replica.invoke("Counter/a/add", KEY)).getId()).isEqualTo(first);
    replica.passTo(replica.time + 1);
    ServiceReply second = replica.apply(replica.invoke("Counter/a/add", KEY));
    assertThat(second.getCreated()).isTrue();

    // The ingress may repeat the command of the first call even then.
    assertThat(replica.apply(invoke).getCreated()).isFalse();
    assertThat(replica.textOf(first)).isEqualTo("1");
  }

  @Test
  void latestCallKeepsTheKeyWhenEarlierOnesAreDeletedOrRestored() throws IOException {
    keepOutputs("Counter", 5_000);
    for (int i = 0; i < 8; i++) {
      callAndFinish();
      replica.passTo(replica.time + 5_000);
    }
    String latest = callAndFinish();
    Replica.restore(replica.machine, replica.snapshot());
    assertThat(replica.machine.find("Counter", "a", "add", "order-7")).contains(latest);

    keepOutputs("Counter", Limits.defaults().keyedRetentionMillis());
    replica.passTo(replica.time + 5_000);
    String longer = callAndFinish();
    replica.passTo(replica.time + Limits.defaults().outputRetentionMillis());
    assertThat(replica.machine.output(latest)).isEmpty();
    assertThat(replica.machine.find("Counter", "a", "add", "order-7")).contains(longer);
  }

  @Test
  void settingsOfAnUnknownServiceCannotChange() {
    assertThat(keepOutputs("Nobody", 1).getStatus()).isEqualTo(Status.NOT_FOUND);
  }
}
