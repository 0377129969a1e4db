package io.raftlessons.snapshots;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.core.CoreFixture;
import io.raftlessons.membership.Configurations;
import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.SnapshotMeta;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class SnapshotBootstrapTest {
  private static final Configuration FIRST = Configurations.ofVoters(CoreFixture.servers(3));

  /** The group from which the snapshot comes. The group consists of s1, s2 and s3. */
  private final ManualCluster old;

  private final SnapshotMeta meta;

  SnapshotBootstrapTest() throws IOException {
    old = ManualCluster.running(3);
    old.write(1, 20);
    meta = old.await(old.leader().snapshot());
  }

  private SnapshotSource source() throws IOException {
    return old.stores(old.leader().id()).snapshots.open(meta.getId());
  }

  private void bootstrap(ManualCluster.Stores stores, Configuration first) throws IOException {
    try (SnapshotSource source = source()) {
      SnapshotMeta begun =
          SnapshotBootstrap.bootstrap(stores.stable, stores.log, stores.snapshots, first, source);
      assertThat(stores.snapshots.list()).containsExactly(begun);
    }
  }

  @Test
  void newGroupContinuesFromSnapshot() throws IOException {
    String text = old.text(old.leader().id());
    ManualCluster group = ManualCluster.empty();
    for (String id : CoreFixture.servers(3)) {
      bootstrap(group.stores(id), old.leader().getConfiguration().latest());
      group.start(id);
    }
    group.run(1_000);
    assertThat(group.text("s2")).isEqualTo(text);
    assertThat(group.leader().status().term()).isGreaterThan(meta.getTerm());
    assertThat(group.leader().getConfiguration().latest().getServersList())
        .extracting(server -> server.getId())
        .containsExactlyElementsOf(CoreFixture.servers(3));
    group.write(21, 25);
    group.run(200);
    for (String id : CoreFixture.servers(3)) {
      assertThat(group.text(id)).isEqualTo(group.text("s1")).startsWith(text).endsWith("25\n");
    }
  }

  /**
   * The configuration in the snapshot contains the disks of the old servers. The leader must record
   * the disks of the new servers.
   */
  @Test
  void disksOfNewServersAreRecorded() throws IOException {
    ManualCluster group = ManualCluster.empty();
    for (String id : CoreFixture.servers(3)) {
      bootstrap(group.stores(id), old.leader().getConfiguration().latest());
      group.start(id);
    }
    group.run(1_000);
    group.write(21, 21);
    for (int i = 0; i < 3; i++) {
      assertThat(group.leader().getConfiguration().latest().getServers(i).getStorage())
          .isNotZero()
          .isNotEqualTo(old.leader().getConfiguration().latest().getServers(i).getStorage());
    }
  }

  @Test
  void serverRefusesGroupThatBeganWithoutTheSnapshot() throws IOException {
    ManualCluster group = ManualCluster.empty();
    for (String id : List.of("s2", "s3")) {
      ManualCluster.Stores stores = group.stores(id);
      Raft.bootstrapCluster(stores.stable, stores.log, stores.snapshots, FIRST);
      group.start(id);
    }
    group.run(1_000);
    bootstrap(group.stores("s1"), FIRST);
    group.start("s1");
    group.write(101, 130);
    group.run(1_000);

    assertThat(group.text("s1")).isEqualTo(old.text(old.leader().id()));
    assertThat(group.leader().refusedMembers()).containsOnlyKeys("s1");
  }

  @Test
  void bootstrapFailsIfServerHasState() throws IOException {
    for (String id : List.of(old.leader().id(), old.follower())) {
      assertThatThrownBy(() -> bootstrap(old.stores(id), FIRST))
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining("already has a state");
    }
    ManualCluster.Stores once = new ManualCluster.Stores();
    bootstrap(once, FIRST);
    assertThatThrownBy(() -> bootstrap(once, FIRST)).hasMessageContaining("already has a state");
  }

  private SnapshotSource sourceWith(byte[] content) {
    return new SnapshotSource() {
      @Override
      public SnapshotMeta meta() {
        return meta;
      }

      @Override
      public InputStream stream() {
        return new ByteArrayInputStream(content);
      }

      @Override
      public void close() {}
    };
  }

  @Test
  void damagedBackupStartsNoServerAndCanBeReplaced() throws IOException {
    byte[] whole = old.text(old.leader().id()).getBytes(UTF_8);
    byte[] flipped = whole.clone();
    flipped[4] ^= 1;
    ManualCluster group = ManualCluster.empty();
    ManualCluster.Stores own = group.stores("s1");

    for (byte[] damaged :
        List.of(new byte[0], Arrays.copyOf(whole, 9), Arrays.copyOf(whole, 999), flipped)) {
      SnapshotSource from = sourceWith(damaged);
      assertThatThrownBy(
              () -> SnapshotBootstrap.bootstrap(own.stable, own.log, own.snapshots, FIRST, from))
          .hasMessageContaining("does not match its meta");
    }
    assertThatThrownBy(() -> Raft.bootstrapCluster(own.stable, own.log, own.snapshots, FIRST))
        .hasMessageContaining("has not finished");
    assertThatThrownBy(() -> group.start("s1")).hasMessageContaining("has not finished");

    SnapshotBootstrap.bootstrap(own.stable, own.log, own.snapshots, FIRST, sourceWith(whole));
    group.start("s1");
    assertThat(group.text("s1")).endsWith("command 20\n");
  }

  @Test
  void bootstrapWithInvalidConfigurationFails() {
    ManualCluster.Stores stores = new ManualCluster.Stores();
    assertThatThrownBy(() -> bootstrap(stores, Configuration.getDefaultInstance()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("at least one voter");
  }
}
