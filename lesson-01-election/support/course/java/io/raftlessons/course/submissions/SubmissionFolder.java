package io.raftlessons.course.submissions;

import io.raftlessons.runtime.DesktopFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the submissions in a folder. Each file and each directory in the folder is a submission.
 * However, all files that Moodle or Canvas has saved for one student form a single submission.
 */
final class SubmissionFolder {
  /**
   * Matches a name that Moodle has created, such as {@code Jane Doe_1234_assignsubmission_file}. In
   * this example, 1234 is the student's number in the assignment.
   */
  private static final Pattern MOODLE =
      Pattern.compile("(?<name>.+)_(?<id>\\d+)_assignsubmission_(?:file|onlinetext)(?:_.*)?");

  /**
   * Matches a name that Canvas has created, such as {@code doejane_LATE_1234_5678_MyElection.java}.
   * In this example, 1234 is the id of the student, and 5678 is the id of the file.
   */
  private static final Pattern CANVAS =
      Pattern.compile("(?<name>.+?)(?:_LATE)?_(?<id>\\d+)_\\d+_.+");

  /**
   * A submission.
   *
   * @param name the name of the directory or file, or a name such as {@code Jane Doe_1234} if
   *     Moodle or Canvas has saved it
   * @param files the directories and files of the submission
   * @param student identifies the student by columns of Moodle's or Canvas's table of grades; empty
   *     if the name does not reveal the student
   */
  record Entry(String name, List<Path> files, Map<String, String> student) {}

  private SubmissionFolder() {}

  /** Returns the submissions, sorted by name. */
  static List<Entry> list(Path folder) throws IOException {
    Map<String, Entry> entries = new LinkedHashMap<>();
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.sorted().toList()) {
        String name = String.valueOf(file.getFileName());
        if (!name.startsWith(".") && !DesktopFiles.matches(name)) {
          Entry entry = entry(name, Files.isDirectory(file));
          entries.computeIfAbsent(entry.name(), first -> entry).files().add(file);
        }
      }
    }
    return List.copyOf(entries.values());
  }

  private static Entry entry(String file, boolean isDirectory) {
    Matcher moodle = MOODLE.matcher(file);
    if (moodle.matches()) {
      return entry(moodle, "Full name", "Identifier", "Participant ");
    }
    Matcher canvas = CANVAS.matcher(file);
    if (!isDirectory && canvas.matches()) {
      return entry(canvas, "Student", "ID", "");
    }
    return new Entry(file, new ArrayList<>(), Map.of());
  }

  private static Entry entry(Matcher saved, String nameColumn, String idColumn, String prefix) {
    String name = saved.group("name");
    String id = saved.group("id");
    return new Entry(
        name + "_" + id, new ArrayList<>(), Map.of(nameColumn, name, idColumn, prefix + id));
  }
}
