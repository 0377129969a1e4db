package io.raftlessons.cluster.services.machine;

import static io.raftlessons.cluster.services.machine.ServiceMessages.attach;
import static io.raftlessons.cluster.services.machine.ServiceMessages.call;
import static io.raftlessons.cluster.services.machine.ServiceMessages.error;
import static io.raftlessons.cluster.services.machine.ServiceMessages.getPromise;
import static io.raftlessons.cluster.services.machine.ServiceMessages.sleep;
import static io.raftlessons.cluster.services.machine.ServiceMessages.suspension;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.protocol.wire.Suspension;
import io.raftlessons.cluster.services.wire.Control.Action;
import io.raftlessons.cluster.services.wire.Invoke;
import java.util.List;
import org.junit.jupiter.api.Test;

class WaitTest {
  private final Replica replica = new Replica();

  private List<Wait> waits(String id) {
    return Wait.of(replica.machine.invocation(id).orElseThrow());
  }

  private List<String> texts(String id) {
    return waits(id).stream().map(Wait::text).toList();
  }

  private String started(String target, Frame... frames) {
    String id = replica.callAndStart(target);
    replica.tell(id, frames);
    return id;
  }

  @Test
  void runningCallWaitsForEachCommandWithoutAResult() {
    String other = replica.call("Greeter/greet");
    String id =
        started(
            "Signup/anna/run",
            sleep(1, 2_000),
            sleep(2, 60_000),
            getPromise(3, "ok"),
            call(4, "Counter/anna/add"),
            attach(6, other));
    replica.passTo(2_000);

    assertThat(texts(id))
        .containsExactly(
            "a sleep until 1970-01-01T00:01:00Z",
            "the promise 'ok'",
            "the callee 'Counter/anna/add'",
            "an attached call '" + other + "'");
    assertThat(waits(id)).map(Wait::publicName).containsExactly("", "ok", "Counter/add", "");
  }

  @Test
  void suspendedCallWaitsOnlyForWhatItsServiceHasNamed() {
    String id = started("Greeter/greet", sleep(1, 60_000), sleep(2, 120_000), suspension(2));
    assertThat(texts(id)).containsExactly("a sleep until 1970-01-01T00:02:00Z");
  }

  @Test
  void awakeablesAndNamedSignalsAreWaitsButTheCancellationIsNone() {
    Suspension.Builder signals =
        Suspension.newBuilder()
            .addWaitingSignals(1)
            .addWaitingSignals(17)
            .addWaitingNamedSignals("go");
    String id = started("Greeter/greet", Frame.of(MessageType.SUSPENSION, signals.build()));
    assertThat(texts(id)).containsExactly("an awakeable", "the signal 'go'");
  }

  @Test
  void callThatHasNotBegunWaitsForItsStartOrItsLock() {
    Invoke later = Invoke.newBuilder().setNotBefore(60_000).build();
    assertThat(texts(replica.apply(replica.invoke("Greeter/greet", later)).getId()))
        .containsExactly("the scheduled start at 1970-01-01T00:01:00Z");

    assertThat(texts(replica.call("Counter/anna/add")))
        .containsExactly("the next step of the handler");
    String second = replica.call("Counter/anna/add");
    assertThat(texts(second)).containsExactly("the lock of 'Counter/anna'");
    assertThat(waits(second)).map(Wait::publicName).containsExactly("Counter");
  }

  @Test
  void failedCallWaitsForItsRetryThenForAResumeAndAfterItsEndForNothing() {
    String id = started("Greeter/greet", error("down"));
    assertThat(texts(id)).containsExactly("a retry at 1970-01-01T00:00:01Z");
    replica.control(id, Action.PAUSE, "");
    assertThat(texts(id)).containsExactly("an operator's resume");
    replica.kill(id);
    assertThat(texts(id)).isEmpty();
  }
}
