package io.raftlessons.cluster.services.machine;

import io.raftlessons.cluster.log.Rules;
import io.raftlessons.cluster.log.Rules.Rule;
import io.raftlessons.cluster.services.machine.wire.InvocationState;
import io.raftlessons.cluster.services.wire.Deployment;
import io.raftlessons.replication.keyvalue.PersistentMap;
import org.jspecify.annotations.Nullable;

/**
 * Adds and removes deployments, and moves calls between them. A journal without steps fits any
 * code, so such a call can run in the latest deployment.
 */
final class DeploymentChanges {
  private final Deployments deployments;
  private final Invocations invocations;
  private final InvocationTable table;

  DeploymentChanges(Deployments deployments, Invocations invocations) {
    this.deployments = deployments;
    this.invocations = invocations;
    table = invocations.table();
  }

  /** Adds or replaces a deployment, and moves the calls that wait without steps to it. */
  void deploy(Deployment deployment) {
    deployments.put(deployment);
    for (PersistentMap.Entry<String, Invocation> entry : table.running()) {
      Invocation call = entry.value();
      String next = follows(call, deployments, invocations.rules());
      if (!next.equals(call.state().getDeployment())) {
        table.put(call.with(state -> state.setDeployment(next)));
      }
    }
  }

  /** Returns the deployment of a call that is about to become ready. */
  String ofReadyCall(Invocation call) {
    InvocationState state = call.state();
    return !invocations.rules().has(Rule.WAITING_CALLS_FOLLOW_DEPLOYMENTS)
            && call.journal().hasOnlyInput()
        ? deployments.latest(state.getService(), state.getDeployment())
        : ofNextAttempt(call);
  }

  /**
   * Returns the deployment for an attempt that starts now. The call may have waited for a slot
   * since it became ready, so the result can differ from its stored deployment until {@link #pin}.
   */
  String ofNextAttempt(Invocation call) {
    return invocations.rules().has(Rule.WAITING_CALLS_FOLLOW_DEPLOYMENTS)
            && call.journal().hasOnlyInput()
        ? deployments.latestFor(call.state())
        : call.state().getDeployment();
  }

  /**
   * Binds a call without steps to the deployment whose messages are about to enter its journal.
   *
   * @param sender empty if the record does not name the deployment
   * @return false if that deployment was removed. The call then starts another attempt
   */
  boolean pin(Invocation call, String sender) {
    if (sender.isEmpty()
        || sender.equals(call.state().getDeployment())
        || !invocations.rules().has(Rule.WAITING_CALLS_FOLLOW_DEPLOYMENTS)
        || !call.journal().hasOnlyInput()) {
      return true;
    }
    if (!deployments.directory().deployments().containsKey(sender)) {
      invocations.resume(call, "");
      return false;
    }
    table.put(call.with(state -> state.setDeployment(sender)));
    return true;
  }

  /**
   * Returns the deployment in which a call continues if these deployments are registered. A call
   * that can run stays, because an attempt of the old code may be about to add a step.
   */
  private String follows(Invocation call, Deployments registered, Rules rules) {
    return rules.has(Rule.WAITING_CALLS_FOLLOW_DEPLOYMENTS)
            && !call.canRun(invocations.time())
            && call.journal().hasOnlyInput()
        ? registered.latestFor(call.state())
        : call.state().getDeployment();
  }

  /** Returns a call that prevents the removal of a deployment; null if there is none. */
  @Nullable String callThatNeeds(String deployment, Rules rules) {
    Deployments remaining = deployments.without(deployment);
    for (PersistentMap.Entry<String, Invocation> entry : table.running()) {
      Invocation call = entry.value();
      if (call.state().getDeployment().equals(deployment)
          && follows(call, remaining, rules).equals(deployment)) {
        return call.id();
      }
    }
    return null;
  }

  /**
   * Removes a deployment, and moves its calls to another one. A call that cannot move fails. Such a
   * call has reached the deployment or taken its first step since the check before the removal.
   */
  void undeploy(String deployment) {
    deployments.remove(deployment);
    for (PersistentMap.Entry<String, Invocation> entry : table.running()) {
      Invocation call = table.running(entry.key()); // The end of another call may have changed it.
      if (call == null || !call.state().getDeployment().equals(deployment)) {
        continue;
      }
      String latest = deployments.latest(call.state().getService(), "");
      if (!canMove(call)) {
        String error = "deployment " + deployment + " was removed";
        invocations.end(call, Notifications.failedOutput(404, error));
      } else if (call.canRun(invocations.time())) {
        // An attempt in the removed deployment must not add any step.
        invocations.resume(call, latest);
      } else {
        table.put(call.with(state -> state.setDeployment(latest)));
      }
    }
  }

  /** Returns whether a call has no step yet, and a registered deployment has its handler. */
  private boolean canMove(Invocation call) {
    InvocationState state = call.state();
    return invocations.rules().has(Rule.MOVES_CALLS_WITHOUT_STEPS)
        && call.journal().hasOnlyInput()
        && deployments.directory().handler(state.getService(), state.getHandler()).isPresent();
  }
}
