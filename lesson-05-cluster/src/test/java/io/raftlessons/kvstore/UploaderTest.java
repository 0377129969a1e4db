package io.raftlessons.kvstore;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.archive.Archive;
import io.raftlessons.emptypage.snapshots.SnapshotServer;
import io.raftlessons.runtime.Undeclared;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class UploaderTest {
  @Test
  void errorOfAnArchiveIsReportedAndTheUploadIsRepeated() {
    assertThatUploadSurvives(new StackOverflowError());
  }

  @Test
  void checkedExceptionOfAnArchiveIsReportedAndTheUploadIsRepeated() {
    assertThatUploadSurvives(new TimeoutException());
  }

  private static void assertThatUploadSurvives(Throwable thrown) {
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    Uploader uploader =
        new Uploader(new BrokenArchive(thrown), new PrintStream(errors, true, UTF_8));
    uploader.offer(new SnapshotServer.Snapshot(5, 1, Set.of(0, 1, 2), "state"));
    uploader.publishNewest();
    uploader.publishNewest();
    assertThat(errors.toString(UTF_8).lines())
        .hasSize(2)
        .allMatch(line -> line.contains(thrown.toString()));
  }

  private record BrokenArchive(Throwable thrown) implements Archive {
    @Override
    public void publish(Snapshot snapshot) {
      throw Undeclared.raise(thrown);
    }

    @Override
    public Optional<Snapshot> restore() {
      return Optional.empty();
    }
  }
}
