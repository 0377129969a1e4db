package io.raftlessons.emptypage.lab;

import io.raftlessons.course.FileReplacement;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.StudentImplementation;
import io.raftlessons.runtime.PortableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.stream.Stream;

/**
 * A folder in a lesson's {@code earlier-work}, with copies of the student's files. No build reads
 * or cleans that place, and the names end in {@code .txt}, so no grader takes a copy for a class.
 *
 * @param root the source root of the originals
 */
record EarlierWork(Path root, Path folder) {
  /** Copies files byte for byte to a new folder, and returns when the copies are on the disk. */
  static EarlierWork keep(Lesson lesson, Collection<Path> files, String reason) throws IOException {
    Path root = StudentImplementation.root(lesson);
    Path home = StudentImplementation.isInClone() ? lesson.directory() : root;
    Path all = Files.createDirectories(home.resolve("earlier-work"));
    Path folder = Files.createDirectory(all.resolve((lastNumber(all) + 1) + "-" + reason));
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
    return folder.resolve(root.relativize(original) + ".txt");
  }

  /** Returns the highest number with which the name of a folder begins, or 0. */
  private static int lastNumber(Path all) throws IOException {
    try (Stream<Path> folders = Files.list(all)) {
      return folders
          .map(folder -> String.valueOf(folder.getFileName()))
          .filter(name -> name.matches("\\d{1,9}-.*"))
          .mapToInt(name -> Integer.parseInt(name.substring(0, name.indexOf('-'))))
          .max()
          .orElse(0);
    }
  }
}
