package io.raftlessons.emptypage.lab;

import io.raftlessons.course.TextFile;
import io.raftlessons.course.UsageException;
import io.raftlessons.course.exercise.OwnClass;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/** Compiles the student's classes for {@code ./lab raft run}. */
final class WrittenClasses {
  /** A line of the store's starter. No store works with that line. */
  private static final String EMPTY_REQUEST = "public void request(Request request) {}";

  private WrittenClasses() {}

  /** Returns the class files by name. Leaves out each optional class that is not written. */
  static Map<String, byte[]> compile(RaftLesson lesson) throws IOException {
    Map<String, byte[]> classes = new TreeMap<>(compileStages(lesson));
    for (OwnClass own : OwnClass.values()) {
      if (own.isWritten() && (own != OwnClass.SNAPSHOT_FILE || lesson.number() >= 4)) {
        classes.putAll(own.compile());
      }
    }
    return classes;
  }

  private static Map<String, byte[]> compileStages(RaftLesson lesson) throws IOException {
    if (lesson == RaftLesson.FIGURE_2 && RaftFiles.isStarted(lesson)) {
      // The servers look for MyRaft in the package of lesson 2. The line numbers stay.
      return RaftFiles.compile(
          lesson, RaftFiles.mainFile(lesson), texts -> StartingFiles.of(lesson, texts));
    }
    if (!lesson.hasStore()) {
      return RaftFiles.compile(lesson);
    }
    Path store = RaftFiles.directory(lesson).resolve("MyStore.java");
    boolean hasStore =
        Files.isRegularFile(store) && !TextFile.readString(store).contains(EMPTY_REQUEST);
    Map<String, byte[]> classes = new TreeMap<>();
    for (RaftLesson part : lesson.parts()) {
      if (RaftFiles.isWritten(part)) {
        addClasses(part, RaftFiles.mainFile(part), classes);
      } else if (part == lesson && hasStore) {
        addClasses(part, store, classes);
      }
    }
    for (RaftLesson part : lesson.parts()) {
      if (!RaftFiles.isWritten(part)) {
        classes.remove(lesson.packageName() + "." + part.mainClass());
      }
    }
    if (!hasStore) {
      classes.remove(lesson.packageName() + ".MyStore");
    }
    return classes;
  }

  /** Compiles a chapter. Refuses a class that would replace a different one of another chapter. */
  private static void addClasses(RaftLesson part, Path main, Map<String, byte[]> classes)
      throws IOException {
    for (Map.Entry<String, byte[]> file : RaftFiles.compile(part, main).entrySet()) {
      byte[] other = classes.put(file.getKey(), file.getValue());
      if (other != null && !Arrays.equals(other, file.getValue())) {
        throw new UsageException(
            "%s and your solution of another chapter have different classes with the name %s. Rename one of these classes"
                .formatted(part.mainClass(), file.getKey()));
      }
    }
  }
}
