package io.raftlessons.course.submissions;

import io.raftlessons.course.grading.SeparateExercise;
import io.raftlessons.course.grading.SeparateExercise.Part;
import io.raftlessons.course.grading.SeparateScore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The place of one part of a separate exercise in a staged {@link Submission}. A part can have a
 * source root of its own, because two parts may have different helpers with the same name.
 *
 * @param work the directory into which the submission is copied
 * @param file the name of the part's main file
 */
record StagedPart(Path work, String file) {
  private static final String OWN_ROOTS = "separate";
  private static final String OWN_RAFT = "io/raftlessons/emptypage";

  /** Returns the parts of an exercise that a staged submission contains. */
  static List<Part> submitted(SeparateExercise exercise, Path work) throws IOException {
    List<Part> submitted = new ArrayList<>();
    for (Part part : exercise.parts()) {
      if (new StagedPart(work, part.file()).isSubmitted()) {
        submitted.add(part);
      }
    }
    return submitted;
  }

  /**
   * Returns the directory that contains the part of a staged file. For a file of the exercises or
   * of the hunt, that directory is {@code work}.
   */
  static Path rootOf(Path work, Path staged) {
    Path relative = work.relativize(staged);
    if (relative.startsWith(OWN_ROOTS)) {
      return work.resolve(relative.subpath(0, 2));
    }
    return relative.startsWith(OWN_RAFT) ? work.resolve(OWN_RAFT) : work;
  }

  /** Returns the file with a line for each submitted file that could not be read. */
  static Path problemsFile(Path work) {
    return work.resolve("problems.txt");
  }

  Path ownRoot() {
    return work.resolve(OWN_ROOTS).resolve(file.replace(".java", ""));
  }

  /** Returns the file that says why the part's files were not copied. */
  Path refusalFile() {
    return ownRoot().resolve("refusal.txt");
  }

  Optional<String> refusal() throws IOException {
    return Files.exists(refusalFile())
        ? Optional.of(Files.readString(refusalFile()))
        : Optional.empty();
  }

  /** Returns the file with a line for each skipped step and each choice between versions. */
  Path notesFile() {
    return work.resolve(file + ".notes");
  }

  /** Returns the notes on this part, after those on the files that could not be read. */
  List<String> notes() throws IOException {
    List<String> notes = new ArrayList<>();
    for (Path lines : List.of(problemsFile(work), notesFile())) {
      if (Files.exists(lines)) {
        notes.addAll(Files.readAllLines(lines));
      }
    }
    return notes;
  }

  /** Returns 0 points for a part that was not found. An unreadable file may contain the part. */
  SeparateScore notFound(SeparateExercise exercise, Part part) throws IOException {
    if (!Files.exists(problemsFile(work))) {
      return SeparateScore.missing(exercise, part);
    }
    return SeparateScore.notGraded(
        exercise, part, "no readable " + file + ": " + String.join("; ", notes()));
  }

  /** Returns the source root from which the part is compiled. */
  Path root() {
    return Files.isDirectory(ownRoot()) ? ownRoot() : work;
  }

  boolean isSubmitted() throws IOException {
    try (Stream<Path> files = Files.walk(work)) {
      return Files.isDirectory(ownRoot()) || files.anyMatch(each -> each.endsWith(file));
    }
  }
}
