package io.raftlessons.cluster.services.sim;

import io.raftlessons.cluster.services.machine.Limits;
import io.raftlessons.cluster.services.wire.Deployment;
import io.raftlessons.cluster.services.wire.Handler;
import io.raftlessons.cluster.services.wire.PutDeployment;
import io.raftlessons.cluster.services.wire.RetryPolicy;
import io.raftlessons.cluster.services.wire.Service;
import io.raftlessons.cluster.services.wire.ServiceCommand;
import io.raftlessons.sim.SimRandom;
import java.time.Duration;

/** Describes the scripted services to the servers, with short timeouts. */
final class Deployments {
  private final Handler.Builder times;
  private final boolean hasWorkflow;

  Deployments(SimRandom random, boolean hasWorkflow) {
    this.hasWorkflow = hasWorkflow;
    times =
        Handler.newBuilder()
            .setInactivityTimeout(random.between(5, random.chance(0.5) ? 30 : 300))
            .setAbortTimeout(random.between(250, 500))
            .setRetryPolicy(
                RetryPolicy.newBuilder()
                    .setInitialInterval(random.between(1, 50))
                    .setFactor(2)
                    .setMaxInterval(200));
  }

  /** Uses the usual abort timeout, with which the leader cuts no stream during a long closure. */
  void useDefaultAbortTimeout() {
    times.clearAbortTimeout();
  }

  /** Uses the usual timeouts, with which no handler suspends for inactivity. */
  void useDefaultTimeouts() {
    times.clearInactivityTimeout().clearAbortTimeout();
  }

  ServiceCommand first() {
    return deployment("first");
  }

  ServiceCommand second() {
    return deployment("second");
  }

  /** Returns a deployment whose attempts may be silent for minutes. */
  ServiceCommand patient() {
    useDefaultTimeouts();
    return deployment("patient");
  }

  /** Returns a deployment with only the {@link AbandoningHandler}. */
  static ServiceCommand abandoning(Duration inactivity) {
    Service.Builder service =
        Service.newBuilder().setName(AbandoningHandler.SERVICE).setType(Service.Type.SERVICE);
    for (String name : AbandoningHandler.HANDLERS) {
      service.addHandlers(
          Handler.newBuilder().setName(name).setInactivityTimeout(inactivity.toMillis()));
    }
    return put(withoutServices("abandoning").addServices(service));
  }

  /** Returns a deployment with only the {@link ApprovalWorkflow}. */
  ServiceCommand approvals(long retentionMillis) {
    times.setRetention(retentionMillis);
    Service.Builder service =
        Service.newBuilder()
            .setName(ApprovalWorkflow.SERVICE)
            .setType(Service.Type.WORKFLOW)
            .addHandlers(handler(ApprovalWorkflow.PAY, Handler.Type.WORKFLOW));
    for (String name : ApprovalWorkflow.SHARED_HANDLERS) {
      service.addHandlers(handler(name, Handler.Type.SHARED));
    }
    return put(withoutServices("approvals").addServices(service));
  }

  private static Deployment.Builder withoutServices(String name) {
    return Deployment.newBuilder()
        .setId("dp_" + name)
        .setUri("http://services/" + name)
        .setMinProtocolVersion(5)
        .setMaxProtocolVersion(6);
  }

  private ServiceCommand deployment(String name) {
    Deployment.Builder deployment = withoutServices(name);
    for (String service : Program.Target.SERVICES) {
      boolean keyed = !service.equals(Program.Target.SERVICES.get(0));
      deployment.addServices(
          Service.newBuilder()
              .setName(service)
              .setType(keyed ? Service.Type.VIRTUAL_OBJECT : Service.Type.SERVICE)
              .addHandlers(handler(ScriptedHandler.RUN, Handler.Type.EXCLUSIVE))
              .addHandlers(handler(ScriptedHandler.READ, Handler.Type.SHARED)));
    }
    if (hasWorkflow) {
      deployment.addServices(
          Service.newBuilder()
              .setName(ScriptedHandler.WORKFLOW)
              .setType(Service.Type.WORKFLOW)
              .addHandlers(handler(ScriptedHandler.RUN, Handler.Type.WORKFLOW)));
    }
    return put(deployment);
  }

  private static ServiceCommand put(Deployment.Builder deployment) {
    return ServiceCommand.newBuilder()
        .setPutDeployment(
            PutDeployment.newBuilder().setDeployment(deployment).setLimits(Limits.NEWEST))
        .build();
  }

  private Handler handler(String name, Handler.Type type) {
    return times.clone().setName(name).setType(type).build();
  }
}
