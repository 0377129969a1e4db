package io.raftlessons.snapshots.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.StepObserver;
import io.raftlessons.course.Bugs;
import io.raftlessons.membership.Configurations;
import io.raftlessons.replication.InmemLogStore;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.runtime.InmemStableStore;
import io.raftlessons.sim.SimHost;
import io.raftlessons.sim.SimWorld;
import io.raftlessons.snapshots.InmemSnapshotStore;
import io.raftlessons.snapshots.Raft;
import io.raftlessons.snapshots.SnapshotConfig;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Counts the bytes, the time and the elections of a group whose links are thin or long. */
class ThinAndLongLinksTest {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;
  private static final Duration LONG_ENOUGH = Duration.ofMinutes(2);

  /** 3.2 Mbit/s, in bytes per second. */
  private static final int THIN = 400_000;

  /** 32 Mbit/s, in bytes per second. */
  private static final int WIDE = 4_000_000;

  private static final SnapshotConfig NO_TRAILING_ENTRIES =
      new SnapshotConfig(1 << 20, Duration.ofHours(1), 0, SnapshotConfig.MAX_CHUNK_BYTES, 1L << 40);

  private final Map<String, Raft> servers = new TreeMap<>();
  private final SimWorld world = new SimWorld(1, List.of("s1", "s2", "s3"), this::start, List.of());
  private Raft leader;
  private long term;
  private int stateBytes;

  /** A state machine whose snapshots have {@link #stateBytes} bytes. */
  private final class Ballast implements StateMachine {
    @Override
    public List<byte[]> apply(List<Command> batch) {
      return Collections.nCopies(batch.size(), new byte[0]);
    }

    @Override
    public Snapshot snapshot() {
      return out -> out.write(new byte[stateBytes]);
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      snapshot.skipNBytes(stateBytes);
    }
  }

  private void start(SimHost host, StepObserver observer) throws IOException {
    RaftConfig config =
        RaftConfig.builder(host.id()).electionTimeout(Duration.ofMillis(300)).build();
    Raft.Setup reference = Raft.Setup.reference(config, NO_TRAILING_ENTRIES);
    servers.put(
        host.id(),
        Raft.create(
            new Raft.Setup(
                config,
                reference.bounds(),
                NO_TRAILING_ENTRIES,
                reference.election(),
                reference.replication(),
                reference.reads(),
                reference.readOptions(),
                reference.membership(),
                reference.snapshots(),
                observer),
            new Ballast(),
            new InmemLogStore(),
            new InmemStableStore(),
            new InmemSnapshotStore(host::wallClockMillis, 2),
            host));
  }

  @BeforeEach
  void startGroupOfTwo() {
    world.ids().forEach(world::start);
    world.runUntil(SECOND);
    leader = servers.get("s1");
    await(leader.bootstrapCluster(Configurations.ofVoters(List.of("s1"))));
    world.runUntil(world.now() + SECOND);
    await(add("s2"));
    term = world.core("s1").currentTerm();
  }

  @AfterEach
  void noElectionHasTakenPlace() {
    assertThat(world.leads("s1")).as("s1 still leads").isTrue();
    assertThat(world.core("s1").currentTerm()).as("its term").isEqualTo(term);
  }

  /** A command takes 2.5 s, which is more than eight election timeouts. */
  @Test
  void thinLinksCarryEachCommandOnceToEachFollower() {
    await(add("s3"));
    limitLinks(THIN);
    long sent = world.network().bytesSent();
    long start = world.now();

    Stream.generate(() -> leader.apply(new byte[1_000_000])).limit(8).toList().forEach(this::await);

    assertThat(sentPerByte(sent, 8_000_000)).as("bytes sent for each byte").isBetween(2.0, 2.1);
    assertThat(inDownloads(start, 8_000_000, THIN)).as("time").isBetween(1.0, 1.1);
  }

  @Test
  void newServerOnAThinLinkGetsEachByteOfTheSnapshotOnce() {
    assertNewServerNeedsAboutOneDownload(4_000_000, THIN);
  }

  @Bugs("S10-window")
  @Test
  void newServerOnALongLinkDoesNotWaitARoundTripForEachChunk() {
    world.network().distance("s3", 50 * MILLI);
    assertNewServerNeedsAboutOneDownload(16_000_000, WIDE);
  }

  /** The chunks that are on their way then take several election timeouts. */
  @Test
  void chunksAreNotRepeatedWhenALongLinkBecomesThin() {
    world.network().distance("s3", 50 * MILLI);
    takeSnapshot(8_000_000);
    limitLinks(WIDE);
    long sent = world.network().bytesSent();
    world.after(1_500 * MILLI, () -> limitLinks(THIN));

    await(add("s3"));

    assertThat(sentPerByte(sent, stateBytes)).as("bytes sent for each byte").isBetween(1.0, 1.05);
  }

  @Test
  void transferContinuesAfterTheChunksOnALongLinkWereLost() {
    world.network().distance("s3", 50 * MILLI);
    takeSnapshot(8_000_000);
    limitLinks(WIDE);
    long sent = world.network().bytesSent();
    world.after(1_500 * MILLI, () -> world.network().cut("s1", "s3"));
    world.after(2_500 * MILLI, world.network()::healAll);

    await(add("s3"));

    assertThat(sentPerByte(sent, stateBytes)).as("bytes sent for each byte").isBetween(1.02, 1.3);
  }

  private void assertNewServerNeedsAboutOneDownload(int bytes, int bytesPerSecond) {
    takeSnapshot(bytes);
    limitLinks(bytesPerSecond);
    long sent = world.network().bytesSent();
    long start = world.now();

    await(add("s3"));

    assertThat(sentPerByte(sent, bytes)).as("bytes sent for each byte").isBetween(1.0, 1.05);
    assertThat(inDownloads(start, bytes, bytesPerSecond)).as("time").isBetween(1.0, 1.5);
  }

  private void takeSnapshot(int bytes) {
    stateBytes = bytes;
    await(leader.apply(new byte[1]));
    await(leader.snapshot());
  }

  private CompletableFuture<?> add(String id) {
    return leader.addVoter(id, id, 0, LONG_ENOUGH);
  }

  private void await(CompletableFuture<?> call) {
    world.runUntil(world.now() + LONG_ENOUGH.toNanos(), call::isDone);
    assertThat(call).isCompleted();
  }

  private void limitLinks(int bytesPerSecond) {
    for (String from : world.ids()) {
      world.ids().forEach(to -> world.network().limit(from, to, bytesPerSecond));
    }
  }

  private double sentPerByte(long sentBefore, int bytes) {
    return (double) (world.network().bytesSent() - sentBefore) / bytes;
  }

  /** Returns the time after {@code start} as a multiple of the time that the bytes alone need. */
  private double inDownloads(long start, int bytes, int bytesPerSecond) {
    return (double) (world.now() - start) / SECOND * bytesPerSecond / bytes;
  }
}
