package io.raftlessons.snapshots;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftlessons.replication.RaftException;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.wire.SnapshotMeta;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.StreamCorruptedException;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.time.Duration;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.stream.Stream;
import java.util.zip.ZipException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the errors of a server whose state machine cannot read a snapshot. */
class UnreadableSnapshotTest {
  private static final String RESTORE_ADVICE = "docs/embed/backups.md";
  private static final String SNAPSHOT_ADVICE = "the version that wrote it";

  /** Fails at each restore. */
  private record Unable(Throwable failure) implements StateMachine {
    @Override
    public List<byte[]> apply(List<Command> batch) {
      return batch.stream().map(Command::data).toList();
    }

    @Override
    public Snapshot snapshot() {
      return Snapshot.ofData(out -> out.write(1));
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      if (failure instanceof IOException checked) {
        throw checked;
      } else if (failure instanceof Error error) {
        throw error;
      }
      throw (RuntimeException) failure;
    }
  }

  static Stream<Exception> usualExceptions() {
    return Stream.of(
        new IOException(),
        new EOFException(),
        new ZipException(),
        new InvalidProtocolBufferException("truncated"),
        new UncheckedIOException(new EOFException()),
        new RuntimeException(),
        new IllegalArgumentException(),
        new IllegalStateException(),
        new NumberFormatException(),
        new NullPointerException(),
        new NegativeArraySizeException(),
        new IndexOutOfBoundsException(),
        new ArrayIndexOutOfBoundsException(),
        new StringIndexOutOfBoundsException(),
        new NoSuchElementException());
  }

  static Stream<Exception> otherExceptions() {
    return Stream.of(new StreamCorruptedException(), new BufferUnderflowException());
  }

  private static void assertExplains(Throwable error, SnapshotMeta meta, String advice) {
    assertThat(error)
        .hasMessageContaining("snapshot " + meta.getId() + " at index " + meta.getIndex())
        .hasMessageContaining(advice)
        .hasMessageNotContaining("null");
  }

  /** Returns a group of one server, whose state machine cannot read snapshots. */
  private static ManualCluster aloneWith(Throwable failure) throws IOException {
    ManualCluster group = ManualCluster.running(1);
    group.start("s1", new Unable(failure));
    group.run(1_000);
    return group;
  }

  /** Restores an empty file, and returns the exception that the caller gets. */
  private static Throwable failedRestore(ManualCluster group) {
    SnapshotMeta meta =
        SnapshotMeta.newBuilder().setChecksum(new SnapshotChecksum().value()).build();
    var call = group.leader().restore(meta, InputStream.nullInputStream(), Duration.ZERO);
    return catchThrowable(() -> group.await(call)).getCause();
  }

  private static SnapshotMeta newestOfS1(ManualCluster group) throws IOException {
    return group.stores("s1").snapshots.list().get(0);
  }

  @ParameterizedTest
  @MethodSource({"usualExceptions", "otherExceptions"})
  void callerOfRestoreLearnsIndexAndWayOut(Exception failure) throws IOException {
    ManualCluster group = aloneWith(failure);
    Throwable seen = failedRestore(group);
    assertThat(seen).isInstanceOf(RaftException.Shutdown.class).hasMessageContaining("a restore");
    assertExplains(seen, newestOfS1(group), RESTORE_ADVICE);
    assertThat(group.raft("s1").failure().orElseThrow()).isExactlyInstanceOf(failure.getClass());
  }

  @ParameterizedTest
  @MethodSource("usualExceptions")
  void startAfterRestoreExplainsInTheClassOfTheMachinesException(Exception failure)
      throws IOException {
    ManualCluster group = aloneWith(failure);
    failedRestore(group);
    assertExplains(group.raft("s1").failure().orElseThrow(), newestOfS1(group), RESTORE_ADVICE);
    Throwable seen = catchThrowable(() -> group.start("s1", new Unable(failure)));
    assertThat(seen).isExactlyInstanceOf(failure.getClass());
    assertThat(seen.getCause()).isIn(failure, failure.getCause());
    assertExplains(seen, newestOfS1(group), RESTORE_ADVICE);
  }

  @ParameterizedTest
  @MethodSource("otherExceptions")
  void startRethrowsOtherExceptionsWithTheExplanationAttached(Exception failure)
      throws IOException {
    ManualCluster group = ManualCluster.running(1);
    SnapshotMeta meta = group.await(group.leader().snapshot());
    assertThatThrownBy(() -> group.start("s1", new Unable(failure))).isSameAs(failure);
    assertExplains(failure.getSuppressed()[0], meta, SNAPSHOT_ADVICE);
  }

  @Test
  void errorStaysTheFailureOfTheServer() throws IOException {
    Error error = new OutOfMemoryError("Requested array size exceeds VM limit");
    ManualCluster group = aloneWith(error);
    assertExplains(failedRestore(group), newestOfS1(group), RESTORE_ADVICE);
    assertThat(group.raft("s1").failure()).containsSame(error);
    assertExplains(error.getSuppressed()[0], newestOfS1(group), RESTORE_ADVICE);
  }

  @Test
  void followerNamesTheLeadersSnapshotAndContinuesWithAnotherProgram() throws IOException {
    ManualCluster group = ManualCluster.running(3);
    String behind = group.follower();
    group.kill(behind);
    group.write(1, 20);
    SnapshotMeta meta = group.await(group.leader().snapshot());
    Exception failure = new BufferUnderflowException();
    Raft follower = group.start(behind, new Unable(failure));
    group.run(3_000);
    assertThat(follower.failure()).containsSame(failure);
    assertExplains(failure.getSuppressed()[0], meta, SNAPSHOT_ADVICE);

    group.start(behind);
    group.run(1_000);
    assertThat(group.text(behind)).isEqualTo(group.text(group.leader().id()));
  }
}
