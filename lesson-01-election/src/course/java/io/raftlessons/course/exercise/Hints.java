package io.raftlessons.course.exercise;

import io.raftlessons.course.Fields;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.TextFile;
import io.raftlessons.course.steps.ChapterStep;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/**
 * Returns the hints for an exercise one at a time, and stores how many of them the student has
 * seen. The hints of exercise 1.3 are the {@link Fields} of {@code src/hints/1.3.txt}. They are not
 * in {@code src/exercise}, where a student would read them by accident.
 */
public final class Hints {
  private static final String LAST = "This is the last hint.";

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
    return of(assignment.lesson(), assignment.id());
  }

  /** Returns the three hints in the file {@code src/hints/NAME.txt} of a lesson. */
  public static List<String> of(Lesson lesson, String name) throws IOException {
    Path file = lesson.directory().resolve("src/hints/" + name + ".txt");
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
    String heading =
        "Exercise %s: %s. %s".formatted(assignment.id(), assignment.title(), assignment.summary());
    return next(assignment.lesson(), assignment.id(), heading);
  }

  /** Returns the next hint of the file {@code src/hints/NAME.txt}, below a heading. */
  public String next(Lesson lesson, String name, String heading) throws IOException {
    return next(name, heading, of(lesson, name), LAST);
  }

  /** Returns the next of a step's hints. The last one names the command that skips the step. */
  public String next(ChapterStep step, List<String> hints) throws IOException {
    String end =
        "%s If you are still stuck, take our files as they are after this step.%n"
            + "This command keeps a copy of yours: ./lab skip %s";
    return next(step.id(), step.toString(), hints, end.formatted(LAST, step.label()));
  }

  /** Returns the next of some hints below a heading, and counts it under a name. */
  private String next(String name, String heading, List<String> hints, String afterLast)
      throws IOException {
    int all = hints.size();
    Path file = directory.resolve(name);
    int number = Files.exists(file) ? Integer.parseInt(Files.readString(file).strip()) : 0;
    number = Math.min(number + 1, all);
    Files.createDirectories(directory);
    TextFile.writeString(file, number + "\n");
    return String.format(
        Locale.ROOT,
        "%s%nHint %d of %d:%n%s%n%s%n",
        heading,
        number,
        all,
        hints.get(number - 1).indent(2).stripTrailing(),
        number < all ? "To see the next hint, repeat this command." : afterLast);
  }
}
