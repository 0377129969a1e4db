package io.raftlessons.emptypage.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.course.UsageException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupTest {
  private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
  private final Program program = new Program(5, true);
  private final ClusterData data;

  BackupTest(@TempDir Path directory) {
    data = new ClusterData(program, directory);
  }

  private void startWithADamagedSnapshot() throws IOException {
    PrintStream out = new PrintStream(printed, true, UTF_8);
    try (LocalCluster cluster = new LocalCluster(program, "", data, 0, out);
        Backup backup = new Backup(new DamagedBucket(), data, cluster, out)) {
      backup.start();
    }
  }

  @Test
  void damagedSnapshotDoesNotStopServersThatHaveTheirData() throws IOException {
    data.create(Journal.NO_SNAPSHOT);
    startWithADamagedSnapshot();
    assertThat(printed.toString(UTF_8)).contains("is damaged").doesNotContain("--fresh");
  }

  @Test
  void damagedSnapshotIsRefusedIfNoServerHasData() {
    assertThatThrownBy(this::startWithADamagedSnapshot)
        .isInstanceOf(UsageException.class)
        .hasMessageContainingAll("is damaged", "--fresh");
  }

  private static final class DamagedBucket implements SnapshotBucket {
    @Override
    public String location() {
      return "s3://damaged";
    }

    @Override
    public Optional<String> newest() {
      return Optional.of("snapshot=200 term");
    }

    @Override
    public void put(int index, String snapshot) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void clear() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void close() {}
  }
}
