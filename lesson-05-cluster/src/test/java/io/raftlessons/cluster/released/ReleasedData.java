package io.raftlessons.cluster.released;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * The files that one run of {@link WriteReleasedData} wrote.
 *
 * @param name a directory in {@code released-data}: the version or the commit of the release,
 *     followed by {@code /services} for the run with registered services, or by the name of another
 *     special run
 */
record ReleasedData(String name) {
  private static final Path DIRECTORY = Path.of("src/test/resources/released-data");
  private static final byte[] ZEROS = new byte[1 << 16];

  /** The releases that upload no snapshot when they stop. */
  private static final List<String> WITHOUT_LAST_UPLOAD =
      List.of("2b3c005", "ebec35fe", "0.5.0", "0.6.0", "0.7.0", "0.8.0", "0.9.0");

  /** A request and the answer to it. The idempotency key is empty if there was none. */
  record Exchange(String method, String path, String idempotencyKey, String body, String answer) {
    /** Returns whether the request can be sent again without changing anything. */
    boolean repeatable() {
      return method.equals("GET") || !idempotencyKey.isEmpty();
    }
  }

  /** Returns the data with calls of the built-in services, of each release that has some. */
  static List<ReleasedData> builtIn() throws IOException {
    return having("", "data.zip");
  }

  /** Returns those of {@link #builtIn} whose bucket has a history. */
  static List<ReleasedData> withHistory() throws IOException {
    return builtIn().stream()
        .filter(data -> data.hasLastUpload() && !data.name().equals("0.10.0"))
        .toList();
  }

  /** Returns the data with calls of registered services, of each release that has some. */
  static List<ReleasedData> services() throws IOException {
    return having("/services", "data.zip");
  }

  /** Returns those of {@link #services} that have a backup. */
  static List<ReleasedData> backupsOfServices() throws IOException {
    return having("/services", "backup.zip");
  }

  /** Returns the directories that {@link EmbeddedGroup} has written with a released library. */
  static List<ReleasedData> library() throws IOException {
    return having("/library", "data.zip");
  }

  private static List<ReleasedData> having(String suffix, String file) throws IOException {
    try (Stream<Path> releases = Files.list(DIRECTORY)) {
      return releases
          .sorted()
          .map(release -> new ReleasedData(release.getFileName() + suffix))
          .filter(data -> Files.isRegularFile(data.file(file)))
          .toList();
    }
  }

  /**
   * Returns the time at which the files were written. Servers that open the files use this time as
   * their clock. With the current time, the sessions and idempotency keys in the files would have
   * expired.
   */
  Instant written() throws IOException {
    return Instant.parse(Files.readString(file("written.txt")).strip());
  }

  /** Returns whether the bucket has the final state of the built-in services. */
  boolean hasLastUpload() {
    return !WITHOUT_LAST_UPLOAD.contains(name);
  }

  /** Returns the requests and answers up to the snapshot by hand, and the state at that time. */
  List<Exchange> answersAtTheSnapshot() throws IOException {
    return answers("answers-at-the-snapshot.txt");
  }

  /** Returns the requests and answers after the snapshot by hand, and the final state. */
  List<Exchange> answersAtTheEnd() throws IOException {
    return answers("answers-at-the-end.txt");
  }

  /** Returns the requests to registered services and their answers. */
  List<Exchange> answersOfServices() throws IOException {
    return answers("answers.txt");
  }

  private List<Exchange> answers(String name) throws IOException {
    List<Exchange> exchanges = new ArrayList<>();
    for (String block : Files.readString(file(name)).split("\n\n")) {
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

  Path backup() {
    return file("backup.zip");
  }

  /** Copies the data directory of the cluster, with its S3 store, into an empty directory. */
  void copyDirectory(Path target) throws IOException {
    copy("", target);
  }

  /** Copies the S3 store of the cluster, and nothing else, into an empty data directory. */
  void copyBucket(Path target) throws IOException {
    copy("s3/", target);
  }

  private void copy(String prefix, Path target) throws IOException {
    try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(file("data.zip")))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        // Older fixtures list their extended attributes, but a plain unzip restores none.
        if (entry.getName().startsWith(prefix) && !entry.getName().equals("attributes.txt")) {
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

  private Path file(String file) {
    return DIRECTORY.resolve(name).resolve(file);
  }
}
