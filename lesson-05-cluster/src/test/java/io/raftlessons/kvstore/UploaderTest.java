package io.raftlessons.kvstore;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.archive.Archive;
import io.raftlessons.emptypage.snapshots.SnapshotServer;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class UploaderTest {
  @Test
  void errorOfAnArchiveIsReportedAndTheUploadIsRepeated() {
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    Uploader uploader = new Uploader(new BrokenArchive(), new PrintStream(errors, true, UTF_8));
    uploader.offer(new SnapshotServer.Snapshot(5, 1, Set.of(0, 1, 2), "state"));
    uploader.publishNewest();
    uploader.publishNewest();
    assertThat(errors.toString(UTF_8).lines())
        .hasSize(2)
        .allMatch(line -> line.contains("StackOverflowError"));
  }

  private static final class BrokenArchive implements Archive {
    @Override
    public void publish(Snapshot snapshot) {
      throw new StackOverflowError();
    }

    @Override
    public Optional<Snapshot> restore() {
      return Optional.empty();
    }
  }
}
