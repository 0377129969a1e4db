package io.raftlessons.course.lab.launcher;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Remembers the subject of the last report, so that {@code hint}, {@code watch} and {@code debug}
 * need no argument. The record lies in the lesson whose script the student has called, because the
 * report may come from another lesson.
 */
public final class LastReport {
  /** System property with the name of that lesson. Only the launcher sets it. */
  private static final String CALLED_LESSON = "lab.lesson";

  /** The file with the subject for which the report has offered a hint. */
  private static final String HINTED = Bootstrap.STATE + "/last-report.txt";

  /** The file with the arguments that repeat the check. They are empty for all exercises. */
  private static final String CHECKED = Bootstrap.STATE + "/last-check.txt";

  private static final String EXERCISE = "\\d\\.\\d+";

  private static final String STEP = "raft \\d+\\.\\d+";

  /** The words that can stand beside the subject in a command that checks or begins it. */
  private static final List<String> MODES = List.of("watch", "debug", "start", "story", "--deep");

  private LastReport() {}

  /** Records a subject such as "raft 2" or "storage", or "" if the report offers no hint. */
  public static void record(String subject) throws IOException {
    writeInCalledLesson(HINTED, subject);
  }

  static void record(Path lesson, String subject) throws IOException {
    write(lesson, HINTED, subject);
  }

  /**
   * Records a report on exercises.
   *
   * @param checked the exercise that was graded alone, or "" if all ran together
   * @param hinted the exercise that the student should work on next
   */
  public static void recordExercises(String checked, String hinted) throws IOException {
    writeInCalledLesson(CHECKED, checked);
    writeInCalledLesson(HINTED, hinted);
  }

  /** Records the subject of a check before it runs, because a compiler error may end it early. */
  static void begin(Path lesson, List<String> words) throws IOException {
    String subject =
        String.join(" ", words.stream().filter(word -> !MODES.contains(word)).toList());
    if (CommandWords.SUBJECTS.contains(subject)
        || subject.matches("raft [1-8]|" + STEP + "|" + EXERCISE)) {
      write(lesson, CHECKED, subject);
      write(lesson, HINTED, subject);
    } else if (words.isEmpty()) {
      write(lesson, CHECKED, "");
    }
  }

  /** Lets a command record its report, and adds the recorded subject to a verb that has none. */
  static LabCommand applyTo(LabCommand typed) throws IOException {
    List<String> options = new ArrayList<>(typed.options());
    options.add("-D" + CALLED_LESSON + "=" + typed.lesson().getFileName());
    List<String> words = new ArrayList<>(typed.words());
    if (words.size() == 1 && options.stream().noneMatch(option -> option.startsWith("-Dex="))) {
      String subject =
          switch (typed.name()) {
            case "hint" -> subjectOfHint(typed.lesson());
            case "watch", "debug" -> read(typed.lesson(), CHECKED);
            default -> "";
          };
      Stream.of(subject.split(" ", -1)).filter(word -> !word.isEmpty()).forEach(words::add);
    }
    return new LabCommand(typed.lesson(), options, words);
  }

  /**
   * Returns "" after a change to a class of the book, whose open step must be found again. A step
   * that the student has named stays the subject.
   */
  private static String subjectOfHint(Path lesson) throws IOException {
    boolean hasChangedBook =
        lastSavedAfterReport(lesson)
            .filter(file -> file.getPath().replace('\\', '/').contains("/raftlessons/emptypage/"))
            .isPresent();
    String subject = read(lesson, HINTED);
    return hasChangedBook && !subject.matches(STEP) ? "" : subject;
  }

  private static Optional<File> lastSavedAfterReport(Path lesson) throws IOException {
    long reported = lesson.resolve(HINTED).toFile().lastModified();
    long now = System.currentTimeMillis(); // The files of a ZIP file can have later times.
    return LabCommand.allLessons(lesson).stream()
        .flatMap(Starters::studentsFiles)
        .filter(file -> file.lastModified() > reported && file.lastModified() <= now)
        .max(Comparator.comparingLong(File::lastModified));
  }

  private static String read(Path lesson, String name) throws IOException {
    Path file = lesson.resolve(name);
    return Files.isRegularFile(file)
        ? Files.readString(file, StandardCharsets.ISO_8859_1).strip()
        : "";
  }

  private static void writeInCalledLesson(String name, String subject) throws IOException {
    String lesson = System.getProperty(CALLED_LESSON);
    if (lesson != null) {
      write(Path.of("..", lesson), name, subject);
    }
  }

  private static void write(Path lesson, String name, String subject) throws IOException {
    Files.createDirectories(lesson.resolve(Bootstrap.STATE));
    Files.writeString(lesson.resolve(name), subject);
  }
}
