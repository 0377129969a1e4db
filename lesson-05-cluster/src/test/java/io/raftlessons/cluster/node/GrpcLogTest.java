package io.raftlessons.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.runtime.CapturedLog;
import java.util.Locale;
import org.junit.jupiter.api.Test;

class GrpcLogTest {
  private static final String CHANNEL = "io.grpc.internal.ManagedChannelImpl";

  @Test
  void repeatedWarningWithAStackTraceIsLoggedOnceInOneLine() {
    CapturedLog log = new CapturedLog(CHANNEL);
    GrpcLog.install();
    for (int channel = 1; channel <= 3; channel++) {
      java.util.logging.Logger.getLogger(CHANNEL)
          .warning(
              String.format(
                  Locale.ROOT,
                  "[Channel<%d>: (raft-2:5122)] Failed to resolve name. status=Status{code=UNAVAILABLE, description=Unable to resolve host raft-2, cause=java.net.UnknownHostException: raft-2\n\tat java.base/java.net.InetAddress.getAllByName(InetAddress.java:1306)\n}",
                  channel));
    }
    log.close();
    assertThat(log.messages())
        .containsExactly(
            "[Channel: (raft-2:5122)] Failed to resolve name. status=Status{code=UNAVAILABLE, description=Unable to resolve host raft-2");
  }
}
