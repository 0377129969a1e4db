package io.raftlessons.cluster.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.core.ManualHost;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Role;
import io.raftlessons.membership.Configurations;
import io.raftlessons.membership.MembershipNode;
import io.raftlessons.replication.InmemLogStore;
import io.raftlessons.replication.LogStore;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.runtime.InmemStableStore;
import io.raftlessons.runtime.StableStore;
import io.raftlessons.snapshots.InmemSnapshotStore;
import io.raftlessons.snapshots.Raft;
import io.raftlessons.snapshots.SnapshotConfig;
import io.raftlessons.wire.AppendEntries;
import io.raftlessons.wire.Entry;
import io.raftlessons.wire.Envelope;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A schedule with a snapshot after every 100 records. Each snapshot takes 1 s. */
class SnapshotScheduleTest {
  private final ManualHost host = new ManualHost(new Random(1));
  private Raft raft;
  private long applied;
  private Optional<List<String>> segments = Optional.of(List.of("first"));
  private int snapshots;
  private long bytes;
  private int stateBytes;
  private boolean lacksCopies;
  private boolean lacksEntry;
  private boolean followsBytes = true;
  private SnapshotSchedule schedule;

  private final class Logs implements SnapshotSchedule.Logs {
    @Override
    public long records() {
      return applied;
    }

    @Override
    public long bytes() {
      return bytes;
    }

    @Override
    public Optional<List<String>> lastSegments() {
      return segments;
    }

    @Override
    public boolean segmentsNeedSnapshot() {
      return lacksCopies;
    }

    @Override
    public void lacksEntry() {
      lacksEntry = true;
    }
  }

  private final class Machine implements StateMachine {
    @Override
    public List<byte[]> apply(List<Command> batch) {
      throw new AssertionError("there are no commands");
    }

    @Override
    public Snapshot snapshot() {
      return Snapshot.frozen(
          Snapshot.ofData(
              out -> {
                snapshots++;
                lacksCopies = false;
                out.write(new byte[stateBytes]);
                host.advance(1_000);
              }));
    }

    @Override
    public void restore(InputStream snapshot) {
      throw new AssertionError("not used");
    }
  }

  private void start(String... voters) throws IOException {
    StableStore stable = new InmemStableStore();
    LogStore log = new InmemLogStore();
    MembershipNode.bootstrapCluster(stable, log, Configurations.ofVoters(List.of(voters)));
    raft =
        Raft.create(
            Raft.Setup.reference(RaftConfig.defaults("n1"), SnapshotConfig.defaults()),
            new Machine(),
            log,
            stable,
            new InmemSnapshotStore(() -> 1, 2),
            host);
    snapshots = 0; // The start has tried the view.
    schedule =
        new SnapshotSchedule(
            host.loop("log"), raft, new Logs(), new SnapshotInterval(100, followsBytes));
    schedule.start(0);
  }

  private void pass(int seconds) {
    for (int i = 0; i < 10 * seconds; i++) {
      host.advance(100);
      host.loop("log").run();
      host.settle();
    }
  }

  /** Lets the leader take its first snapshot. */
  private void lead() throws IOException {
    start("n1");
    pass(3);
    assertThat(raft.state()).isEqualTo(Role.LEADER);
    assertThat(snapshots).isEqualTo(1);
  }

  @Test
  void nextSnapshotAfterEnoughRecordsWaitsForTheEndOfThePause() throws IOException {
    lead();
    applied = 100;
    pass(15);
    assertThat(snapshots).as("the pause is 20 times as long as a snapshot takes").isEqualTo(1);
    pass(10);
    assertThat(snapshots).isEqualTo(2);
    pass(100);
    assertThat(snapshots).as("there are no new records").isEqualTo(2);
  }

  @Test
  void largeStateWaitsUntilTheLogsHaveAboutAsManyBytes() throws IOException {
    stateBytes = 4 << 20;
    lead();
    applied = 1_000;
    bytes = 2 << 20;
    pass(100);
    assertThat(snapshots).isEqualTo(1);
    bytes = 4 << 20;
    pass(2);
    assertThat(snapshots).isEqualTo(2);
    applied = 2_000;
    pass(100);
    assertThat(snapshots).isEqualTo(2);
  }

  @Test
  void fewLargeRecordsCauseASnapshotDuringThePause() throws IOException {
    lead();
    applied = 16;
    bytes = 16 << 20;
    pass(2);
    assertThat(snapshots).isEqualTo(2);
  }

  @Test
  void intervalOfTheUserIgnoresTheBytes() throws IOException {
    followsBytes = false;
    stateBytes = 4 << 20;
    lead();
    applied = 100;
    pass(30);
    assertThat(snapshots).isEqualTo(2);
    applied = 199;
    bytes = 99 << 20;
    pass(100);
    assertThat(snapshots).isEqualTo(2);
  }

  @Test
  void archiveGetsANewSnapshotEvenOfOneRecordAndDuringThePause() throws IOException {
    stateBytes = 4 << 20;
    lead();
    applied = 1;
    pass(2);
    assertThat(snapshots).isEqualTo(1);
    CompletableFuture<?> refreshed = schedule.refresh();
    assertThat(refreshed).isNotDone();
    pass(2);
    assertThat(refreshed).isDone();
    assertThat(snapshots).isEqualTo(2);
  }

  @Test
  void newSegmentAloneCausesNoSnapshot() throws IOException {
    lead();
    segments = Optional.of(List.of("second"));
    pass(100);
    assertThat(snapshots).isEqualTo(1);
  }

  @Test
  void recordsWithTooFewCopiesCauseASnapshotDuringThePause() throws IOException {
    lead();
    lacksCopies = true;
    segments = Optional.of(List.of("second"));
    pass(2);
    assertThat(snapshots).isEqualTo(2);
    pass(100);
    assertThat(snapshots).isEqualTo(2);
  }

  @Test
  void snapshotAfterANewSegmentWaitsForTheRecordsBeforeIt() throws IOException {
    lead();
    segments = Optional.empty();
    lacksCopies = true;
    pass(10);
    assertThat(snapshots).isEqualTo(1);
    segments = Optional.of(List.of("second"));
    pass(2);
    assertThat(snapshots).isEqualTo(2);
  }

  /**
   * A follower may take its snapshot before it knows the changes of all partitions. For another
   * snapshot, it needs an entry that the first one does not contain.
   */
  @Test
  void leaderAppendsOneMoreEntryAfterAChangeOfSegments() throws IOException {
    lead();
    segments = Optional.of(List.of("second"));
    pass(2);
    long own = raft.indexes().lastLogIndex();
    pass(5);
    assertThat(raft.indexes().lastLogIndex()).isEqualTo(own + 1);
    pass(100);
    assertThat(raft.indexes().lastLogIndex())
        .as("the log of an idle group does not grow")
        .isEqualTo(own + 1);
  }

  /** Sends an entry without a command, which is committed. */
  private void append(long index) {
    Entry entry = Entry.newBuilder().setIndex(index).setTerm(1).setType(Entry.Type.NOOP).build();
    AppendEntries append =
        AppendEntries.newBuilder()
            .setPrevLogIndex(index - 1)
            .setPrevLogTerm(1)
            .addEntries(entry)
            .setLeaderCommit(index)
            .build();
    host.deliver(
        Envelope.newBuilder()
            .setFrom("n2")
            .setTo("n1")
            .setTerm(1)
            .setAppendEntries(append)
            .build());
    host.settle();
  }

  @Test
  void followerWaitsForAnEntryThatItsNewestSnapshotLacks() throws IOException {
    start("n1", "n2", "n3");
    append(2);
    pass(3);
    assertThat(snapshots).isEqualTo(1);
    assertThat(lacksEntry).isFalse();
    segments = Optional.of(List.of("second"));
    lacksCopies = true;
    pass(10);
    assertThat(snapshots).isEqualTo(1);
    assertThat(lacksEntry).as("a nonvoter must ask for the entry").isTrue();
    append(3);
    pass(2);
    assertThat(snapshots).isEqualTo(2);
  }
}
