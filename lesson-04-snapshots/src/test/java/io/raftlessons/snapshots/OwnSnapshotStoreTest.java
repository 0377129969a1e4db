package io.raftlessons.snapshots;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.runtime.CapturedLog;
import io.raftlessons.wire.SnapshotMeta;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that a server checks the snapshots which a user's store returns. */
class OwnSnapshotStoreTest {
  private enum Damage {
    EMPTY,
    CUT,
    LONGER,
    CHANGED;

    byte[] of(byte[] content) {
      return switch (this) {
        case EMPTY -> new byte[0];
        case CUT -> Arrays.copyOf(content, content.length - 1);
        case LONGER -> Arrays.copyOf(content, content.length + 1);
        case CHANGED -> new String(content, UTF_8).replace('c', 'k').getBytes(UTF_8);
      };
    }
  }

  private final CarelessSnapshotStore store = new CarelessSnapshotStore();
  private final ManualCluster group =
      ManualCluster.running(
          3, new SnapshotConfig(1_000_000, Duration.ofSeconds(1), 0, 16, 1 << 30));

  /** The follower that uses {@link #store}. */
  private final String id = group.follower();

  OwnSnapshotStoreTest() throws IOException {
    group.stores(id).snapshots = store;
    restart();
  }

  private void restart() throws IOException {
    group.kill(id);
    group.start(id);
    group.run(200);
  }

  private SnapshotMeta writeAndTakeSnapshot(String server) {
    group.write(1, 5);
    group.run(100);
    SnapshotMeta meta = group.await(group.raft(server).snapshot());
    group.run(10);
    return meta;
  }

  private void damageAfter(SnapshotMeta good, Damage damage) {
    store.damage =
        (meta, content) -> meta.getIndex() > good.getIndex() ? damage.of(content) : content;
  }

  private void assertHasTheLeadersState() {
    assertThat(group.text(id)).isNotEmpty().isEqualTo(group.text(group.leader().id()));
  }

  @ParameterizedTest
  @EnumSource
  void startUsesTheOlderSnapshotIfTheNewestDiffersFromItsMeta(Damage damage) throws IOException {
    SnapshotMeta good = writeAndTakeSnapshot(id);
    writeAndTakeSnapshot(id);
    damageAfter(good, damage);
    restart();
    assertThat(group.raft(id).latestSnapshot()).contains(good);
    assertHasTheLeadersState();
    assertThat(store.openSources).isZero();
  }

  @ParameterizedTest
  @EnumSource
  void startFailsIfOnlyTheStreamOfTheStateMachineIsDamaged(Damage damage) {
    writeAndTakeSnapshot(id);
    AtomicInteger streams = new AtomicInteger();
    store.damage = (meta, content) -> streams.incrementAndGet() == 1 ? content : damage.of(content);
    assertThatThrownBy(this::restart).hasMessageContaining("is damaged");
  }

  @Test
  void damagedSnapshotNeitherCutsTheLogNorDisplacesTheGoodOne() throws IOException {
    SnapshotMeta good = writeAndTakeSnapshot(id);
    damageAfter(good, Damage.CHANGED);
    try (CapturedLog log = new CapturedLog(SnapshotReadBack.class).muted()) {
      assertThatThrownBy(() -> writeAndTakeSnapshot(id)).hasMessageContaining("is damaged");
      String damaged = store.list().get(0).getId();
      group.run(5_000);
      assertThat(log.messages()).singleElement().asString().contains("delete snapshot " + damaged);
    }
    List<SnapshotMeta> kept = store.list();
    assertThatThrownBy(() -> writeAndTakeSnapshot(id)).hasMessageContaining("is damaged");
    assertThat(group.raft(id).latestSnapshot()).contains(good);
    restart();
    assertThatThrownBy(() -> writeAndTakeSnapshot(id)).hasMessageContaining("is damaged");
    assertThat(store.list()).isEqualTo(kept).contains(good);
    assertHasTheLeadersState();
    assertThat(store.openSources).isZero();
  }

  @Test
  void firstSnapshotDoesNotCutTheLogIfItIsDamaged() throws IOException {
    damageAfter(SnapshotMeta.getDefaultInstance(), Damage.CUT);
    assertThatThrownBy(() -> writeAndTakeSnapshot(id)).hasMessageContaining("is damaged");
    group.run(100);
    assertThat(group.stores(id).log.firstIndex()).isOne();
    restart();
    assertHasTheLeadersState();
  }

  @Test
  void serverTakesSnapshotsAgainWhenTheDamagedOneWasDeleted() throws IOException {
    SnapshotMeta good = writeAndTakeSnapshot(id);
    damageAfter(good, Damage.CUT);
    assertThatThrownBy(() -> writeAndTakeSnapshot(id)).hasMessageContaining("is damaged");
    SnapshotMeta damaged = store.list().get(0);
    store.damage = (meta, content) -> meta.equals(damaged) ? new byte[0] : content;
    group.run(2_500);
    assertThat(group.raft(id).stats().get("snapshot_take_failures")).contains(damaged.getId());
    store.deleted.add(damaged.getId());
    assertTakesASnapshotAfter(good);
  }

  @Test
  void serverRetriesAFailedReadBackByItself() {
    SnapshotMeta good = writeAndTakeSnapshot(id);
    store.damage =
        (meta, content) -> {
          throw new IllegalStateException("the database is away");
        };
    assertThatThrownBy(() -> writeAndTakeSnapshot(id)).hasMessageContaining("the database is away");
    store.damage = (meta, content) -> content;
    assertTakesASnapshotAfter(good);
  }

  private void assertTakesASnapshotAfter(SnapshotMeta older) {
    group.run(9_000);
    assertThat(group.raft(id).latestSnapshot().orElseThrow().getIndex())
        .isGreaterThan(older.getIndex());
    assertThat(group.raft(id).stats()).containsEntry("snapshot_take_failures", "none");
  }

  @Test
  void eachSnapshotIsReadBackOnce() {
    AtomicInteger streams = new AtomicInteger();
    store.damage =
        (meta, content) -> {
          streams.incrementAndGet();
          return content;
        };
    writeAndTakeSnapshot(id);
    writeAndTakeSnapshot(id);
    assertThat(streams).hasValue(2);
  }

  @Test
  void storeThatKeepsNothingStillLetsTheServerCutItsLog() throws IOException {
    group.stores(id).snapshots = new ThrowingStore(new DiscardSnapshotStore(() -> 1), method -> {});
    restart();
    writeAndTakeSnapshot(id);
    assertThat(group.stores(id).log.firstIndex()).isNotEqualTo(1);
  }

  @Test
  void followerDoesNotInstallASnapshotThatItsStoreHasDamaged() {
    group.write(1, 5);
    group.run(100);
    String before = group.text(id);
    group.cutOff.add(id);
    group.run(20_000);
    writeAndTakeSnapshot(group.leader().id());
    damageAfter(SnapshotMeta.getDefaultInstance(), Damage.CUT);
    group.cutOff.clear();
    group.run(1_000);
    assertThat(group.raft(id).stats().get("snapshot_store_failures")).contains("is damaged");
    assertThat(group.text(id)).isEqualTo(before);
    assertThat(group.stores(id).log.firstIndex()).isOne();

    store.damage = (meta, content) -> content;
    group.run(20_000);
    assertHasTheLeadersState();
  }

  @Test
  void followerWithADamagedSnapshotCatchesUpWithThatOfTheLeader() throws IOException {
    SnapshotMeta good = writeAndTakeSnapshot(id);
    damageAfter(good, Damage.CUT);
    assertThatThrownBy(() -> writeAndTakeSnapshot(id)).hasMessageContaining("is damaged");
    SnapshotMeta damaged = store.list().get(0);
    store.damage = (meta, content) -> meta.equals(damaged) ? new byte[0] : content;
    group.cutOff.add(id);
    group.run(20_000);
    writeAndTakeSnapshot(group.leader().id());
    group.cutOff.clear();
    assertTakesASnapshotAfter(damaged);
    assertThat(group.chunks).isPositive();
    assertHasTheLeadersState();
  }

  @Test
  void serverStopsIfItsStoreDamagesTheContentOfARestore() {
    damageAfter(SnapshotMeta.getDefaultInstance(), Damage.CUT);
    byte[] backup = "one\ntwo\n".getBytes(UTF_8);
    SnapshotMeta meta = TestSnapshots.received("backup", 2, backup);
    group.await(group.leader().restore(meta, new ByteArrayInputStream(backup), Duration.ZERO));
    group.run(200);
    assertThat(group.raft(id).failure()).containsInstanceOf(SnapshotDamagedException.class);
    assertThat(group.text(id)).isEmpty();
    assertThat(group.stores(id).log.firstIndex()).isOne();
  }

  @Test
  void damagedSnapshotCannotBeOpenedForABackup() {
    SnapshotMeta meta = writeAndTakeSnapshot(id);
    damageAfter(SnapshotMeta.getDefaultInstance(), Damage.CHANGED);
    assertThatThrownBy(() -> group.await(group.raft(id).openSnapshot(meta.getId())))
        .hasCauseInstanceOf(SnapshotDamagedException.class);
  }

  @Test
  void leaderSendsASnapshotFromItsOwnStore() throws IOException {
    group.await(group.leader().leadershipTransferToServer(id));
    group.run(200);
    String behind = group.follower();
    group.kill(behind);
    group.run(20_000);
    writeAndTakeSnapshot(id);
    AtomicInteger messages = new AtomicInteger();
    group.lost = message -> message.hasInstallSnapshot() && messages.incrementAndGet() == 3;
    group.start(behind);
    group.run(5_000);
    assertThat(group.chunks).isPositive();
    assertThat(group.text(behind)).isEqualTo(group.text(id));
  }
}
