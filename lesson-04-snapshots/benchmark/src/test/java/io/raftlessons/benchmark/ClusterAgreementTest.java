package io.raftlessons.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.benchmark.replica.ReplicaStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterAgreementTest {
  private static final ReplicaStatus LEADER = new ReplicaStatus(true, 10, 77);

  @Test
  void replicasAgreeOnlyIfEachHasAppliedAllSubmittedCommandsInTheSameOrder() {
    assertThat(Cluster.agree(List.of(LEADER, new ReplicaStatus(false, 10, 77)), 10)).isTrue();
    assertThat(Cluster.agree(List.of(LEADER, new ReplicaStatus(false, 10, 78)), 10)).isFalse();
    assertThat(Cluster.agree(List.of(LEADER, new ReplicaStatus(false, 9, 77)), 10)).isFalse();
    assertThat(Cluster.agree(List.of(LEADER, LEADER), 11)).isFalse();
  }
}
