package io.raftlessons.course.lab.launcher;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** Brings back the files of {@code src/exercise} that a student has deleted. It needs no git. */
final class Starters {
  private static final String SOURCES = "src/exercise/java/";
  private static final String RELEASED = "src/test/resources/released/starters.zip";

  private Starters() {}

  /** Creates the missing starters of all lessons, and returns the lines to print. */
  static List<String> restore(Path here) throws IOException {
    List<String> lines = new ArrayList<>();
    for (Path lesson : LabCommand.allLessons(here)) {
      for (String name : missing(lesson)) {
        Path file = lesson.resolve(SOURCES + name);
        Files.createDirectories(file.resolveSibling(""));
        try (ZipFile zip = new ZipFile(lesson.resolve(RELEASED).toFile());
            InputStream starter = zip.getInputStream(zip.getEntry(name))) {
          Files.copy(starter, file);
        }
        lines.add("created  " + lesson.getFileName() + "/" + SOURCES + name);
      }
    }
    if (lines.isEmpty()) {
      lines.add("No starter is missing. To begin again, first move your file out of src/exercise.");
      lines.add("From lesson 3 on, ./lab raft start creates MyRaft.java.");
    }
    return lines;
  }

  /** Returns a sentence for each missing starter of a lesson. */
  static List<String> notes(Path lesson) throws IOException {
    return missing(lesson).stream()
        .map(
            name -> new File(name).getName() + " is missing. ./lab restore brings back its starter")
        .toList();
  }

  /** Leaves out a file that the student has moved, because a grader may refuse two versions. */
  private static List<String> missing(Path lesson) throws IOException {
    if (!Files.exists(lesson.resolve(RELEASED))) {
      return List.of();
    }
    List<String> present = studentsFiles(lesson).map(File::getName).toList();
    try (ZipFile zip = new ZipFile(lesson.resolve(RELEASED).toFile())) {
      return zip.stream()
          .map(ZipEntry::getName)
          .filter(name -> name.endsWith(".java") && !present.contains(new File(name).getName()))
          .toList();
    }
  }

  /** Returns the student's Java files in a lesson. */
  static Stream<File> studentsFiles(Path lesson) {
    return filesBelow(lesson.resolve(SOURCES).toFile())
        .filter(file -> file.getName().endsWith(".java"));
  }

  private static Stream<File> filesBelow(File file) {
    File[] children = file.listFiles();
    return children == null ? Stream.of(file) : Stream.of(children).flatMap(Starters::filesBelow);
  }
}
