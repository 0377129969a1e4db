package io.raftlessons.cluster.services.machine;

import io.raftlessons.cluster.services.machine.wire.EndedInvocation;

/** Identifies a virtual object or a workflow. */
public record ObjectId(String service, String key) implements Comparable<ObjectId> {
  static ObjectId of(EndedInvocation call) {
    return new ObjectId(call.getService(), call.getKey());
  }

  @Override
  public int compareTo(ObjectId other) {
    int order = service.compareTo(other.service);
    return order != 0 ? order : key.compareTo(other.key);
  }
}
