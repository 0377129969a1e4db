package io.raftlessons.course.play;

import io.raftlessons.course.Bug;
import io.raftlessons.course.BugFile;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.trace.Resources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A known bug that a beginner can find with the buttons of the page. The file {@code bugs.txt} has
 * a line for each.
 *
 * @param lesson the directory of the lesson in whose play the bug breaks a rule
 * @param commands the commands that break the rule, after those with which the lesson's play begins
 */
public record BugToFind(String lesson, String id, List<String> commands) {
  /** Returns the bugs of all lessons. */
  public static List<BugToFind> all() {
    return Resources.text(BugToFind.class, "bugs.txt").lines().map(BugToFind::parse).toList();
  }

  /** Returns the bugs of a lesson. */
  static List<BugToFind> of(LessonPlay play) {
    return all().stream().filter(bug -> bug.lesson().equals(play.lesson())).toList();
  }

  /** Returns the description of the bug, which can be in a file of an earlier lesson. */
  public Bug bug() throws IOException {
    for (Lesson each : Lesson.all()) {
      Path file = each.directory().resolve("src/test/bugs").resolve(id + ".bug");
      if (Files.exists(file)) {
        return BugFile.read(file);
      }
    }
    throw new IllegalStateException("bugs.txt names " + id + ", but there is no " + id + ".bug");
  }

  private static BugToFind parse(String line) {
    String[] parts = line.split(" \\| ");
    return new BugToFind(parts[0], parts[1], List.of(parts[2].split("; ")));
  }
}
