package io.raftlessons.course.submissions;

import io.raftlessons.course.UsageException;
import io.raftlessons.runtime.DesktopFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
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

  /** Matches the name of a hidden file, and of the temporary files of Word and Emacs. */
  private static final Predicate<String> IS_HIDDEN =
      Pattern.compile("(?s)\\..*|~\\$.*|#.*#").asMatchPredicate();

  /** The files of the grader, which lie beside the directories of the submissions' reports. */
  private static final List<String> TABLES =
      List.of(
          "grades.csv", "leaderboard.csv", "moodle.csv", "canvas.csv", GradesDirectory.TRACK_FILE);

  /**
   * A submission.
   *
   * @param name the name of the directory or file, or a name such as {@code Jane Doe_1234} if
   *     Moodle or Canvas has saved it
   * @param files the directories and files of the submission
   * @param student identifies the student by columns of Moodle's or Canvas's table of grades; empty
   *     if the name does not reveal the student
   * @param guess tells the instructor how the files were grouped, if that is uncertain; usually ""
   */
  record Entry(String name, List<Path> files, Map<String, String> student, String guess) {
    Entry(String name, List<Path> files, Map<String, String> student) {
      this(name, files, student, "");
    }
  }

  private SubmissionFolder() {}

  /** Returns the submissions in the order of their files. No two have the same name. */
  static List<Entry> list(Path folder, Roster roster) throws IOException {
    List<Entry> entries = new ArrayList<>();
    Map<String, Entry> ofMoodle = new LinkedHashMap<>();
    CanvasFiles ofCanvas = new CanvasFiles(roster);
    List<Path> files;
    try (Stream<Path> listed = Files.list(folder)) {
      files = listed.filter(each -> !DesktopFiles.matches(each)).sorted().toList();
    }
    Map<String, String> students = moodleNamesById(files);
    for (Path file : files) {
      String name = FileNames.of(file);
      boolean isVisible = !IS_HIDDEN.test(name);
      Matcher moodle = MOODLE.matcher(name);
      if (moodle.matches()) {
        if (isVisible || moodle.group("name").equals(students.get(moodle.group("id")))) {
          Entry entry = moodleEntry(moodle.group("name"), moodle.group("id"));
          ofMoodle.computeIfAbsent(entry.name(), first -> entry).files().add(file);
        }
      } else if (isVisible && !ofCanvas.add(file)) {
        entries.add(new Entry(name, List.of(file), Map.of()));
      }
    }
    entries.addAll(ofMoodle.values());
    entries.addAll(ofCanvas.submissions());
    entries.sort(Comparator.comparing(entry -> entry.files().get(0)));
    return withUniqueNames(entries);
  }

  /**
   * Returns the students' names in a download from Moodle, by their ids. A real name can look
   * hidden: Moodle writes {@code . Sari} for a student who has no first name.
   *
   * <p>An editor's temporary file repeats the id with a longer name, such as {@code .Ann_12...} for
   * {@code Ann_12...}. If an id has several names, this method prefers that of a visible file, and
   * then the shortest one.
   */
  private static Map<String, String> moodleNamesById(List<Path> files) {
    Comparator<Matcher> visibleFirst = Comparator.comparing(file -> IS_HIDDEN.test(file.group()));
    Map<String, String> names = new HashMap<>();
    files.stream()
        .map(file -> MOODLE.matcher(FileNames.of(file)))
        .filter(Matcher::matches)
        .sorted(visibleFirst.thenComparingInt(file -> file.group("name").length()))
        .forEachOrdered(file -> names.putIfAbsent(file.group("id"), file.group("name")));
    return names;
  }

  /**
   * Checks that a submission is not itself a download from Moodle or Canvas.
   *
   * @param paths the paths of the submission's files, with slashes
   * @throws UsageException if the paths name several students, and the roster names no such team
   */
  static void requireOneOwner(Entry submission, List<String> paths, Roster roster) {
    List<String> names =
        paths.stream()
            .flatMap(path -> Stream.of(path.split("/")))
            .filter(IS_HIDDEN.negate())
            .distinct()
            .toList();
    List<String> two = ofTwoMoodleStudents(names);
    // The files of a submission at the top of the folder were grouped already, by better evidence.
    List<String> grouped = submission.files().stream().map(FileNames::of).toList();
    if (two.isEmpty()) {
      two =
          CanvasFiles.ofTwoStudents(
              names.stream().filter(name -> !grouped.contains(name)).toList());
    }
    if (!two.isEmpty() && roster.students(submission).size() < 2) {
      throw new UsageException(
          "%s holds the files of several students, such as '%s' and '%s'. Grade the folder that has those files, and unzip it first if it is a zip file. For a team, add --roster with a row for each member"
              .formatted(submission.files().get(0), two.get(0), two.get(1)));
    }
  }

  private static List<String> ofTwoMoodleStudents(List<String> names) {
    List<Matcher> saved = names.stream().map(MOODLE::matcher).filter(Matcher::matches).toList();
    return saved.stream()
        .filter(
            other ->
                Stream.of("name", "id")
                    .noneMatch(part -> other.group(part).equals(saved.get(0).group(part))))
        .findFirst()
        .map(other -> List.of(saved.get(0).group(), other.group()))
        .orElse(List.of());
  }

  private static Entry moodleEntry(String name, String id) {
    Map<String, String> student = Map.of("Full name", name, "Identifier", "Participant " + id);
    return new Entry(name + "_" + id, new ArrayList<>(), student);
  }

  /** Adds a number to each name that is taken, so that no report overwrites another one. */
  private static List<Entry> withUniqueNames(List<Entry> entries) {
    Set<String> taken = new HashSet<>(TABLES);
    List<Entry> unique = new ArrayList<>();
    for (Entry entry : entries) {
      String name = entry.name();
      for (int number = 2; !taken.add(name); number++) {
        name = entry.name() + " (" + number + ")";
      }
      unique.add(new Entry(name, entry.files(), entry.student(), entry.guess()));
    }
    return unique;
  }
}
