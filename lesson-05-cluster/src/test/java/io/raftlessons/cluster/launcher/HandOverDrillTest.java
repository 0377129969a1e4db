package io.raftlessons.cluster.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.cluster.admin.ClusterView;
import io.raftlessons.cluster.http.AdminJson;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HandOverDrillTest {
  private static final String VIEW =
      """
      {"node": "%s", "role": "%s", "term": %s,
       "latest_configuration": {"members": [{"name": "node-1", "suffrage": "voter"},
         {"name": "node-2", "suffrage": "voter"}, {"name": "node-3", "suffrage": "voter"}]},
       "partitions": [{"id": 0, "mode": "%s", "epoch": %s}]}
      """;

  private final Map<String, ClusterView> views = new TreeMap<>();

  @BeforeEach
  void letNode1Lead() {
    answer("node-1", "leader", "leader", 1);
    answer("node-2", "follower", "follower", 1);
  }

  private void answer(String node, String role, String mode, int epoch) {
    String text = VIEW.formatted(node, role, epoch, mode, epoch);
    views.put(node, AdminJson.MAPPER.readValue(text, ClusterView.class));
  }

  private void assertRefused(String node, String reason) {
    Runnable never =
        () -> {
          throw new AssertionError(node + " was told to hand over");
        };
    assertThatThrownBy(() -> HandOverDrill.run(node, () -> views, never, Duration.ZERO))
        .isInstanceOf(CommandException.class)
        .hasMessageContaining(reason);
  }

  @Test
  void answerNamesTheGroupsThatAnotherNodeHasTakenOver() {
    Runnable takeOver = () -> answer("node-2", "leader", "leader", 2);
    assertThat(HandOverDrill.run("node-1", () -> views, takeOver, Duration.ofMinutes(1)))
        .isEqualTo("node-1 has handed over the Raft group, partition 0");
  }

  @Test
  void groupThatNoOtherNodeTakesOverIsAnError() {
    Runnable takeOver = () -> answer("node-2", "leader", "follower", 2);
    assertThatThrownBy(
            () -> HandOverDrill.run("node-1", () -> views, takeOver, Duration.ofMillis(200)))
        .hasMessageContaining("partition 0 from node-1");
  }

  @Test
  void nodeThatLeadsNothingOrIsDownOrLacksAQuorumIsRefused() {
    assertRefused("node-2", "leads nothing");
    assertRefused("node-3", "down or cut off");
    views.remove("node-2");
    assertRefused("node-1", "too few other voters");
  }
}
