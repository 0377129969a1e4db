package io.raftlessons.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/** Checks the modes that {@link PrivateFiles} promises, under any umask. */
public final class ExpectedModes {
  private ExpectedModes() {}

  public static void assertPrivate(Path entry) throws IOException {
    assertMode(entry, Files.isDirectory(entry) ? 0700 : 0600);
  }

  /** Asserts that the group has what the umask allows, and that "others" have nothing. */
  public static void assertShared(Path entry) throws IOException {
    Path probe =
        Files.createTempDirectory(
            "umask",
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxrwx---")));
    int allowed = modeOf(probe) & 0770;
    Files.delete(probe);
    assertMode(entry, Files.isDirectory(entry) ? 02000 | allowed : 0660 & allowed);
  }

  private static void assertMode(Path entry, int expected) throws IOException {
    assertThat(Integer.toOctalString(modeOf(entry)))
        .as("the mode of %s", entry)
        .isEqualTo(Integer.toOctalString(expected));
  }

  private static int modeOf(Path entry) throws IOException {
    return (int) Files.getAttribute(entry, "unix:mode") & 07777;
  }
}
