package io.raftlessons.cluster.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

class QuorumWarningTest {
  private static final Set<String> VOTERS = Set.of("node-1", "node-2", "node-3");

  @Test
  void lossOfOneVoterAndANonvoterCausesNoWarning() {
    assertThat(QuorumWarning.of(VOTERS, Set.of("node-3", "node-4"), 2)).isEmpty();
  }

  @Test
  void warningNamesTheVotersThatAQuorumLacks() {
    assertThat(QuorumWarning.of(VOTERS, Set.of("node-3", "node-2"), 1))
        .contains("until 2 of its 3 voters", "node-2, node-3");
    assertThat(QuorumWarning.of(VOTERS, Set.of("node-3"), 3)).contains("until 3 of its 3 voters");
  }

  @Test
  void clusterWithFewerVotersThanReplicasIsToldToAddOne() {
    assertThat(QuorumWarning.of(Set.of("node-1", "node-3"), Set.of("node-2"), 3))
        .contains("default-replication is 3", "'cluster add N'")
        .doesNotContain("Unreachable");
  }
}
