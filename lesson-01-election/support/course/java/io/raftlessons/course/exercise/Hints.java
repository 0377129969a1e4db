package io.raftlessons.course.exercise;

import io.raftlessons.course.Fields;
import io.raftlessons.course.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Returns the hints for an exercise one at a time, and stores how many of them the student has
 * seen. The hints of exercise 1.3 are the {@link Fields} of {@code src/hints/1.3.txt}. They are not
 * in {@code src/exercise}, where a student would read them by accident.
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

  /**
   * Returns the three hints of an exercise: a question, the behaviour of each method, and the
   * pseudocode.
   *
   * @throws IllegalArgumentException if the file does not have the expected format
   */
  public static List<String> of(Assignment assignment) throws IOException {
    Path file = assignment.lesson().directory().resolve("src/hints/" + assignment.id() + ".txt");
    Fields fields =
        new Fields(
            TextFile.readLines(file),
            1,
            problem -> new IllegalArgumentException(file + ": " + problem));
    List<String> hints =
        List.of(fields.take("hint-1"), fields.take("hint-2"), fields.take("hint-3"));
    fields.end();
    return hints;
  }

  /** Returns the next hint as text for the console, or the last hint again if there is no other. */
  public String next(Assignment assignment) throws IOException {
    List<String> hints = of(assignment);
    int all = hints.size();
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
        hints.get(number - 1).indent(2).stripTrailing(),
        number < all ? "To see the next hint, repeat this command." : "This is the last hint.");
  }
}
