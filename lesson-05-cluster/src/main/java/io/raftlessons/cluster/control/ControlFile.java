package io.raftlessons.cluster.control;

import io.raftlessons.runtime.PortableFiles;
import io.raftlessons.runtime.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;
import java.util.UUID;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The file that tells commands how to reach the launcher of a data directory. It is one of the
 * {@link PrivateFiles}, because anyone who can read it can control the cluster.
 *
 * @param token 64 hexadecimal digits, new at every start
 * @param pid process id of the launcher
 */
public record ControlFile(int port, String token, long pid) {
  private static final String NAME = "control";

  /** The field that identifies the launcher's directory. */
  private static final String DIRECTORY = "directory";

  private static final int MAX_BYTES = 1024;
  private static final JsonMapper JSON = JsonMapper.shared();

  public static Path in(Path dataDirectory) {
    return dataDirectory.resolve(NAME);
  }

  /** Creates the content for this process, with a new token. */
  public static ControlFile create(int port) {
    byte[] token = new byte[32];
    new SecureRandom().nextBytes(token);
    return new ControlFile(port, HexFormat.of().formatHex(token), ProcessHandle.current().pid());
  }

  public void write(Path file) throws IOException {
    Path temporary = file.resolveSibling(NAME + UUID.randomUUID() + ".tmp");
    PortableFiles.createFile(temporary, "rw-------");
    PrivateFiles.hide(temporary); // A directory with the setgid bit shares the file with its group.
    ObjectNode content = JSON.valueToTree(this);
    content.put(DIRECTORY, directoryOf(file));
    Files.writeString(temporary, content.toString());
    PortableFiles.rename(temporary, file);
  }

  /**
   * Reads the file. Returns empty if the file does not exist, is incomplete, or was copied from
   * another directory, whose launcher must not receive the commands for the copy.
   */
  static Optional<ControlFile> read(Path file) throws IOException {
    try {
      if (Files.size(file) > MAX_BYTES) {
        return Optional.empty();
      }
      JsonNode content = JSON.readTree(Files.readString(file));
      boolean isCopy = !content.path(DIRECTORY).asString("").equals(directoryOf(file));
      return isCopy ? Optional.empty() : Optional.of(JSON.treeToValue(content, ControlFile.class));
    } catch (NoSuchFileException | JacksonException e) {
      return Optional.empty();
    }
  }

  /** Returns the device and inode of a file's directory, which are the same on every path to it. */
  private static String directoryOf(Path file) throws IOException {
    Path directory = file.resolveSibling(".");
    Object key = Files.readAttributes(directory, BasicFileAttributes.class).fileKey();
    return String.valueOf(key != null ? key : directory.toRealPath()); // Windows has no key.
  }

  /** Returns a text without the token, so that no log contains it. */
  @Override
  public String toString() {
    return "ControlFile[port=" + port + ", pid=" + pid + "]";
  }
}
