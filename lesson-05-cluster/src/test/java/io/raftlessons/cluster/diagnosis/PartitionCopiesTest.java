package io.raftlessons.cluster.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.admin.ClusterView;
import io.raftlessons.cluster.http.AdminJson;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The node n4 was removed from a cluster with one partition. */
class PartitionCopiesTest {
  private final Map<String, ClusterView> answers = new TreeMap<>();

  /** Lets a node answer with the chain that it knows. */
  private void answer(String node, long persisted, int epoch, List<String> nodes) {
    String text =
        String.format(
            Locale.ROOT,
            """
        {"latest_configuration": {"index": 7, "members": [
           {"name": "n1", "suffrage": "voter"}, {"name": "n3", "suffrage": "voter"},
           {"name": "n7", "suffrage": "nonvoter"}]},
         "partitions": [{"id": 0, "epoch": %d, "persisted_lsn": %d,
           "segments": [{"first_lsn": 1, "nodes": ["n1", "n4"]}, {"first_lsn": 100, "nodes": %s}]}]}
        """,
            epoch,
            persisted,
            "[\"" + String.join("\",\"", nodes) + "\"]");
    answers.put(node, AdminJson.MAPPER.readValue(text, ClusterView.class));
  }

  @Test
  void dataIsKeptAsLongAsTheNewestSegmentIsOnTheNode() {
    answer("n1", 99, 2, List.of("n1", "n4"));
    answer("n3", 99, 1, List.of("n1", "n3"));
    assertThat(PartitionCopies.obstacle("n4", answers))
        .contains("partition 0 still writes to this node");
  }

  @Test
  void mostOfTheOtherNodesMustHaveOlderRecordsInSnapshots() {
    answer("n1", 99, 2, List.of("n1", "n3"));
    answer("n3", 98, 2, List.of("n1", "n3"));
    answer("n4", 99, 1, List.of("n1", "n4"));
    assertThat(PartitionCopies.obstacle("n4", answers))
        .contains("too few nodes have snapshots with all records of partition 0. Not yet: n3");
    answer("n3", 99, 2, List.of("n1", "n3"));
    assertThat(PartitionCopies.obstacle("n4", answers)).isEmpty();
    answers.remove("n3");
    assertThat(PartitionCopies.obstacle("n4", answers))
        .as("n3 does not answer, so nobody knows what it has")
        .isPresent();
  }

  @Test
  void snapshotOfANonvoterDoesNotReplaceThatOfAVoter() {
    answer("n1", 99, 2, List.of("n1", "n3"));
    answer("n3", 98, 2, List.of("n1", "n3"));
    answer("n7", 99, 2, List.of("n1", "n3"));
    assertThat(PartitionCopies.obstacle("n4", answers)).isPresent();
  }

  /** n5 was removed before, but still runs. It does not know that n4 was removed. */
  @Test
  void nodesThatWereRemovedEarlierDoNotCount() {
    answer("n1", 99, 2, List.of("n1", "n3"));
    answer("n3", 99, 2, List.of("n1", "n3"));
    String old =
        """
        {"latest_configuration": {"index": 3, "members": [{"name": "n1"}, {"name": "n3"},
          {"name": "n4"}, {"name": "n5"}, {"name": "n6"}]}, "partitions": []}
        """;
    answers.put("n5", AdminJson.MAPPER.readValue(old, ClusterView.class));
    assertThat(PartitionCopies.obstacle("n4", answers)).isEmpty();
  }

  /** n3 was added, so n1 and n3 are the members. */
  @Test
  void anyNodeMayBeLostWhenAllStoreNewRecordsAndHaveOlderOnesInSnapshots() {
    answer("n1", 99, 2, List.of("n1"));
    answer("n3", 99, 2, List.of("n1"));
    assertThat(PartitionCopies.incomplete(answers)).isPresent();
    answer("n1", 99, 3, List.of("n1", "n3"));
    assertThat(PartitionCopies.incomplete(answers)).isEmpty();
    answer("n3", 98, 3, List.of("n1", "n3"));
    assertThat(PartitionCopies.incomplete(answers)).isPresent();
  }

  @Test
  void dataIsKeptIfNoOtherNodeAnswers() {
    answer("n4", 99, 2, List.of("n4"));
    assertThat(PartitionCopies.obstacle("n4", answers)).contains("no other node answers");
  }
}
