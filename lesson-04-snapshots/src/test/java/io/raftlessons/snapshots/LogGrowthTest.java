package io.raftlessons.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.membership.Configurations;
import io.raftlessons.membership.MembershipNode;
import io.raftlessons.snapshots.SnapshotConfig.Adaptive;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests when a server takes a snapshot by itself, and how much of its log it keeps. */
class LogGrowthTest {
  private static final int MIB = 1 << 20;
  private static final SnapshotConfig DEFAULTS = SnapshotConfig.defaults();
  private static final SnapshotConfig OFTEN = DEFAULTS.withInterval(Duration.ofMillis(100));

  private ManualCluster group = ManualCluster.empty();
  private FixedSizeMachine machine = new FixedSizeMachine(0);

  private void start(SnapshotConfig config, int stateKibibytes) throws IOException {
    group = ManualCluster.empty(config);
    ManualCluster.Stores stores = group.stores("s1");
    MembershipNode.bootstrapCluster(
        stores.stable, stores.log, Configurations.ofVoters(List.of("s1")));
    machine = new FixedSizeMachine(stateKibibytes);
    startServer();
  }

  private void startServer() throws IOException {
    group.start("s1", machine);
    machine.snapshotBytes.set(0); // The start has tried the view.
    group.run(1_000);
  }

  private void write(int commands, int bytes) {
    byte[] command = new byte[bytes];
    for (int i = 1; i <= commands; i++) {
      CompletableFuture<?> applied = group.raft("s1").apply(command);
      if (bytes >= MIB || i % 500 == 0 || i == commands) {
        group.await(applied);
      }
    }
    group.run(300);
  }

  private long entriesInLog() throws IOException {
    return group.stores("s1").log.lastIndex() - group.stores("s1").log.firstIndex() + 1;
  }

  @Test
  void largeCommandsOnSmallStateKeepLogShort() throws IOException {
    start(DEFAULTS, 1);
    for (int i = 0; i < 20; i++) {
      write(10, MIB);
      assertThat(entriesInLog()).as("entries of 1 MiB in the log").isLessThanOrEqualTo(82);
    }
    assertThat(machine.snapshotBytes.get() / 1024).as("snapshots").isBetween(4L, 6L);
  }

  @Test
  void entriesFromBeforeRestartCountTowardsSnapshot() throws IOException {
    start(DEFAULTS, 1);
    write(25, MIB);
    group.kill("s1");
    startServer();
    assertThat(machine.snapshotBytes).hasValue(0);
    write(25, MIB);
    assertThat(machine.snapshotBytes).hasValue(1024);
  }

  @Test
  void smallEntriesDoNotRewriteLargeStateBeforeTheyOutweighIt() throws IOException {
    start(OFTEN, 2048);
    write(9_000, 10);
    assertThat(machine.snapshotBytes).as("the first snapshot").hasValue(2 * MIB);
    write(9_000, 10);
    assertThat(machine.snapshotBytes).hasValue(2 * MIB);
    write(4, MIB);
    assertThat(machine.snapshotBytes).hasValue(4 * MIB);
  }

  @Test
  void smallStateFollowsNumberOfEntries() throws IOException {
    start(OFTEN, 1024);
    write(8_000, 10);
    assertThat(machine.snapshotBytes).hasValue(0);
    write(200, 10);
    write(8_200, 10);
    assertThat(machine.snapshotBytes).hasValue(2 * MIB);
    assertThat(entriesInLog()).isBetween(10_240L, 10_300L);
  }

  @Test
  void thresholdOfUserIsObeyedWithLargeStateAndWithLargeEntries() throws IOException {
    start(OFTEN.withThreshold(50), 2048);
    write(50, 10);
    write(50, 10);
    assertThat(machine.snapshotBytes).hasValue(4 * MIB);
    write(45, MIB);
    assertThat(machine.snapshotBytes).hasValue(4 * MIB);
  }

  @Test
  void intervalOfUserIsObeyedWithLargeEntries() throws IOException {
    start(DEFAULTS.withInterval(Duration.ofHours(1)), 1);
    write(45, MIB);
    assertThat(machine.snapshotBytes).hasValue(0);
  }

  @Test
  void trailingEntriesOfUserAreKeptAlthoughLarge() throws IOException {
    start(DEFAULTS.withTrailing(100), 1);
    write(85, MIB);
    assertThat(machine.snapshotBytes).hasValue(2048);
    assertThat(group.stores("s1").log.firstIndex()).isOne();
  }

  @Test
  void onlySettingsThatReloadChangesStopAdapting() {
    assertThat(ReloadableConfig.of(DEFAULTS).in(DEFAULTS)).isEqualTo(DEFAULTS);
    assertThat(new ReloadableConfig(5, DEFAULTS.interval(), 5).in(DEFAULTS).adaptive())
        .containsExactly(Adaptive.INTERVAL);
  }
}
