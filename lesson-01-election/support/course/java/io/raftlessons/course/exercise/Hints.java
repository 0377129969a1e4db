package io.raftlessons.course.exercise;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Returns the hints for an exercise one at a time, and stores how many of them the student has
 * seen.
 */
public final class Hints {
  private final Path directory;

  private Hints(Path directory) {
    this.directory = directory;
  }

  /**
   * Returns hints that store in a directory how many of them the student has seen.
   *
   * @param directory the directory, which contains one file for each exercise
   */
  public static Hints in(Path directory) {
    return new Hints(directory);
  }

  /** Returns the next hint as text for the console, or the last hint again if there is no other. */
  public String next(Assignment assignment) throws IOException {
    int all = assignment.hints().size();
    Path file = directory.resolve(assignment.id());
    int number = Files.exists(file) ? Integer.parseInt(Files.readString(file).strip()) : 0;
    number = Math.min(number + 1, all);
    Files.createDirectories(directory);
    Files.writeString(file, number + "\n");
    return String.format(
        "Exercise %s: %s. %s%nHint %d of %d:%n%s%n%s%n",
        assignment.id(),
        assignment.title(),
        assignment.summary(),
        number,
        all,
        assignment.hints().get(number - 1).indent(2).stripTrailing(),
        number < all ? "To see the next hint, repeat this command." : "This is the last hint.");
  }
}
