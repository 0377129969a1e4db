package io.raftlessons.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.runtime.CapturedLog;
import io.raftlessons.runtime.InmemTransport;
import io.raftlessons.runtime.RealHost;
import org.junit.jupiter.api.Test;

class SharedTransportTest {
  /** A node logs why it stops, together with advice for its operator. */
  @Test
  void failureOfRaftServerIsNotLoggedByItsHost() {
    CapturedLog log = new CapturedLog("io.raftlessons");
    InmemTransport transport = new InmemTransport("node-1");
    try (log;
        RealHost host = new RealHost("node-1", transport)) {
      new SharedTransport(transport)
          .on(host)
          .serverFailed("node-1", new IllegalStateException("the disk is full"));
    }
    assertThat(log.events()).isEmpty();
  }
}
