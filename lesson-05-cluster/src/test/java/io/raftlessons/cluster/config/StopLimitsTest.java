package io.raftlessons.cluster.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StopLimitsTest {
  @ParameterizedTest
  @CsvSource({"20ms, 23", "300ms, 25", "1s, 30", "1m, 502"})
  void stopTimeoutFollowsTheElectionTimeoutAlsoInAChildProcess(String election, int seconds) {
    ClusterConfig config = ConfigLoader.load(Map.of(), Map.of("RAFT_ELECTION_TIMEOUT", election));
    ClusterConfig child = ConfigLoader.load(Map.of(), config.environment());
    assertThat(child.get(Settings.STOP_TIMEOUT))
        .hasSeconds(seconds)
        .isGreaterThan(StopLimits.giveUpAfter(child));
  }

  @Test
  void documentedDefaultIsTheDerivedOne() {
    Duration derived = ConfigLoader.load(Map.of(), Map.of()).get(Settings.STOP_TIMEOUT);
    assertThat(Settings.STOP_TIMEOUT.defaultValue()).isEqualTo(derived.toSeconds() + "s");
  }

  @ParameterizedTest
  @CsvSource({"3, 23", "60, 58"})
  void explicitStopTimeoutIsKeptAndCanOnlyExtendTheNodesOwnLimit(int given, int own) {
    ClusterConfig config = ConfigLoader.load(Map.of(), Map.of("RAFT_STOP_TIMEOUT", given + "s"));
    assertThat(config.get(Settings.STOP_TIMEOUT)).hasSeconds(given);
    assertThat(StopLimits.giveUpAfter(config)).hasSeconds(own);
  }
}
