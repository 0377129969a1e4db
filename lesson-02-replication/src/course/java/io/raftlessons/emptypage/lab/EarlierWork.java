package io.raftlessons.emptypage.lab;

import io.raftlessons.course.FileReplacement;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.StudentImplementation;
import io.raftlessons.runtime.PortableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * A folder in a lesson's {@code earlier-work}, with copies of the student's files. No build reads
 * or cleans that place, and the names end in {@code .txt}, so no grader takes a copy for a class.
 *
 * @param root the source root of the originals
 */
record EarlierWork(Path root, Path folder) {
  private static final String NAME = "earlier-work";
  private static final String SUFFIX = ".txt";

  /** Copies files byte for byte to a new folder, and returns when the copies are on the disk. */
  static EarlierWork keep(Lesson lesson, Collection<Path> files, String reason) throws IOException {
    Path root = StudentImplementation.root(lesson);
    Path home = home(lesson);
    Path all = Files.createDirectories(home.resolve(NAME));
    int last = newestFirst(lesson).stream().mapToInt(EarlierWork::number).max().orElse(0);
    Path folder = Files.createDirectory(all.resolve((last + 1) + "-" + reason));
    EarlierWork work = new EarlierWork(root, folder);
    for (Path file : files) {
      Path copy = work.copyOf(file);
      Files.createDirectories(copy.resolveSibling(""));
      FileReplacement.write(copy, Files.readAllBytes(file));
    }
    try (Stream<Path> created = Files.walk(folder)) {
      for (Path directory : created.filter(Files::isDirectory).toList()) {
        PortableFiles.syncDirectory(directory);
      }
    }
    PortableFiles.syncDirectory(all);
    PortableFiles.syncDirectory(home);
    return work;
  }

  Path copyOf(Path original) {
    return folder.resolve(root.relativize(original) + SUFFIX);
  }

  /** Returns the files of which this folder has copies. */
  List<Path> originals() throws IOException {
    try (Stream<Path> copies = Files.walk(folder)) {
      return copies
          .map(copy -> folder.relativize(copy).toString())
          .filter(path -> path.endsWith(".java" + SUFFIX))
          .map(path -> root.resolve(path.substring(0, path.length() - SUFFIX.length())))
          .toList();
    }
  }

  /** Returns the existing folders of a lesson. */
  static List<EarlierWork> newestFirst(Lesson lesson) throws IOException {
    Path all = home(lesson).resolve(NAME);
    if (!Files.isDirectory(all)) {
      return List.of();
    }
    try (Stream<Path> folders = Files.list(all)) {
      return folders
          .filter(folder -> String.valueOf(folder.getFileName()).matches("\\d{1,9}-.*"))
          .map(folder -> new EarlierWork(StudentImplementation.root(lesson), folder))
          .sorted(Comparator.comparingInt(EarlierWork::number).reversed())
          .toList();
    }
  }

  private static Path home(Lesson lesson) {
    return StudentImplementation.isInClone()
        ? lesson.directory()
        : StudentImplementation.root(lesson);
  }

  /** Returns the number with which the name of this folder begins. */
  private int number() {
    String name = String.valueOf(folder.getFileName());
    return Integer.parseInt(name.substring(0, name.indexOf('-')));
  }
}
