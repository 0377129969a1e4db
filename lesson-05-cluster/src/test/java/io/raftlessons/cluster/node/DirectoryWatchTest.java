package io.raftlessons.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryWatchTest {
  @TempDir Path temporary;
  private Path root;
  private DirectoryWatch watch;

  @BeforeEach
  void create() throws IOException {
    root = temporary.resolve("data/node");
    fill();
    watch = new DirectoryWatch(root, List.of("log"), List.of("lock", "identity"));
  }

  private void fill() throws IOException {
    Files.createDirectories(root.resolve("log"));
    Files.createFile(root.resolve("lock"));
    Files.createFile(root.resolve("identity"));
  }

  @Test
  void deletedLogDirectoryIsReported() throws IOException {
    CompletableFuture<String> loss = new CompletableFuture<>();
    watch.start(loss::complete);
    Files.delete(root.resolve("log"));
    assertThat(loss.join()).endsWith("log was deleted or moved");
  }

  @Test
  void otherDirectoryAtTheSamePathIsALoss() throws IOException {
    Files.move(root, temporary.resolve("old"));
    fill();
    assertThat(watch.findLoss().orElse("")).contains("was replaced");
  }

  @Test
  void missingLockFileIsNoLossButAnEmptiedDirectoryIs() throws IOException {
    Files.delete(root.resolve("lock"));
    assertThat(watch.findLoss()).isEmpty();
    Files.delete(root.resolve("identity"));
    assertThat(watch.findLoss()).isPresent();
  }

  @Test
  void lossStaysIfTheDirectoryIsMovedBack() throws IOException {
    Files.move(root, temporary.resolve("old"));
    assertThat(watch.findLoss()).isPresent();
    Files.move(temporary.resolve("old"), root);
    assertThat(watch.findLoss()).isPresent();
  }

  @Test
  void errorOfTheFileSystemIsNoLoss() throws IOException {
    Files.move(root.getParent(), temporary.resolve("old"));
    Files.createSymbolicLink(root.getParent(), root.getParent()); // Each access fails with ELOOP.
    assertThat(watch.findLoss()).isEmpty();
  }
}
