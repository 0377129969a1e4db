package io.raftlessons.snapshots;

import static io.raftlessons.core.CoreFixture.MS;
import static io.raftlessons.snapshots.SnapshotsFixture.start;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftlessons.core.CoreFixture;
import io.raftlessons.course.Bugs;
import io.raftlessons.course.Rule;
import io.raftlessons.membership.Change;
import io.raftlessons.membership.MembershipEffect.ChangeFailed;
import io.raftlessons.replication.Proposal;
import io.raftlessons.snapshots.SnapshotEffect.LoadChunk;
import io.raftlessons.wire.Entry;
import io.raftlessons.wire.SnapshotMeta;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests how a leader sends a snapshot to a follower with a full disk or a slow link. */
class SlowFollowerTest {
  private static final long PATIENCE = CoreFixture.T;

  private SnapshotsFixture f = start(1, 1, 1).leadWithSnapshot();
  private final SnapshotMeta meta = f.snapshots.latest().orElseThrow();

  private void write(ByteString command) {
    f.step(
        s ->
            assertThat(f.replication.propose(s, Entry.Type.COMMAND, command))
                .isInstanceOf(Proposal.Accepted.class));
    f.replicate("s3");
    f.step(s -> f.replication.applied(s, f.log.lastIndex()));
  }

  private void writeMebibytes(int count) {
    ByteString large = ByteString.copyFrom(new byte[1 << 20]);
    for (int i = 0; i < count; i++) {
      write(large);
    }
  }

  private void write() {
    write(SnapshotsFixture.CONTENT);
  }

  /**
   * Lets the leader hear from s2. The leader keeps its log only for followers that it hears from.
   */
  private void hearFollower() {
    f.replies("s2", SnapshotsFixture.meta(1, 1), 0, false);
  }

  @Rule("UN-61")
  @Bugs("S10")
  @Test
  void followerThatCannotStoreASnapshotGetsTheNewestOneAfterGrowingPauses() {
    SnapshotMeta newest = meta;
    for (int pause = 1; pause <= 8; pause *= 2) {
      f.refuses("s2", newest);
      assertThat(f.snapshots.sending()).isEmpty();
      assertThat(f.snapshots.refusals()).containsOnlyKeys("s2");
      write();
      newest = f.take();
      f.pass(pause * PATIENCE - MS);
      assertThat(f.installs()).as("messages during pause %s", pause).isEmpty();
      f.pass(MS);
      assertThat(f.installs()).singleElement().satisfies(i -> assertThat(i.getData()).isEmpty());
      assertThat(f.installs().get(0).getMeta()).isEqualTo(newest);
    }
    assertThat(f.snapshots.refusals()).isEqualTo(Map.of());
  }

  /** A long attempt may fail only at its end, because the disk is full. */
  @Test
  void pauseIsNoShorterThanTheAttemptThatFailed() {
    long offset = 0;
    for (int i = 0; i < 5; i++) {
      f.replies("s2", meta, offset, false);
      f.loaded();
      f.pass(PATIENCE - MS);
      offset++;
    }
    f.refuses("s2", meta);
    f.pass(5 * (PATIENCE - MS) - MS);
    assertThat(f.installs()).isEmpty();
    f.pass(MS);
    assertThat(f.installs()).hasSize(1);
  }

  /** While the follower is down, the leader repeats its request and sends no data. */
  @Test
  void pauseDoesNotGrowWithTheTimeThatTheFollowerWasDown() {
    Outgoing sending = new Outgoing(meta, PATIENCE);
    sending.asked(0);
    long back = 1_000 * PATIENCE;
    sending.asked(back);
    sending.answered(0, back);
    sending.loading();
    sending.sent(1, back);
    sending.pause(back + MS);
    assertThat(sending.wakeAt(0)).isEqualTo(back + MS + PATIENCE);
  }

  @Rule("UN-61")
  @Bugs("S10-log")
  @Test
  void logDoesNotWaitForAFollowerThatCannotStoreASnapshot() {
    f.refuses("s2", meta);
    write();
    SnapshotMeta next = f.take();
    assertThat(f.log.boundary()).isEqualTo(next.getIndex());
  }

  /** The snapshot has arrived, but the entries after it are still on their way. */
  @Rule("UN-61")
  @Bugs("S10-behind")
  @Test
  void logStaysUntilAFollowerWithANewSnapshotHasReadIt() {
    write();
    f.replies("s2", meta, meta.getSize(), true);
    assertThat(f.snapshots.sending()).isEmpty();
    write();
    f.take();
    assertThat(f.log.boundary()).isEqualTo(meta.getIndex());
    f.replicate("s2");
    write();
    long there = f.log.lastIndex() - 1;
    f.take();
    assertThat(f.log.boundary()).isEqualTo(there);
  }

  /** A message with many entries takes long on a slow link, and heartbeats queue behind it. */
  @Test
  void logWaitsLongerForAFollowerThatReadsTheEntriesBehindItsSnapshot() {
    f.replies("s2", meta, meta.getSize(), true);
    f.pass(29 * PATIENCE);
    write();
    f.take();
    assertThat(f.log.boundary()).isEqualTo(meta.getIndex());
    f.pass(PATIENCE);
    write();
    f.take();
    assertThat(f.log.boundary()).isEqualTo(f.log.lastIndex());
  }

  /** The store keeps only the newest snapshots, so an older one may be gone. */
  @Test
  void followerThatComesBackIsOfferedTheNewestSnapshot() {
    write();
    SnapshotMeta newest = f.take();
    f.pass(PATIENCE);
    assertThat(f.installs())
        .singleElement()
        .satisfies(i -> assertThat(i.getMeta()).isEqualTo(newest));
  }

  @Rule("UN-61")
  @Bugs("S10-bound")
  @Test
  void logThatOutgrowsTheSnapshotDoesNotWaitForIt() {
    writeMebibytes(1020);
    hearFollower();
    f.take();
    assertThat(f.log.boundary()).isEqualTo(meta.getIndex());
    writeMebibytes(14);
    hearFollower();
    f.take();
    assertThat(f.log.boundary()).isGreaterThan(meta.getIndex() + 5);
  }

  @Test
  void failureOfAddVoterNamesTheLimitOfTheLog() {
    f.step(s -> f.membership.change(s, 1, new Change.AddVoter("s4", "s4"), 0, f.now + PATIENCE));
    write();
    f.take();
    f.replies("s2", meta, meta.getSize(), true);
    f.replicate("s2");
    f.take();
    assertThat(f.snapshots.sending()).containsKey("s4");
    writeMebibytes(1030);
    f.take();
    assertThat(f.pass(PATIENCE).of(ChangeFailed.class))
        .singleElement()
        .satisfies(failed -> assertThat(failed.why()).contains("s4 cannot catch up", "1024 MiB"));
  }

  @Test
  void logStaysForAFollowerThatPausesInTheMiddleOfItsSnapshot() {
    f.replies("s2", meta, 3, false);
    f.loaded();
    f.pass(29 * PATIENCE);
    write();
    f.take();
    assertThat(f.log.boundary()).isEqualTo(meta.getIndex());
  }

  @Test
  void logStaysByDefaultForAFollowerThatCatchesUpWithoutASnapshot() {
    f = start(SnapshotConfig.defaults(), 1);
    f.lead();
    long match = f.log.lastIndex();
    f.replicate("s2");
    writeMebibytes(100);
    f.take();
    assertThat(f.log.boundary()).isEqualTo(match);
    f.pass(30 * PATIENCE);
    write();
    f.take();
    assertThat(f.log.boundary()).isEqualTo(f.log.lastIndex());
  }

  @Test
  void sizeOfTheLogIncludesTheHeadersOfTinyWrites() {
    for (int i = 0; i < 3_000; i++) {
      write();
    }
    assertThat(f.log.bytesBetween(0, f.log.lastIndex())).isGreaterThan(3_000 * 48);
  }

  /**
   * On a slow link, repeated requests wait behind the chunk. The follower then answers each of
   * these requests.
   */
  @Rule("UN-61")
  @Bugs("S10-twice")
  @Test
  void answerToRepeatedRequestDoesNotSendChunkTwice() {
    f.replies("s2", meta, 0, false);
    f.loaded();
    f.pass(PATIENCE);
    f.pass(PATIENCE);
    f.replies("s2", meta, 3, false);
    f.loaded();
    f.replies("s2", meta, 3, false);
    f.replies("s2", meta, 3, false);
    assertThat(f.effects.of(LoadChunk.class)).isEmpty();
    f.replies("s2", meta, 6, false);
    assertThat(f.only(LoadChunk.class).offset()).isEqualTo(6);
  }

  @Test
  void sizeOfChunksAdaptsToLink() {
    SnapshotMeta large = meta.toBuilder().setSize(10 << 20).build();
    Outgoing sending = new Outgoing(large, PATIENCE);
    sending.asked(0);
    sending.answered(0, 1);
    long now = 0;
    long bytesPerSecond = 100_000;
    for (int i = 0; i < 20; i++) {
      now = send(sending, now, bytesPerSecond);
    }
    long limit = bytesPerSecond * PATIENCE / 1_000_000_000;
    assertThat((long) sending.chunkBytes()).isBetween(limit / 8, limit);
    for (int i = 0; i < 10; i++) {
      now = send(sending, now, 1L << 30);
    }
    assertThat(sending.chunkBytes()).isEqualTo(SnapshotConfig.MAX_CHUNK_BYTES);
  }

  private static long send(Outgoing sending, long now, long bytesPerSecond) {
    int bytes = sending.chunkBytes();
    sending.loading();
    sending.sent(bytes, now);
    long arrived = now + bytes * 1_000_000_000L / bytesPerSecond;
    sending.answered(sending.offset(), arrived);
    return arrived;
  }
}
