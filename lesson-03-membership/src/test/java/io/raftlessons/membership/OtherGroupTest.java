package io.raftlessons.membership;

import static io.raftlessons.membership.ManualGroup.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.core.Role;
import io.raftlessons.wire.Entry;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tests that servers of different groups do not exchange data. */
class OtherGroupTest {
  private static final String REFUSED =
      "MembershipException: s2 belongs to another group, which has other data. "
          + RefusalAdvice.TWO_SIDES
          + " (reached: NONVOTER at ";

  private final ManualGroup group = new ManualGroup();

  /** Starts a server as the only member of a group, which has applied a command. */
  private MembershipNode startAlone(String id) throws IOException {
    ManualGroup.Stores stores = group.stores(id);
    MembershipNode.bootstrapCluster(
        stores.stable, stores.log, Configurations.ofVoters(List.of(id)));
    MembershipNode node = group.start(id);
    group.run(500);
    assertThat(group.outcome(node.apply(bytes("of " + id)))).startsWith("Applied");
    return node;
  }

  private String add(MembershipNode leader, String id) {
    return group.outcome(leader.addVoter(id, id, 0, Duration.ofSeconds(5)));
  }

  private List<Entry> log(String id) throws IOException {
    return group.stores(id).log.read(1, Long.MAX_VALUE);
  }

  @Test
  void serverOfOtherGroupIsRefusedAndKeepsItsData() throws IOException {
    MembershipNode s1 = startAlone("s1");
    MembershipNode s2 = startAlone("s2");
    List<Entry> before = log("s2");
    assertThat(add(s1, "s2")).startsWith(REFUSED);
    assertThat(s1.refusedMembers()).containsEntry("s2", "it belongs to another group");
    assertThat(s2.state()).isEqualTo(Role.LEADER);
    assertThat(log("s2")).isEqualTo(before);
  }

  /** The leader sends heartbeats to its nonvoter s2 while s2 has no leader yet. */
  @Test
  void serverOfOtherGroupKeepsItsDataAfterRestart() throws IOException {
    MembershipNode s1 = startAlone("s1");
    startAlone("s2");
    add(s1, "s2");
    List<Entry> before = log("s2");
    group.kill("s2");
    MembershipNode again = group.start("s2");
    group.run(500);
    assertThat(again.state()).isEqualTo(Role.LEADER);
    assertThat(log("s2")).startsWith(before.toArray(Entry[]::new));
  }

  @Test
  void emptiedServerOfOtherGroupCanBeAdded() throws IOException {
    MembershipNode s1 = startAlone("s1");
    startAlone("s2");
    add(s1, "s2");
    group.kill("s2");
    group.stores.remove("s2");
    assertThat(group.outcome(s1.removeServer("s2", 0, Duration.ZERO))).isEqualTo("s1");
    group.start("s2");
    assertThat(add(s1, "s2")).isEqualTo("s1 s2");
    assertThat(s1.refusedMembers()).isEmpty();
    group.run(200);
    assertThat(log("s2")).isEqualTo(log("s1"));
  }

  private SortedSet<Long> storedIds() throws IOException {
    SortedSet<Long> ids = new TreeSet<>();
    for (ManualGroup.Stores stores : group.stores.values()) {
      ids.add(stores.stable.load().getGroup());
    }
    return ids;
  }

  /** A hard state of version 0.13 or earlier has no id of the group. */
  @Test
  void groupWithoutStoredIdGetsOneWhileItsServersRestart() throws IOException {
    SortedSet<String> upgraded = new TreeSet<>();
    group.sent =
        message ->
            upgraded.contains(message.getFrom())
                ? message
                : message.toBuilder().clearGroup().build();
    for (String id : List.of("s1", "s2", "s3")) {
      ManualGroup.Stores stores = group.stores(id);
      MembershipNode.bootstrapCluster(
          stores.stable, stores.log, Configurations.ofVoters(List.of("s1", "s2", "s3")));
      group.start(id);
    }
    group.run(1_000);
    for (String id : List.of("s1", "s2", "s3")) {
      group.kill(id);
      ManualGroup.Stores stores = group.stores(id);
      stores.stable.save(stores.stable.load().toBuilder().clearGroup().build());
      upgraded.add(id);
      group.start(id);
      group.run(1_000);
      assertThat(group.outcome(group.leader().apply(bytes(id)))).startsWith("Applied");
      group.run(200);
      assertThat(log("s1")).isEqualTo(log("s2")).isEqualTo(log("s3"));
    }
    assertThat(storedIds()).hasSize(1).doesNotContain(0L);
  }
}
