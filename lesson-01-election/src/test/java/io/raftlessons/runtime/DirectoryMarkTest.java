package io.raftlessons.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class DirectoryMarkTest {
  @TempDir Path root;
  private Path data;
  private Path file;

  private static DirectoryMark markOf(Path directory) throws IOException {
    return new DirectoryMark(new RealDisk(directory), true, "setting");
  }

  @BeforeEach
  void startOnce() throws IOException {
    data = root.resolve("data");
    file = data.resolve(DirectoryMark.FILE);
    markOf(data).renew();
  }

  @Test
  void renamedDirectoryIsNoCopy() throws IOException {
    DirectoryMark mark = markOf(Files.move(data, root.resolve("renamed")));

    assertThat(mark.isCopy()).isFalse();
    assertThat(mark.isMissing()).isFalse();
  }

  @Test
  void copyStaysOneUntilItsMarkIsRenewed() throws IOException {
    Path copy = Files.createDirectory(root.resolve("copy"));
    Files.copy(file, copy.resolve(DirectoryMark.FILE), StandardCopyOption.COPY_ATTRIBUTES);
    assertThat(markOf(copy).isCopy()).isTrue();
    assertThat(markOf(copy).isCopy()).isTrue();

    markOf(copy).renew();

    assertThat(markOf(copy).isCopy()).isFalse();
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "the new file inherits the time of birth")
  void copyThatOverwritesTheFilesInPlaceIsRecognized() throws IOException {
    byte[] old = Files.readAllBytes(file);
    markOf(data).renew();

    Files.write(file, old);

    assertThat(markOf(data).isCopy()).isTrue();
  }

  @Test
  void directoryWithoutMarkOrWithInterruptedRenewalIsNoCopy() throws IOException {
    Files.write(file, new byte[0]);
    assertThat(markOf(data).isCopy()).isFalse();
    assertThat(markOf(data).isMissing()).as("only an operator removes a mark").isFalse();

    Files.delete(file);
    assertThat(markOf(data).isCopy()).isFalse();
    assertThat(markOf(data).isMissing()).isTrue();
  }

  @Test
  void markThatIsTurnedOffIsIgnoredAndDeleted() throws IOException {
    Files.writeString(file, "another file");
    DirectoryMark off = new DirectoryMark(new RealDisk(data), false, "setting");

    off.renew();

    assertThat(off.isCopy()).isFalse();
    assertThat(file).doesNotExist();
  }
}
