package io.raftlessons.course.submissions;

import io.raftlessons.course.grading.SeparateExercise;
import io.raftlessons.course.grading.SeparateExercise.Part;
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

  /** Returns the source root that contains a staged file. */
  static Path rootOf(Path work, Path staged) {
    Path relative = work.relativize(staged);
    return relative.startsWith(OWN_ROOTS) ? work.resolve(relative.subpath(0, 2)) : work;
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

  /** Returns the file with a line for each choice between versions of the part's files. */
  Path notesFile() {
    return work.resolve(file + ".notes");
  }

  List<String> notes() throws IOException {
    return Files.exists(notesFile()) ? Files.readAllLines(notesFile()) : List.of();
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
