package io.raftlessons.cluster.s3;

import io.raftlessons.cluster.config.SecurityFiles;
import io.raftlessons.runtime.FileLookup;
import io.raftlessons.runtime.PortableFiles;
import io.raftlessons.runtime.PrivateFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;

/** Generated credentials, in one of the {@link PrivateFiles}. */
final class CredentialsFile {
  private static final String FILE = "credentials";
  private static final String USER = "raft";
  private static final String MODE = "rw-------";

  private CredentialsFile() {}

  static Optional<AwsBasicCredentials> read(Path directory) throws IOException {
    Path file = directory.resolve(FILE);
    if (!FileLookup.exists(file)) {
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
    PrivateFiles.hide(directory.resolve(FILE));
  }

  /** Writes the file atomically, and never lets others read it. */
  private static void write(Path directory, AwsBasicCredentials made) throws IOException {
    Path temporary = directory.resolve(FILE + ".tmp");
    Files.deleteIfExists(temporary);
    SecurityFiles.create(
        temporary, MODE, made.accessKeyId() + "\n" + made.secretAccessKey() + "\n");
    PrivateFiles.hide(temporary); // A directory with the setgid bit shares the file with its group.
    PortableFiles.syncFile(temporary);
    PortableFiles.rename(temporary, directory.resolve(FILE));
    PortableFiles.syncDirectory(directory);
  }
}
