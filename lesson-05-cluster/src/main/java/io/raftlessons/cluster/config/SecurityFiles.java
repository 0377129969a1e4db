package io.raftlessons.cluster.config;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.raftlessons.runtime.PortableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads and writes the small files that contain certificates, keys and tokens. */
public final class SecurityFiles {
  private static final Logger LOG = LoggerFactory.getLogger(SecurityFiles.class);
  private static final int MAX_BYTES = 1 << 20;

  private SecurityFiles() {}

  /** Reads a file. Throws a {@link ConfigException} if that is not possible. */
  public static byte[] read(Path file) {
    try {
      if (Files.size(file) > MAX_BYTES) {
        throw new ConfigException(
            file + " is too large; certificates, keys and tokens take less than 1 MiB");
      }
      return Files.readAllBytes(file);
    } catch (NoSuchFileException e) {
      throw new ConfigException("there is no file " + file);
    } catch (IOException e) {
      throw new ConfigException("cannot read " + file + ": " + LocalFiles.reason(file, e));
    }
  }

  /** Reads a file as {@link #read} does, and warns if every user of the machine can read it. */
  public static byte[] readSecret(Path file) {
    byte[] content = read(file);
    try {
      if (PortableFiles.hasReadBitForOthers(file)) {
        LOG.warn("every user of this machine can read {}: run 'chmod o= {}'", file, file);
      }
    } catch (IOException e) {
      throw new ConfigException(
          "cannot read the permissions of " + file + ": " + LocalFiles.reason(file, e));
    }
    return content;
  }

  /**
   * Creates a file.
   *
   * @param permissions such as "rw-------"
   * @throws IOException if the file exists or cannot be written
   */
  public static void create(Path file, String permissions, String text) throws IOException {
    PortableFiles.createFile(file, permissions);
    Files.writeString(file, text, US_ASCII);
  }
}
