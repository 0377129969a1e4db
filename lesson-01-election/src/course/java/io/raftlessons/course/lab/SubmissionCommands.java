package io.raftlessons.course.lab;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.submissions.EqualCode;
import io.raftlessons.course.submissions.GradeFolder;
import io.raftlessons.course.submissions.Gradescope;
import io.raftlessons.course.submissions.Roster;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Runs the commands of {@code ./lab} with which an instructor grades submissions. */
record SubmissionCommands(Lesson lesson, PrintStream out) {
  /**
   * Grades all submissions in a folder, and writes the results to {@code target/grades}.
   *
   * @param roster the table that names the students
   */
  void grade(Path folder, Optional<Path> roster) throws IOException, InterruptedException {
    Roster students = roster.isPresent() ? Roster.read(roster.get()) : Roster.none();
    Path grades = lesson.directory().resolve("target/grades");
    new GradeFolder(lesson, grades, students, new EqualCode(lesson), out).grade(folder);
  }

  /** Writes the zip file that an instructor uploads to Gradescope, and prints its path. */
  void gradescope() throws IOException {
    Path zip =
        Files.createDirectories(lesson.directory().resolve("target")).resolve("gradescope.zip");
    new Gradescope(lesson).write(zip);
    out.println(zip);
  }
}
