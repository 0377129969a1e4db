package io.raftlessons.cluster.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.ConfigLoader;
import io.raftlessons.cluster.config.Settings;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LauncherTest {
  @ParameterizedTest
  @CsvSource({"300ms,60s", "5s,60s", "300ms,5s"})
  void waitForTheBalanceEndsBeforeTheReadyTimeoutStopsTheCluster(String election, String ready) {
    ClusterConfig config =
        ConfigLoader.load(
            Map.of(), Map.of("RAFT_ELECTION_TIMEOUT", election, "RAFT_READY_TIMEOUT", ready));

    assertThat(Launcher.spreadLimit(config))
        .isGreaterThan(config.get(Settings.ELECTION_TIMEOUT))
        .isLessThan(config.get(Settings.READY_TIMEOUT));
  }
}
