package io.raftlessons.cluster.services.invoker;

import io.raftlessons.cluster.services.AttemptStart;
import java.time.Duration;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Explains why a service has not answered a call. On Node 20, the TypeScript SDK accepts each call
 * and sends nothing, exactly like a handler that works before its first step. So only a deployment
 * that has answered no call at all is suspect. The invoker's loop owns this object's state.
 */
final class SilentDeployments {
  /** The silence after which the log warns of a suspect deployment. */
  static final Duration LONG_SILENCE = Duration.ofMinutes(1);

  private static final Logger LOG = LoggerFactory.getLogger(SilentDeployments.class);

  /** The ids of the deployments that have sent a message in this epoch. */
  private final Set<String> answered = new TreeSet<>();

  /** The ids of the deployments of which the log has warned in this epoch. */
  private final Set<String> logged = new TreeSet<>();

  void answered(String deployment) {
    answered.add(deployment);
  }

  /** Returns the text for the description of a call that has had no answer for this time. */
  String explain(AttemptStart call, Duration silence) {
    return String.format(
        Locale.ROOT,
        "service %s has not answered %s for %d s. The handler may still be working%s",
        call.deployment().getUri(),
        call.path(),
        silence.toSeconds(),
        isSuspect(call)
            ? ". If no call ever gets an answer, read the service's log: the TypeScript SDK hangs before Node 22"
            : "");
  }

  /** Warns of a call that has had no answer for {@link #LONG_SILENCE}, once for each deployment. */
  void warnIfSuspect(AttemptStart call) {
    if (isSuspect(call) && logged.add(call.deployment().getId())) {
      LOG.warn(explain(call, LONG_SILENCE));
    }
  }

  private boolean isSuspect(AttemptStart call) {
    return !answered.contains(call.deployment().getId());
  }

  void clear() {
    answered.clear();
    logged.clear();
  }
}
