package io.raftlessons.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Opens the stores of a directory in two processes. */
@Tag("slow")
class StoreLockTest {
  private static final String OPEN = "both stores are open";

  @TempDir Path directory;

  @Test
  void storesOfAnotherProcessCanBeOpenedOnlyWhenItHasEnded() throws Exception {
    Process other = otherProcess();
    try (var lines = other.inputReader()) {
      assertThat(lines.lines().anyMatch(OPEN::equals)).isTrue();
      assertInUse(() -> vote(directory), "state is in use by another process", "hard-state.lock");
      assertInUse(() -> mapDb(directory), "is in use by another process", "vote.mapdb.lock");
    } finally {
      other.destroyForcibly();
    }
    assertThat(other.waitFor(1, TimeUnit.MINUTES)).isTrue();
    vote(directory).close();
    mapDb(directory).close();
  }

  /** POSIX systems release the lock of a process when it closes any channel of the file. */
  @Test
  void secondAttemptOfThisProcessDoesNotLetOthersIn() throws Exception {
    try (StableStore vote = vote(directory);
        StableStore mapDb = mapDb(directory)) {
      assertInUse(() -> vote(directory), "state is in use by this process", "Close");
      assertInUse(() -> mapDb(directory), "is in use by this process", "Close");
      Process other = otherProcess();
      other.getOutputStream().close();
      assertThat(new String(other.getInputStream().readAllBytes()))
          .contains("state is in use by another process")
          .doesNotContain(OPEN);
      assertThat(other.waitFor()).isNotZero();
      assertThat(vote.load()).isEqualTo(mapDb.load());
    }
  }

  private static void assertInUse(ThrowingCallable open, String message, String advice) {
    assertThatIOException()
        .isThrownBy(open)
        .withMessageContaining(message)
        .withMessageContaining(advice);
  }

  private static StableStore vote(Path directory) throws IOException {
    return new FileStableStore(new RealDisk(directory), "state");
  }

  private static StableStore mapDb(Path directory) throws IOException {
    return new MapDbStableStore(directory.resolve("vote.mapdb"));
  }

  private Process otherProcess() throws IOException {
    return new ChildJvm()
        .running(StoreLockTest.class, directory.toString())
        .redirectErrorStream(true)
        .start();
  }

  /** Opens both stores and keeps them open until the input ends. */
  public static void main(String[] directory) throws IOException {
    vote(Path.of(directory[0]));
    mapDb(Path.of(directory[0]));
    System.out.println(OPEN);
    System.in.read();
  }
}
