package io.raftlessons.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MemberVersionsTest {
  private static final List<String> OTHERS = List.of("node-2", "node-3");

  @Test
  void nodeOfAnEarlierVersionIsNamed() {
    assertThat(MemberVersions.otherVersion(OTHERS, Set.of("node-2"), Set.of("node-3")))
        .contains("node-3 runs an earlier version. Upgrade all nodes");
  }

  @Test
  void nodeThatDoesNotAnswerIsNamed() {
    assertThat(MemberVersions.otherVersion(OTHERS, Set.of("node-3"), Set.of()))
        .contains("node-2 does not answer, so its version is unknown. Start it or remove it");
  }

  @Test
  void noMemberIsNamedIfAllHaveThisVersion() {
    assertThat(MemberVersions.otherVersion(OTHERS, Set.of("node-2", "node-3"), Set.of())).isEmpty();
    assertThat(MemberVersions.otherVersion(List.of(), Set.of(), Set.of())).isEmpty();
  }
}
