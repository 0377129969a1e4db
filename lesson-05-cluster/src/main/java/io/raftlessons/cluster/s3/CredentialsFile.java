package io.raftlessons.cluster.s3;

import io.raftlessons.cluster.config.LocalFiles;
import io.raftlessons.cluster.config.SecurityFiles;
import io.raftlessons.runtime.PortableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;

/** Generated credentials, in a file that only its owner can read. */
final class CredentialsFile {
  private static final String FILE = "credentials";
  private static final String USER = "raft";
  private static final String MODE = "rw-------";
  private static final Logger LOG = LoggerFactory.getLogger(CredentialsFile.class);

  private CredentialsFile() {}

  static Optional<AwsBasicCredentials> read(Path directory) throws IOException {
    Path file = directory.resolve(FILE);
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    // Invalid UTF-8 also means damage. The message quotes nothing from the file, which holds a
    // secret.
    List<String> lines =
        new String(Files.readAllBytes(file), StandardCharsets.UTF_8).lines().toList();
    if (lines.size() != 2 || !lines.stream().allMatch(line -> line.matches("[\\x21-\\x7e]+"))) {
      throw new IOException(
          file
              + " is damaged: it must have two lines, a user and a password."
              + " If you delete it, the next start creates a new one");
    }
    return Optional.of(AwsBasicCredentials.create(lines.get(0), lines.get(1)));
  }

  static AwsBasicCredentials readOrMake(Path directory) throws IOException {
    Optional<AwsBasicCredentials> there = read(directory);
    if (there.isPresent()) {
      return there.get();
    }
    byte[] password = new byte[24];
    new SecureRandom().nextBytes(password);
    AwsBasicCredentials made = AwsBasicCredentials.create(USER, HexFormat.of().formatHex(password));
    write(directory, made);
    return made;
  }

  /** Restores the mode of the file, which a copy may have lost. Only warns of a failure. */
  static void hideFromOthers(Path directory) {
    Path file = directory.resolve(FILE);
    try {
      if (Files.exists(file)) {
        PortableFiles.setPermissionsIfPosix(file, MODE);
      }
    } catch (IOException e) {
      LOG.warn(
          "cannot set the mode of {}: {}. Check that no other user can read it",
          file,
          LocalFiles.reason(file, e));
    }
  }

  /** Writes the file atomically, and never lets others read it. */
  private static void write(Path directory, AwsBasicCredentials made) throws IOException {
    Path temporary = directory.resolve(FILE + ".tmp");
    Files.deleteIfExists(temporary);
    SecurityFiles.create(
        temporary, MODE, made.accessKeyId() + "\n" + made.secretAccessKey() + "\n");
    PortableFiles.syncFile(temporary);
    PortableFiles.rename(temporary, directory.resolve(FILE));
    PortableFiles.syncDirectory(directory);
  }
}
