package io.raftlessons.cluster.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.admin.ClusterView;
import io.raftlessons.cluster.config.ConfigLoader;
import io.raftlessons.cluster.http.AdminJson;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each test breaks one condition for which {@code cluster up} waits. */
class ClusterViewsTest {
  private static final String VIEW =
      """
      {"node": "%s", "role": "%s", "leader": "%s",
       "latest_configuration": {"members": [{"name": "node-1"}, {"name": "node-2"}]},
       "committed_configuration": {"members": [{"name": "node-1", "address": "127.0.0.1:5122"}]},
       "partitions": [{"id": 0, "mode": "%s"}]}
      """;

  private final Map<String, ClusterView> views = new TreeMap<>();
  private final Map<String, String> flags = new TreeMap<>();

  @BeforeEach
  void settle() {
    answer("node-1", "leader", "node-1", "leader");
    answer("node-2", "follower", "node-1", "follower");
  }

  private void answer(String node, String role, String leader, String mode) {
    String text = VIEW.formatted(node, role, leader, mode);
    views.put(node, AdminJson.MAPPER.readValue(text, ClusterView.class));
  }

  private Optional<String> unsettled() {
    return ClusterViews.unsettled(ConfigLoader.load(flags, Map.of()), Set.of(1, 2, 3), views);
  }

  @Test
  void silentNodeThatIsNoMemberDelaysNothing() {
    assertThat(unsettled()).isEmpty();
  }

  @Test
  void silentMemberIsNamed() {
    views.remove("node-2");
    assertThat(unsettled()).contains("node-2 does not answer at its admin port");
  }

  @Test
  void memberWithAnotherLeaderIsNamed() {
    answer("node-2", "follower", "node-3", "follower");
    assertThat(unsettled()).contains("node-2 does not know that node-1 is the leader");
  }

  @Test
  void partitionWithoutALeaderIsNamed() {
    answer("node-1", "leader", "node-1", "follower");
    assertThat(unsettled()).contains("no node that answers leads partition 0");
  }

  @Test
  void oldAddressIsNamed() {
    flags.put("node1-node-port", "6122");
    assertThat(unsettled()).contains("the cluster still knows node-1 at 127.0.0.1:5122");
  }
}
