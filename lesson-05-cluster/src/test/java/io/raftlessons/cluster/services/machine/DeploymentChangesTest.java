package io.raftlessons.cluster.services.machine;

import static io.raftlessons.cluster.services.machine.ServiceMessages.error;
import static io.raftlessons.cluster.services.machine.ServiceMessages.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.log.RuleLevel;
import io.raftlessons.cluster.services.wire.Control.Action;
import io.raftlessons.cluster.services.wire.Deployment;
import io.raftlessons.cluster.services.wire.Invoke;
import io.raftlessons.cluster.services.wire.RemoveDeployment;
import io.raftlessons.cluster.services.wire.Service;
import io.raftlessons.cluster.services.wire.ServiceCommand;
import io.raftlessons.cluster.services.wire.ServiceReply;
import io.raftlessons.cluster.services.wire.ServiceReply.Status;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which calls follow a new deployment, and which ones prevent a removal. */
class DeploymentChangesTest {
  private static final long MONTH = 30 * 86_400_000L;

  private final Replica replica = new Replica();

  @BeforeEach
  void useLatestRules() {
    RuleLevel.LATEST.writeTo(replica.room).setRetention(60_000).setOutputBytes(1 << 20);
  }

  @Test
  void delayedCallMovesToANewDeploymentAndKeepsItsTime() {
    String id = delayed();
    replica.register("dp_2");
    assertThat(replica.statusOf(id).getDeployment()).isEqualTo("dp_2");
    assertThat(remove("dp_1").getStatus()).isEqualTo(Status.OK);
    assertThat(replica.nextDue).isEqualTo(MONTH);
    replica.passTo(MONTH);
    assertThat(replica.start(id).deployment().getId()).isEqualTo("dp_2");
  }

  @Test
  void queuedPausedAndFailedCallsWithoutStepsDoNotPreventARemoval() {
    String failed = replica.callAndStart("Counter/a/add");
    replica.fail(failed, "connection refused");
    String queued = replica.call("Counter/a/add");
    String paused = replica.call("Greeter/greet");
    replica.control(paused, Action.PAUSE, "");
    replica.register("dp_2");

    assertThat(remove("dp_1").getStatus()).isEqualTo(Status.OK);
    assertThat(List.of(failed, queued, paused))
        .map(id -> replica.machine.invocation(id).orElseThrow())
        .map(call -> call.activity() + " " + call.state().getDeployment())
        .containsExactly("backing-off dp_2", "waiting dp_2", "paused dp_2");
  }

  @Test
  void callThatIsRunningOrHasAStepKeepsItsDeployment() {
    String id = replica.callAndStart("Greeter/greet");
    replica.register("dp_2");
    assertThat(remove("dp_1").getText()).contains(id + " needs deployment dp_1");
    replica.tell(id, run(1), error("the bank is closed"));
    replica.register("dp_3");
    assertThat(remove("dp_1").getText()).contains(id + " needs deployment dp_1");
  }

  @ParameterizedTest
  @CsvSource({"V0_8, dp_1", "V0_9, dp_2"})
  void callThatHasWaitedForASlotBeginsWithTheNewDeploymentFrom09On(
      RuleLevel level, String deployment) {
    level.writeTo(replica.room);
    String id = replica.call("Greeter/greet");
    replica.register("dp_2");
    assertThat(replica.start(id).deployment().getId()).isEqualTo(deployment);
    replica.register("dp_3");
    replica.tell(id, run(1));
    replica.lead(2);
    assertThat(replica.start(id).deployment().getId()).isEqualTo(deployment);
  }

  @Test
  void attemptWhoseDeploymentIsRemovedBeforeItsFirstStepBeginsAgain() {
    String id = replica.call("Greeter/greet");
    replica.register("dp_2");
    replica.start(id);
    assertThat(remove("dp_2").getStatus()).isEqualTo(Status.OK);
    replica.events.clear();

    assertThat(replica.tell(id, run(1)).getText()).isEqualTo("deployment dp_2 was removed");
    assertThat(replica.journalSize(id)).isEqualTo(1);
    assertThat(replica.takeReady()).containsExactly(id);
    assertThat(replica.start(id).deployment().getId()).isEqualTo("dp_1");
  }

  @Test
  void delayedCallReturnsToTheEarlierDeploymentButKeepsTheLastOne() {
    replica.register("dp_2");
    String id = delayed();
    assertThat(remove("dp_2").getStatus()).isEqualTo(Status.OK);
    assertThat(remove("dp_1").getText()).contains(id + " needs deployment dp_1");
  }

  @ParameterizedTest
  @CsvSource({"SERVICE, other", "VIRTUAL_OBJECT, greet"})
  void delayedCallStaysIfTheNewDeploymentCannotRunIt(Service.Type type, String handler) {
    String id = delayed();
    Service.Builder greeter = Service.newBuilder().setName("Greeter").setType(type);
    greeter.addHandlersBuilder().setName(handler);
    replica.register(Deployment.newBuilder().setId("dp_2").addServices(greeter).build());
    assertThat(remove("dp_1").getText()).contains(id + " needs deployment dp_1");
    replica.passTo(MONTH);
    assertThat(replica.start(id).deployment().getId()).isEqualTo("dp_1");
  }

  @Test
  void delayedCallHoldsItsDeploymentOnlyUnderTheRulesOf08() {
    RuleLevel.V0_8.writeTo(replica.room);
    String id = delayed();
    replica.register("dp_2");
    assertThat(remove("dp_1").getText()).contains(id + " needs deployment dp_1");
    useLatestRules();
    assertThat(remove("dp_1").getStatus()).isEqualTo(Status.OK);
    assertThat(replica.statusOf(id).getDeployment()).isEqualTo("dp_2");
  }

  private String delayed() {
    Invoke options = Invoke.newBuilder().setNotBefore(MONTH).build();
    return replica.apply(replica.invoke("Greeter/greet", options)).getId();
  }

  private ServiceReply remove(String id) {
    return replica.apply(
        ServiceCommand.newBuilder().setRemoveDeployment(RemoveDeployment.newBuilder().setId(id)));
  }
}
