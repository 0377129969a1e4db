package io.raftlessons.course.submissions;

import io.raftlessons.course.UsageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/**
 * Identifies the students of submissions. A roster is a table with the column {@code submission},
 * and with at least one of the columns by which Moodle or Canvas identifies a student.
 */
public final class Roster {
  private static final String SUBMISSION = "submission";

  private final Map<String, Map<String, String>> students = new TreeMap<>();

  private Roster() {}

  /** Returns an empty roster. */
  public static Roster none() {
    return new Roster();
  }

  /**
   * Reads a roster.
   *
   * @throws UsageException if the table has no column {@code submission}
   */
  public static Roster read(Path file) throws IOException {
    Roster roster = new Roster();
    for (Map<String, String> row : Csv.read(file)) {
      String submission = row.get(SUBMISSION);
      if (submission == null) {
        throw new UsageException(
            file + " has no column '" + SUBMISSION + "'. Its columns are " + row.keySet());
      }
      roster.students.put(submission, row);
    }
    return roster;
  }

  /**
   * Returns the names and ids of the student who has submitted a submission, by column. If the
   * roster does not contain the submission, returns only what the submission's name reveals.
   */
  Map<String, String> student(SubmissionFolder.Entry submission) {
    String name = submission.name();
    return students.getOrDefault(
        name, students.getOrDefault(name.replaceFirst("(?i)\\.zip$", ""), submission.student()));
  }
}
