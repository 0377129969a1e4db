package io.raftlessons.course.lab;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.lab.launcher.BuildFiles;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Waits until the student saves a file. */
final class SavedFiles {
  private static final long POLL_MILLIS = 100;
  private static final Logger LOG = LoggerFactory.getLogger(SavedFiles.class);

  private final Lesson lesson;
  private final Map<Path, Long> others;
  private final List<File> buildFiles;
  private Map<Path, Long> exercises;

  /** Remembers the present state of all files. */
  SavedFiles(Lesson lesson) throws IOException {
    this.lesson = lesson;
    exercises = times(exerciseFiles());
    others = times(lesson.javaFiles());
    buildFiles = BuildFiles.ofThisJvm(lesson.directory()).stream().filter(File::exists).toList();
  }

  /**
   * Waits until a Java file of the lesson is different from the last call.
   *
   * @return whether only files of the exercises have changed, and no file of the build is missing
   */
  boolean await() throws IOException, InterruptedException {
    while (true) {
      try {
        if (!times(lesson.javaFiles()).equals(others)) {
          return false;
        }
        Map<Path, Long> now = times(exerciseFiles());
        if (!now.equals(exercises)) {
          exercises = now;
          // A build at the moment of the deletion would collide with a running "mvn clean verify".
          return buildFiles.stream().allMatch(File::exists);
        }
      } catch (UncheckedIOException e) {
        LOG.debug("an editor has removed a temporary file while the files were listed", e);
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
  }

  /** Returns the file that the student has saved last. A ZIP file can have times in the future. */
  Optional<Path> newest() {
    long now = System.currentTimeMillis();
    return exercises.entrySet().stream()
        .filter(file -> file.getValue() <= now)
        .max(Map.Entry.comparingByValue())
        .map(Map.Entry::getKey);
  }

  /** Includes the earlier lessons, because lesson 2 also grades the Raft of lesson 1. */
  private List<Path> exerciseFiles() throws IOException {
    List<Path> files = new ArrayList<>(lesson.exerciseFiles());
    for (Lesson other : Lesson.in(lesson.directory().resolveSibling(""))) {
      if (other.name().compareTo(lesson.name()) < 0) {
        files.addAll(other.exerciseFiles());
      }
    }
    return files;
  }

  private static Map<Path, Long> times(List<Path> files) {
    Map<Path, Long> times = new TreeMap<>();
    files.forEach(file -> times.put(file, file.toFile().lastModified())); // 0 if it was removed
    return times;
  }
}
