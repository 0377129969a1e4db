package io.raftlessons.course.submissions;

import io.raftlessons.course.RefusedFilesException;
import io.raftlessons.course.TextFile;
import io.raftlessons.course.exercise.OwnClass;
import io.raftlessons.course.exercise.OwnRaftFiles;
import io.raftlessons.course.exercise.SourceFile;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;

/**
 * Reads the Java files of a submission. The files can be in directories, in zip files, and in zip
 * files inside of these.
 */
final class SubmittedFiles {
  /** The folders of the repository whose fixtures have the names of a student's files. */
  private static final Pattern FIXTURES =
      Pattern.compile("(docs/site|lesson-0\\d-\\w+)/src/test/resources/");

  private static final int MAX_BYTES = 1 << 20;
  private static final int MAX_ZIP_BYTES = 50 << 20;
  private static final int MAX_FILES = 50_000; // a built clone of the repository fits
  private static final int MAX_JAVA_BYTES = 50 << 20;
  private static final int MAX_ZIPS = 2_000;
  private static final int MAX_NESTED_ZIPS = 3;

  private final List<SourceFile> javaFiles = new ArrayList<>();

  /** The names of the files that are not in {@link #javaFiles}. */
  private final List<String> unread = new ArrayList<>();

  private final OwnRaftFiles ownRaft;
  private int files;
  private int zips;
  private int javaBytes;

  private SubmittedFiles(String lesson) {
    ownRaft = new OwnRaftFiles(lesson);
  }

  /**
   * Reads the files of a submission.
   *
   * @param lesson the number of the lesson that is graded
   * @param sources directories, zip files and single files
   * @throws RefusedFilesException if a file is too large, or if a zip file is damaged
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

  /**
   * Returns the files of the student's own Raft by their paths below a source root.
   *
   * @throws RefusedFilesException if there are two versions of a file
   */
  Map<String, String> ownRaft() throws IOException {
    OwnRaftFiles rule = ownRaft.countingIn(javaFiles);
    return byPath(rule, solution(rule, OwnRaftFiles.MY_RAFT));
  }

  /** Returns the names of the main files that need no Raft, whether or not they are submitted. */
  List<String> standaloneFiles() {
    return ownRaft.standaloneFiles();
  }

  /**
   * Returns a main file and its helpers, or no file if the main file is not submitted.
   *
   * @throws RefusedFilesException if there are two versions of a file
   */
  List<SourceFile> solution(String mainFile) throws IOException {
    return solution(ownRaft, mainFile);
  }

  private List<SourceFile> solution(OwnRaftFiles rule, String mainFile) throws IOException {
    Optional<SourceFile> main = rule.main(mainFile, javaFiles);
    return main.isPresent() ? rule.usedBy(main.get(), javaFiles) : List.of();
  }

  /** Returns the texts of a {@link #solution} by their paths below a source root. */
  Map<String, String> byPath(List<SourceFile> solution) {
    return byPath(ownRaft, solution);
  }

  private static Map<String, String> byPath(OwnRaftFiles rule, List<SourceFile> solution) {
    Map<String, String> texts = new TreeMap<>();
    solution.forEach(file -> texts.put(rule.packagePath() + "/" + file.name(), file.text()));
    return texts;
  }

  /**
   * Returns the texts of the exercises and the tests by name, such as {@code MyElection.java}.
   *
   * @throws RefusedFilesException if there are two versions of a file
   */
  Map<String, String> texts() throws IOException {
    Map<String, String> texts = new TreeMap<>();
    Map<String, String> origins = new TreeMap<>();
    for (SourceFile file : javaFiles.stream().filter(this::isExerciseOrTest).toList()) {
      String first = texts.put(file.name(), file.text());
      String origin = origins.put(file.name(), file.path());
      if (first != null && !first.equals(file.text())) {
        throw new RefusedFilesException(
            "two versions of %s were handed in: %s and %s"
                .formatted(file.name(), origin, file.path()));
      }
    }
    return texts;
  }

  /** Returns the names of the files that are not in {@link #texts}. */
  List<String> others() {
    Stream<String> read =
        javaFiles.stream().filter(file -> !isExerciseOrTest(file)).map(SourceFile::name);
    return Stream.concat(read, unread.stream()).toList();
  }

  private boolean isExerciseOrTest(SourceFile file) {
    return file.name().startsWith("My")
        && !OwnClass.isUngraded(file)
        && !ownRaft.isStandalone(file)
        && (!OwnRaftFiles.isOfAnyLesson(file)
            || (ownRaft.isOfThisLesson(file) && file.name().endsWith("Test.java")));
  }

  private void addDirectory(Path directory) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      for (Path file : all.limit(MAX_FILES).sorted().toList()) {
        if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
            && !isFixture(directory.relativize(file).toString())) {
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

  private static boolean isFixture(String path) {
    return FIXTURES.matcher(path.replace('\\', '/')).find();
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
        if (!entry.isDirectory() && !isFixture(entry.getName())) {
          try (InputStream in = archive.getInputStream(entry)) {
            if (isZip(entry.getName()) && depth < MAX_NESTED_ZIPS && zips < MAX_ZIPS) {
              addNestedZip(in, entry.getName(), depth + 1);
            } else {
              add(entry.getName(), in);
            }
          }
        }
      }
    } catch (ZipException | EOFException e) {
      throw new RefusedFilesException(name + " cannot be unzipped: " + e.getMessage());
    }
  }

  private void addNestedZip(InputStream in, String name, int depth) throws IOException {
    files++;
    zips++;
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
    Optional<String> java = SourceFile.nameOf(name);
    if (java.isPresent()) {
      byte[] bytes = in.readNBytes(MAX_BYTES + 1);
      javaBytes += bytes.length;
      if (javaBytes > MAX_JAVA_BYTES) {
        throw new RefusedFilesException(
            "the Java files have more than " + MAX_JAVA_BYTES + " bytes");
      }
      if (bytes.length <= MAX_BYTES) {
        javaFiles.add(new SourceFile(path, TextFile.decode(bytes).normalized()));
        return;
      }
      if (java.get().startsWith("My")) {
        throw new RefusedFilesException(name + " is larger than " + MAX_BYTES + " bytes");
      }
    }
    if (!name.startsWith(".")) {
      unread.add(name);
    }
  }
}
