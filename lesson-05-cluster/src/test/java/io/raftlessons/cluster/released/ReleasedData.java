package io.raftlessons.cluster.released;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.UserDefinedFileAttributeView;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * The files that {@link WriteReleasedData} wrote: those with registered services with the program
 * of commit ebec35fe, and all others with that of commit 2b3c005.
 */
final class ReleasedData {
  /**
   * The time at which the files were written. Servers that open the files use this time as their
   * clock. With the current time, the sessions and idempotency keys in the files would have
   * expired.
   */
  static final Instant WRITTEN = Instant.parse("2026-12-18T17:00:00Z");

  /** A time at which the scheduled calls of registered services are due, and no key has expired. */
  static final Instant SERVICES_DUE = Instant.parse("2026-12-25T21:00:00Z");

  private static final byte[] ZEROS = new byte[1 << 16];

  /** A request and the answer to it. The idempotency key is empty if there was none. */
  record Exchange(String method, String path, String idempotencyKey, String body, String answer) {
    /** Returns whether the request can be sent again without changing anything. */
    boolean repeatable() {
      return method.equals("GET") || !idempotencyKey.isEmpty();
    }
  }

  private ReleasedData() {}

  /** Returns the requests and answers up to the last snapshot, and the state at that time. */
  static List<Exchange> answersAtTheSnapshot() throws IOException {
    return answers("answers-at-the-snapshot.txt");
  }

  /** Returns the requests and answers after the last snapshot, and the final state. */
  static List<Exchange> answersAtTheEnd() throws IOException {
    return answers("answers-at-the-end.txt");
  }

  /** Returns the requests to registered services and their answers. */
  static List<Exchange> answersOfServices() throws IOException {
    return answers("services/answers.txt");
  }

  private static List<Exchange> answers(String name) throws IOException {
    List<Exchange> exchanges = new ArrayList<>();
    for (String block : new String(bytes(name), StandardCharsets.UTF_8).split("\n\n")) {
      String[] lines = block.split("\n");
      String[] request = lines[0].split(" ");
      exchanges.add(
          new Exchange(
              request[0],
              request[1],
              after("idempotency-key: ", lines[1]),
              after("body: ", lines[2]),
              after("answer: ", lines[3])));
    }
    return exchanges;
  }

  private static String after(String label, String line) {
    if (!line.startsWith(label)) {
      throw new IllegalArgumentException("expected '" + label + "', but found '" + line + "'");
    }
    return line.substring(label.length());
  }

  /** Copies the backup into a directory and returns the file. */
  static Path copyBackup(Path directory) throws IOException {
    return Files.write(directory.resolve("backup.zip"), bytes("backup.zip"));
  }

  /** Copies the data directory of the cluster, with its S3 store, into an empty directory. */
  static void copyDirectory(Path target) throws IOException {
    copy("data.zip", "", target);
  }

  /** Copies the data directory of the cluster with registered services into an empty directory. */
  static void copyServices(Path target) throws IOException {
    copy("services/data.zip", "", target);
  }

  /** Copies the S3 store of the cluster, and nothing else, into an empty data directory. */
  static void copyBucket(Path target) throws IOException {
    copy("data.zip", "s3/", target);
  }

  private static void copy(String archive, String prefix, Path target) throws IOException {
    try (ZipInputStream zip = new ZipInputStream(open(archive))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        if (entry.getName().equals("attributes.txt")) {
          setAttributes(target, new String(zip.readAllBytes(), StandardCharsets.UTF_8));
        } else if (entry.getName().startsWith(prefix)) {
          Path file = target.resolve(entry.getName());
          Files.createDirectories(file.getParent());
          write(zip, file);
        }
      }
    }
  }

  /** Writes a file. Leaves holes for blocks of zeros, because most of a log file is empty. */
  private static void write(InputStream in, Path file) throws IOException {
    byte[] buffer = new byte[ZEROS.length];
    try (FileChannel out =
        FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      long size = 0;
      for (int n = in.readNBytes(buffer, 0, buffer.length);
          n > 0;
          n = in.readNBytes(buffer, 0, buffer.length)) {
        if (!Arrays.equals(buffer, 0, n, ZEROS, 0, n)) {
          out.write(ByteBuffer.wrap(buffer, 0, n), size);
        }
        size += n;
      }
      if (size > out.size()) {
        out.write(ByteBuffer.wrap(ZEROS, 0, 1), size - 1);
      }
    }
  }

  private static void setAttributes(Path directory, String lines) throws IOException {
    for (String line : lines.split("\n")) {
      String[] words = line.split(" ");
      Files.getFileAttributeView(directory.resolve(words[0]), UserDefinedFileAttributeView.class)
          .write(words[1], ByteBuffer.wrap(Base64.getDecoder().decode(words[2])));
    }
  }

  private static byte[] bytes(String name) throws IOException {
    try (InputStream in = open(name)) {
      return in.readAllBytes();
    }
  }

  private static InputStream open(String name) throws IOException {
    InputStream in = ReleasedData.class.getResourceAsStream("/released-data/" + name);
    if (in == null) {
      throw new IOException("there is no resource released-data/" + name);
    }
    return in;
  }
}
