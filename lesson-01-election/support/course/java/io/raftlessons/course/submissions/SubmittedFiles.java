package io.raftlessons.course.submissions;

import io.raftlessons.course.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;

/**
 * Reads the Java files of a submission whose names begin with {@code My}. The files can be in
 * directories, in zip files, and in zip files inside of these.
 */
final class SubmittedFiles {
  /**
   * Matches the name of a student's file. Moodle and Canvas may add the student's name before the
   * name of the file, and a number after it to distinguish two uploads, as in {@code
   * doejane_12_34_MyElection-1.java}.
   */
  private static final Pattern JAVA =
      Pattern.compile("(?:.+_(?:\\d+|file)_)?(My\\w*?)(?:[- ]\\(?\\d+\\)?)?\\.java");

  private static final Pattern EMPTY_PAGE =
      Pattern.compile("(?m)^package io\\.raftlessons\\.emptypage(?:\\.lesson(\\d))?;");

  private static final int MAX_BYTES = 1 << 20;
  private static final int MAX_ZIP_BYTES = 50 << 20;
  private static final int MAX_FILES = 2_000;
  private static final int MAX_NESTED_ZIPS = 3;

  private final Map<String, String> texts = new TreeMap<>();

  /** The path of each file in the submission, for error messages. */
  private final Map<String, String> origins = new TreeMap<>();

  private final List<String> others = new ArrayList<>();
  private final String lesson;
  private int files;

  private SubmittedFiles(String lesson) {
    this.lesson = lesson;
  }

  /**
   * Reads the files of a submission.
   *
   * @param lesson the number of the lesson that is graded
   * @param sources directories, zip files and single files
   * @throws IOException if a file cannot be read, if it is too large, or if there are two versions
   *     of it
   */
  static SubmittedFiles read(String lesson, List<Path> sources) throws IOException {
    SubmittedFiles submitted = new SubmittedFiles(lesson);
    for (Path source : sources) {
      if (Files.isDirectory(source)) {
        submitted.addDirectory(source);
      } else {
        submitted.addFile(source, String.valueOf(source.getFileName()));
      }
    }
    return submitted;
  }

  /** Returns the texts of the student's files by name, such as {@code MyElection.java}. */
  Map<String, String> texts() {
    return Collections.unmodifiableMap(texts);
  }

  /** Returns the names of all other files. */
  List<String> others() {
    return List.copyOf(others);
  }

  /** Returns the number of the lesson to whose empty page a text belongs; empty for other texts. */
  static Optional<String> emptyPageLesson(String text) {
    Matcher declared = EMPTY_PAGE.matcher(text);
    return declared.find()
        ? Optional.of(Objects.requireNonNullElse(declared.group(1), "2"))
        : Optional.empty();
  }

  private void addDirectory(Path directory) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      for (Path file : all.limit(MAX_FILES).sorted().toList()) {
        if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
          addFile(file, directory.relativize(file).toString());
        }
      }
    }
  }

  private void addFile(Path file, String name) throws IOException {
    if (isZip(name)) {
      addZip(file, name, 0);
    } else {
      try (InputStream in = Files.newInputStream(file)) {
        add(name, in);
      }
    }
  }

  private static boolean isZip(String name) {
    return name.toLowerCase(Locale.ROOT).endsWith(".zip");
  }

  /**
   * Reads a zip file. The names in a zip file from Windows can be in any character set, but only
   * their ASCII characters matter here.
   */
  private void addZip(Path zip, String name, int depth) throws IOException {
    try (ZipFile archive = new ZipFile(zip.toFile(), StandardCharsets.ISO_8859_1)) {
      Enumeration<? extends ZipEntry> entries = archive.entries();
      while (files < MAX_FILES && entries.hasMoreElements()) {
        ZipEntry entry = entries.nextElement();
        if (!entry.isDirectory()) {
          try (InputStream in = archive.getInputStream(entry)) {
            if (isZip(entry.getName()) && depth < MAX_NESTED_ZIPS) {
              addNestedZip(in, entry.getName(), depth + 1);
            } else {
              add(entry.getName(), in);
            }
          }
        }
      }
    } catch (ZipException e) {
      throw new IOException(name + " cannot be unzipped: " + e.getMessage(), e);
    }
  }

  private void addNestedZip(InputStream in, String name, int depth) throws IOException {
    files++;
    Path copy = Files.createTempFile("submission", ".zip");
    try {
      Files.write(copy, in.readNBytes(MAX_ZIP_BYTES));
      addZip(copy, name, depth);
    } finally {
      Files.delete(copy);
    }
  }

  private void add(String path, InputStream in) throws IOException {
    files++;
    String name = path.replaceAll(".*[/\\\\]", "");
    Matcher java = JAVA.matcher(name);
    if (!java.matches()) {
      if (!name.startsWith(".")) {
        others.add(name);
      }
      return;
    }
    byte[] bytes = in.readNBytes(MAX_BYTES + 1);
    if (bytes.length > MAX_BYTES) {
      throw new IOException(name + " is larger than " + MAX_BYTES + " bytes");
    }
    String key = java.group(1) + ".java";
    String text = TextFile.decode(bytes).normalized();
    if (!emptyPageLesson(text).orElse(lesson).equals(lesson)) {
      others.add(key); // each lesson has a MyRaft.java of its own
      return;
    }
    String first = texts.put(key, text);
    String origin = origins.put(key, path);
    if (first != null && !first.equals(text)) {
      throw new IOException(
          String.format("two versions of %s were handed in: %s and %s", key, origin, path));
    }
  }
}
