package io.raftlessons.cluster.services.machine;

import io.raftlessons.cluster.idempotency.Refusals;
import io.raftlessons.cluster.services.wire.Deployment;
import io.raftlessons.cluster.services.wire.ServiceReply;
import io.raftlessons.cluster.services.wire.ServiceReply.Status;

/** Builds the results of commands. */
final class Replies {
  static final ServiceReply OK = ServiceReply.getDefaultInstance();

  private Replies() {}

  static ServiceReply invocation(String id, boolean created) {
    return ServiceReply.newBuilder().setId(id).setCreated(created).build();
  }

  static ServiceReply deployment(Deployment deployment, boolean created) {
    return ServiceReply.newBuilder().setDeployment(deployment).setCreated(created).build();
  }

  /** Returns the reply to a call that was done by an invocation whose output was deleted. */
  static ServiceReply gone(String id) {
    return refused(Status.GONE, Refusals.OUTPUT_DELETED).toBuilder().setId(id).build();
  }

  static ServiceReply invalid(String text) {
    return refused(Status.INVALID, text);
  }

  static ServiceReply refused(Status status, String text) {
    return ServiceReply.newBuilder().setStatus(status).setText(text).build();
  }
}
