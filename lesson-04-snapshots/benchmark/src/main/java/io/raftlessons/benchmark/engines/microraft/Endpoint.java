package io.raftlessons.benchmark.engines.microraft;

import io.microraft.RaftEndpoint;

/** A replica as MicroRaft names it. */
record Endpoint(int id) implements RaftEndpoint {
  @Override
  public Object getId() {
    return id;
  }

  static int idOf(RaftEndpoint endpoint) {
    return ((Endpoint) endpoint).id;
  }
}
