package io.raftlessons.snapshots;

import static io.raftlessons.snapshots.TcpGroup.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.membership.Configurations;
import io.raftlessons.membership.ReadLevel;
import io.raftlessons.snapshots.RaftBuilderTest.Count;
import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.HardState;
import io.raftlessons.wire.SnapshotMeta;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests a {@link RaftBuilder} on a user's own stores. */
@Timeout(60)
class StoreProviderTest {
  private static final byte[] SEVEN = {7};
  private static final SnapshotMeta META = BackupImportTest.metaOf(SEVEN, 100);
  private static final Configuration ALONE = Configurations.ofVoters(List.of("s1"));

  private final OwnStores stores = new OwnStores();

  private static RaftBuilder builder(String id) {
    return Raft.builder(RaftConfig.builder(id).cluster(5).build());
  }

  /** Runs the server for one command, and returns its count. */
  private int writeOnce(RaftBuilder builder) throws IOException {
    Count machine = new Count();
    try (Raft raft = builder.open(stores, machine)) {
      raft.submit(new byte[0], SOON).join();
      return raft.read(ReadLevel.LINEARIZABLE, () -> machine.count, SOON).join();
    }
  }

  @Test
  void serverKeepsItsStateAndClosesItsStoresInTheOppositeOrder() throws IOException {
    assertThat(writeOnce(builder("s1").bootstrap())).isOne();
    assertThat(stores.closed).containsExactly("SnapshotStore", "StableStore", "LogStore");

    assertThat(writeOnce(builder("s1").bootstrap())).isEqualTo(2);
  }

  @Test
  void openStoresAreClosedIfTheNextOneFailsToOpen() {
    stores.snapshotsAreUnreachable = true;

    assertThatIOException().isThrownBy(() -> writeOnce(builder("s1"))).withMessage("no connection");

    assertThat(stores.closed).containsExactly("StableStore", "LogStore");
  }

  @Test
  void storesOfAnotherServerOrClusterAreRefusedBeforeAnyWrite() throws IOException {
    builder("s1").open(stores, new Count()).close();
    HardState before = stores.stable.load();
    RaftBuilder other = builder("s2").bootstrap();
    RaftBuilder otherCluster = Raft.builder(RaftConfig.builder("s1").cluster(6).build());

    assertThatIOException()
        .isThrownBy(() -> writeOnce(other))
        .withMessageContaining("another server (s1, this is s2)");
    assertThatIOException()
        .isThrownBy(() -> importBackup(other, SEVEN))
        .withMessageContaining("another server");
    assertThatIOException()
        .isThrownBy(() -> other.recover(stores, Configurations.ofVoters(List.of("s2"))))
        .withMessageContaining("another server");
    assertThatIOException()
        .isThrownBy(() -> writeOnce(otherCluster.bootstrap()))
        .withMessageContaining("another cluster");

    assertThat(stores.stable.load()).isEqualTo(before);
    assertThat(stores.log.lastIndex()).isZero();
  }

  private void importBackup(RaftBuilder builder, byte[] content) throws IOException {
    builder.openFromBackup(stores, new Count(), META, new ByteArrayInputStream(content)).close();
  }

  @Test
  void refusedBackupBlocksOpenAndCanBeTriedAgain() throws IOException {
    assertThatIOException()
        .isThrownBy(() -> importBackup(builder("s1"), new byte[] {8}))
        .withMessageContaining("does not match its meta");
    for (RaftBuilder builder : List.of(builder("s1"), builder("s1").bootstrap())) {
      assertThatIOException()
          .isThrownBy(() -> builder.open(stores, new Count()).close())
          .withMessageContaining("has not finished");
    }

    importBackup(builder("s1"), SEVEN);

    assertThat(writeOnce(builder("s1"))).isEqualTo(8);
  }

  @Test
  void recoveryNeedsDataAndIsNotRepeated() throws IOException {
    assertThatIOException()
        .isThrownBy(() -> builder("s1").recover(stores, ALONE))
        .withMessageContaining("nothing to recover");
    builder("s1")
        .bootstrap(Configurations.ofVoters(List.of("s1", "s2")))
        .open(stores, new Count())
        .close();
    stores.closed.clear();

    builder("s1").recover(stores, ALONE);

    assertThat(stores.closed).hasSize(3);
    assertThat(writeOnce(builder("s1"))).isOne();
    assertThatIOException()
        .isThrownBy(() -> builder("s1").recover(stores, ALONE))
        .withMessageContaining("repeatRecovery");
  }
}
