package io.raftlessons.cluster.services.machine;

import static io.raftlessons.cluster.services.machine.ServiceMessages.run;
import static io.raftlessons.cluster.services.machine.ServiceMessages.setState;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.services.ServiceEvent;
import io.raftlessons.cluster.services.wire.Deployment;
import io.raftlessons.cluster.services.wire.Handler;
import io.raftlessons.cluster.services.wire.Lead;
import io.raftlessons.cluster.services.wire.PutDeployment;
import io.raftlessons.cluster.services.wire.RemoveDeployment;
import io.raftlessons.cluster.services.wire.Service;
import io.raftlessons.cluster.services.wire.ServiceCommand;
import io.raftlessons.cluster.services.wire.ServiceReply;
import io.raftlessons.cluster.services.wire.ServiceReply.Status;
import java.util.List;
import org.junit.jupiter.api.Test;

class DeploymentsTest {
  private final Replica replica = new Replica();

  @Test
  void newDeploymentTakesNewCallsAndRunningCallsStay() {
    String running = replica.callAndStart("Greeter/greet");
    replica.tell(running, run(1));
    assertThat(replica.register("dp_2").getDeployment().getServices(0).getRevision()).isEqualTo(2);

    replica.fail(running, "connection reset");
    replica.passTo(replica.nextDue);
    assertThat(replica.start(running).deployment().getId()).isEqualTo("dp_1");
    assertThat(replica.start(replica.call("Greeter/greet")).deployment().getId()).isEqualTo("dp_2");
  }

  @Test
  void callThatHasNotGotAnywhereIsRetriedWithTheNewDeployment() {
    String id = replica.callAndStart("Greeter/greet");
    replica.fail(id, "connection refused");
    replica.register("dp_2");
    replica.passTo(replica.nextDue);
    assertThat(replica.start(id).deployment().getId()).isEqualTo("dp_2");
  }

  @Test
  void callThatWaitsForTheLockBeginsWithTheNewDeployment() {
    String first = replica.call("Counter/a/add");
    String second = replica.call("Counter/a/add");
    replica.start(first);
    replica.register("dp_2");
    replica.finish(first, "1");
    assertThat(replica.start(second).deployment().getId()).isEqualTo("dp_2");
  }

  @Test
  void repeatedRegistrationChangesNothing() {
    replica.events.clear();
    ServiceReply repeated = replica.register("dp_1");
    assertThat(repeated.getCreated()).isFalse();
    assertThat(repeated.getDeployment().getServices(0).getRevision()).isEqualTo(1);
    assertThat(replica.events).isEmpty();
  }

  @Test
  void olderDeploymentThatIsRegisteredAgainTakesNewCalls() {
    replica.register("dp_2");
    replica.register("dp_1");
    assertThat(replica.start(replica.call("Greeter/greet")).deployment().getId()).isEqualTo("dp_1");
  }

  @Test
  void knownAddressKeepsItsCodeUnlessTheOperatorReplacesIt() {
    Deployment changed = greeter(Service.Type.SERVICE, "greet");
    PutDeployment.Builder put = PutDeployment.newBuilder().setDeployment(changed).setKeep(true);
    ServiceReply kept = register(put);
    assertThat(kept.getStatus()).isEqualTo(Status.OK);
    assertThat(kept.getDeployment().getServicesCount()).isEqualTo(3);

    assertThat(register(put.setKeep(false)).getDeployment().getServicesCount()).isEqualTo(1);
  }

  @Test
  void serviceThatBecomesAnObjectOrLosesHandlersIsRefused() {
    PutDeployment.Builder put = PutDeployment.newBuilder().setCompatible(true);
    Deployment object =
        greeter(Service.Type.VIRTUAL_OBJECT, "greet").toBuilder().setId("a").build();
    ServiceReply refused = register(put.setDeployment(object));
    assertThat(refused.getStatus()).isEqualTo(Status.CONFLICT);
    assertThat(refused.getText())
        .isEqualTo(
            "Greeter is a SERVICE, and the new deployment has a VIRTUAL_OBJECT of this name");

    Deployment smaller =
        greeter(Service.Type.SERVICE, "greet", "relay", "refuse", "stumble", "later").toBuilder()
            .setId("b")
            .build();
    assertThat(register(put.setDeployment(smaller)).getText())
        .isEqualTo("the new deployment of Greeter lacks the handlers approval, flaky");
    assertThat(register(put.setCompatible(false)).getStatus()).isEqualTo(Status.OK);
  }

  @Test
  void planOfARegistrationChangesNothing() {
    byte[] before = replica.snapshot();
    PutDeployment put =
        PutDeployment.newBuilder().setDeployment(Replica.deployment("dp_2")).build();
    ServiceReply planned = replica.machine.plan(put);
    assertThat(planned.getCreated()).isTrue();
    assertThat(planned.getDeployment().getServices(0).getRevision()).isEqualTo(2);
    assertThat(replica.snapshot()).isEqualTo(before);
  }

  /** Returns the deployment dp_1 with other code. */
  private static Deployment greeter(Service.Type type, String... handlers) {
    Service.Builder service = Service.newBuilder().setName("Greeter").setType(type);
    for (String handler : handlers) {
      service.addHandlers(Handler.newBuilder().setName(handler));
    }
    return Deployment.newBuilder().setId("dp_1").addServices(service).build();
  }

  private ServiceReply register(PutDeployment.Builder put) {
    return replica.apply(ServiceCommand.newBuilder().setPutDeployment(put));
  }

  @Test
  void deploymentCannotBeRemovedWhileAnInvocationNeedsIt() {
    replica.register("dp_2");
    String id = replica.call("Greeter/greet");
    assertThat(remove("dp_2").getText())
        .isEqualTo("invocation " + id + " needs deployment dp_2; wait for its end or kill it");
    replica.kill(id);
    assertThat(remove("dp_2").getStatus()).isEqualTo(Status.OK);
    assertThat(replica.start(replica.call("Greeter/greet")).deployment().getId()).isEqualTo("dp_1");
    assertThat(remove("dp_2").getStatus()).isEqualTo(Status.NOT_FOUND);
  }

  @Test
  void incompleteDeploymentIsRefused() {
    assertThat(replica.register(Deployment.newBuilder().setId("dp_3").build()).getStatus())
        .isEqualTo(Status.INVALID);
  }

  @Test
  void machineStaysEmptyUntilAServiceIsRegistered() {
    ServiceMachine machine = new ServiceMachine(Limits.defaults(), new ReferenceSuspensionRules());
    ServiceCommand lead =
        ServiceCommand.newBuilder().setEpoch(7).setLead(Lead.getDefaultInstance()).build();
    assertThat(machine.apply(lead, 1_000).getStatus()).isEqualTo(Status.OK);
    assertThat(machine.takeEvents()).contains(new ServiceEvent.Led(7, List.of()));
    assertThat(machine.apply(replica.invoke("Greeter/greet").build(), 1_000).getStatus())
        .isEqualTo(Status.NOT_FOUND);
    assertThat(machine.isEmpty()).isTrue();
  }

  @Test
  void stateOfAnObjectStaysWhenItsServiceIsRegisteredAgain() {
    String id = replica.callAndStart("Counter/a/add");
    replica.tell(id, setState("count", "1"));
    replica.finish(id, "1");
    replica.register("dp_2");
    assertThat(
            Replica.startMessage(replica.start(replica.call("Counter/a/add")))
                .getStateMap(0)
                .getValue()
                .toStringUtf8())
        .isEqualTo("1");
  }

  private ServiceReply remove(String id) {
    return replica.apply(
        ServiceCommand.newBuilder().setRemoveDeployment(RemoveDeployment.newBuilder().setId(id)));
  }
}
