package io.raftlessons.course.lab.launcher;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Lists the files and directories that a command needs from the last build. Any of them can
 * disappear while the sources stay the same, for example with {@code mvn clean} or Maven's cache.
 */
public final class BuildFiles {
  private BuildFiles() {}

  /** Returns the files that this JVM needs to run the commands of a lesson. */
  public static List<File> ofThisJvm(Path lesson) throws IOException {
    String[] classPath = System.getProperty("java.class.path").split(File.pathSeparator, -1);
    return of(lesson, Stream.of(classPath).map(File::new).toList());
  }

  /**
   * Returns the given files, the list {@link Bootstrap#BUILD_FILES}, and the files on that list.
   */
  static List<File> of(Path lesson, List<File> given) throws IOException {
    List<File> files = new ArrayList<>(given);
    Path list = lesson.resolve(Bootstrap.BUILD_FILES);
    files.add(list.toFile());
    if (Files.exists(list)) {
      Files.readAllLines(list).forEach(line -> files.add(lesson.resolve(line).toFile()));
    }
    return files;
  }
}
