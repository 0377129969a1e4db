package io.raftlessons.course.submissions;

import io.raftlessons.course.CommandFailedException;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.Section;
import io.raftlessons.course.TextFile;
import io.raftlessons.course.grading.Score;
import io.raftlessons.course.grading.ScoreFiles;
import io.raftlessons.course.grading.SeparateExercise;
import io.raftlessons.course.grading.SeparateExercise.Part;
import io.raftlessons.course.grading.SeparateScore;
import io.raftlessons.course.hunt.Hunt;
import io.raftlessons.course.testrun.Grade;
import io.raftlessons.runtime.FileTrees;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Grades a folder of submissions. The grader writes {@code grades.csv}, the tables for Moodle and
 * Canvas, and for each student {@code report.txt}, {@code score.html}, {@code score.json}, {@code
 * results.json} and the files that were graded.
 */
public final class GradeFolder {
  private static final String HEAD =
      "student,points,rules,scenarios,simulation,exploration,hunt,note,equal_code";

  /**
   * A row of {@code grades.csv}.
   *
   * @param cells the cells before the one that names equal submissions, which may change with every
   *     further submission
   * @param points the grade for Moodle and Canvas; empty if the grader has failed, or if a person
   *     must decide the grade
   * @param separate the scores of the separate exercises that the student has handed in
   * @param failed why the grader has failed in a separate exercise, by the key of that exercise
   */
  private record Row(
      SubmissionFolder.Entry submission,
      List<Object> cells,
      OptionalInt points,
      List<SeparateScore> separate,
      Map<String, String> failed) {
    Optional<SeparateScore> scoreOf(SeparateExercise exercise) {
      return separate.stream().filter(score -> score.key().equals(exercise.key())).findFirst();
    }

    /** Returns the score that has figures for the leaderboard, if there is one. */
    Optional<SeparateScore> ranked() {
      return separate.stream().filter(score -> !score.figures().isEmpty()).findFirst();
    }
  }

  private final Lesson lesson;
  private final Optional<Track> chosen;
  private final Path grades;
  private final PrintStream out;
  private final Roster roster;
  private final Sandbox sandbox;
  private final EqualCode equalCode;
  private final List<Row> rows = new ArrayList<>();

  /** The submissions on which the grader has failed, each with the reason. */
  private final List<String> failures = new ArrayList<>();

  /** The submissions whose grade a person must decide, each with the reason. */
  private final List<String> undecided = new ArrayList<>();

  /**
   * Creates a grader for one folder.
   *
   * @param grades the directory for the results, which is emptied first
   */
  public GradeFolder(
      Lesson lesson, Path grades, Roster roster, EqualCode equalCode, PrintStream out)
      throws InterruptedException {
    this.lesson = lesson;
    this.grades = grades;
    this.roster = roster;
    this.out = out;
    this.equalCode = equalCode;
    chosen = Track.chosen(lesson);
    sandbox = Sandbox.best();
  }

  public void grade(Path submissions) throws IOException, InterruptedException {
    try {
      gradeAll(submissions);
    } catch (IOException e) {
      throw new CommandFailedException(
          "The grading has stopped, and its results are incomplete. Check the free disk space and the permissions, and grade again: "
              + e);
    }
  }

  private void gradeAll(Path submissions) throws IOException, InterruptedException {
    Grader.checkSetup(lesson);
    out.println(sandbox.inWords());
    List<SubmissionFolder.Entry> all = SubmissionFolder.list(submissions, roster);
    roster.requireAStudent(all);
    roster.requireOneSubmissionEach(all);
    List<Track> tracks = Track.of(lesson);
    List<Inventory> inventories = new ArrayList<>();
    Set<String> begun = new TreeSet<>();
    for (SubmissionFolder.Entry submission : all) {
      Inventory inventory = Inventory.of(submission.files(), lesson, tracks);
      SubmissionFolder.requireOneOwner(submission, inventory.paths(), roster);
      inventories.add(inventory);
      begun.addAll(inventory.begun());
    }
    Optional<Track> track =
        chosen.or(
            () -> tracks.stream().filter(each -> begun.equals(Set.of(each.name()))).findFirst());
    GradesDirectory.prepare(grades, track, submissions, out);
    if (chosen.isEmpty() && track.isPresent()) {
      out.println(
          "The grade is the score of the track "
              + track.get().name()
              + ", because the submissions have worked on no other.");
    }
    if (all.isEmpty()) {
      out.println(submissions + " is empty: there is nothing to grade");
    }
    writeTables();
    Grader grader = new Grader(lesson, sandbox, Grader.Limits.usual());
    for (int i = 0; i < all.size(); i++) {
      String doubt = track.map(inventories.get(i)::doubt).orElse("");
      rows.add(gradeOne(grader, all.get(i), track.orElse(Track.EXERCISES), doubt));
      writeTables();
    }
    if (track.isPresent()) {
      writeImports(track.get());
    }
    printGuesses(all);
    equalCode.warnings().forEach(out::println);
    out.println(grades.resolve("grades.csv").toAbsolutePath());
    if (track.isEmpty() && !all.isEmpty()) {
      out.printf(
          "There is no file for Moodle or Canvas, because the submissions have worked on %s. Choose the grade with %s.%n",
          begun.isEmpty() ? "no track of lesson " + lesson.number() : String.join(" and ", begun),
          Track.options(lesson));
    }
    if (!undecided.isEmpty()) {
      out.println(
          "You must decide these grades. The files for Moodle and Canvas leave them out, and grades.csv has the computed points:");
      undecided.forEach(line -> out.println("  " + line));
    }
    if (!failures.isEmpty()) {
      throw new CommandFailedException(
          "The grader has failed on these submissions, and has left their points empty. Remove the cause and grade again, or grade them by hand:\n"
              + String.join("\n", failures));
    }
  }

  private void printGuesses(List<SubmissionFolder.Entry> all) {
    List<SubmissionFolder.Entry> guessed =
        all.stream().filter(submission -> !submission.guess().isEmpty()).toList();
    if (!guessed.isEmpty()) {
      out.println(
          "The grader had to guess which files belong to one student. If a guess is wrong, add --roster with a row for each of those files:");
      guessed.forEach(each -> out.println("  " + each.name() + ": " + each.guess()));
    }
  }

  /**
   * Grades one submission, and writes its reports.
   *
   * @param doubt why a person must decide the grade; "" if nobody must
   */
  private Row gradeOne(Grader grader, SubmissionFolder.Entry submission, Track track, String doubt)
      throws IOException, InterruptedException {
    String name = submission.name();
    Path work = Files.createTempDirectory("submission");
    try {
      Score score = grader.grade(name, submission.files(), work);
      Optional<Hunt.Result> hunt = grader.hunt(work);
      Map<String, String> failed = new TreeMap<>();
      List<SeparateScore> separate = gradeSeparately(grader, track, work, failed);
      failed.forEach((key, why) -> failures.add(name + ", only " + key + ": " + why));
      Path directory = Files.createDirectories(FileNames.resolve(grades, name));
      keepFiles(name, work, directory);
      SubmissionReport parts = new SubmissionReport(track, Optional.of(score), hunt, separate);
      List<String> text = new ArrayList<>(parts.lines());
      failed
          .values()
          .forEach(why -> text.add("The grader has failed. Tell your instructor. " + why));
      ScoreFiles.write(directory, score, text, SeparateScore.json(separate));
      if (track.isSeparate()) {
        ScoreFiles.writeResults(directory, parts.gradescope(text));
      }
      List<String> report = new ArrayList<>(List.of(sandbox.inWords()));
      report.addAll(text);
      TextFile.writeLines(directory.resolve("report.txt"), report);
      if (parts.showsOnlySeparateExercise()) {
        ScoreFiles.writePage(directory, text);
        out.println(name + ": " + text.get(0));
        parts.shown().stream().skip(1).forEach(each -> out.println("  " + each.summary()));
      } else {
        out.println(text.get(0));
        separate.forEach(each -> out.println("  " + each.summary()));
      }
      if (!doubt.isEmpty()) {
        undecided.add(name + " (" + parts.grade() + " points): " + doubt);
      }
      return row(submission, score, parts, failed, doubt);
    } catch (IOException | RuntimeException e) {
      // A problem with one submission must not prevent the grading of the others.
      out.println(name + ": not graded: " + e);
      failures.add(name + ": " + e);
      return new Row(
          submission,
          List.of(name, "", "", "", "", "", "", "not graded: " + e),
          OptionalInt.empty(),
          List.of(),
          Map.of());
    } finally {
      FileTrees.delete(work);
    }
  }

  /**
   * Grades the separate exercises. If the grader fails in an exercise that does not give the grade,
   * that exercise has no score, and the student keeps the grade.
   *
   * @param failed receives the reason for each such failure and the points of the other parts, by
   *     the key of the exercise
   */
  private List<SeparateScore> gradeSeparately(
      Grader grader, Track track, Path work, Map<String, String> failed)
      throws IOException, InterruptedException {
    List<SeparateScore> scores = new ArrayList<>();
    for (SeparateExercise exercise : grader.separateExercises()) {
      if (!track.isOf(exercise) && StagedPart.submitted(exercise, work).isEmpty()) {
        continue;
      }
      List<SeparateScore> parts = new ArrayList<>();
      List<String> results = new ArrayList<>();
      for (Part part : exercise.parts()) {
        try {
          SeparateScore score = grader.gradeSeparately(exercise, part, work);
          parts.add(score);
          results.add(score.summary());
        } catch (IOException e) {
          results.add(part.title() + ": not graded: " + e);
        }
      }
      if (parts.size() == exercise.parts().size()) {
        scores.add(SeparateScore.sum(exercise, parts));
      } else if (track.isOf(exercise)) {
        throw new IOException(String.join("; ", results));
      } else {
        failed.put(exercise.key(), String.join("; ", results));
      }
    }
    return scores;
  }

  private static Row row(
      SubmissionFolder.Entry submission,
      Score score,
      SubmissionReport parts,
      Map<String, String> failed,
      String doubt) {
    List<Object> cells = new ArrayList<>(List.of(submission.name(), score.points()));
    for (Section section : Section.values()) {
      cells.add(score.points(section));
    }
    cells.add(parts.hunt().map(Hunt.Result::points).orElse(0));
    cells.add(note(submission, score, parts, doubt));
    OptionalInt grade = doubt.isEmpty() ? OptionalInt.of(parts.grade()) : OptionalInt.empty();
    return new Row(submission, cells, grade, parts.separate(), failed);
  }

  /** Returns why the score is limited, why tests were not run, and what is wrong with the files. */
  private static String note(
      SubmissionFolder.Entry submission, Score score, SubmissionReport parts, String doubt) {
    Stream<String> notRun =
        score.grades().values().stream()
            .filter(grade -> grade.state() == Grade.State.NOT_RUN)
            .map(Grade::why);
    Stream<String> guess = submission.guess().lines();
    Stream<String> ofDoubt = doubt.lines().map(why -> "you must decide the grade: " + why);
    return Stream.of(ofDoubt, guess, score.limit().stream(), notRun, score.warnings().stream())
        .flatMap(notes -> notes)
        .filter(note -> !doubt.contains(note))
        .filter(note -> !(parts.showsOnlySeparateExercise() && note.startsWith(Submission.MISSING)))
        .distinct()
        .collect(Collectors.joining("; "));
  }

  /**
   * Copies the graded files into the directory of the report, where JPlag finds them, and adds them
   * to the check for equal code.
   */
  private void keepFiles(String student, Path work, Path report) throws IOException {
    Map<Path, List<String>> textsByRoot = new TreeMap<>();
    try (Stream<Path> all = Files.walk(work)) {
      for (Path file : all.filter(each -> each.toString().endsWith(".java")).sorted().toList()) {
        Path root = StagedPart.rootOf(work, file);
        Path copy = report.resolve(file.getFileName());
        if (Files.exists(copy) && Files.mismatch(file, copy) >= 0) {
          // Two parts have different helpers with the same name.
          copy =
              Files.createDirectories(report.resolve(root.getFileName()))
                  .resolve(file.getFileName());
        }
        Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
        textsByRoot.computeIfAbsent(root, any -> new ArrayList<>()).add(Files.readString(file));
      }
    }
    equalCode.add(student, textsByRoot.values());
  }

  private void writeTables() throws IOException {
    List<SeparateExercise> exercises = SeparateExercise.of(lesson);
    StringBuilder head = new StringBuilder(HEAD);
    exercises.forEach(exercise -> head.append(",%1$s,%1$s_note".formatted(exercise.key())));
    List<String> csv = new ArrayList<>(List.of(head.toString()));
    for (Row row : rows) {
      List<Object> cells = new ArrayList<>(row.cells());
      cells.add(equalCode.of(row.submission().name()));
      for (SeparateExercise exercise : exercises) {
        Optional<SeparateScore> score = row.scoreOf(exercise);
        cells.add(score.<Object>map(SeparateScore::points).orElse(""));
        cells.add(
            score.map(SeparateScore::note).orElse(row.failed().getOrDefault(exercise.key(), "")));
      }
      csv.add(Csv.line(cells));
    }
    TextFile.writeLines(grades.resolve("grades.csv"), csv);
    writeLeaderboard();
  }

  /** Writes a row for each submission that has figures, and no file if there is no such row. */
  private void writeLeaderboard() throws IOException {
    List<Row> ranked = rows.stream().filter(row -> row.ranked().isPresent()).toList();
    if (ranked.isEmpty()) {
      return;
    }
    SeparateScore first = ranked.get(0).ranked().orElseThrow();
    List<String> csv = new ArrayList<>();
    csv.add("student," + first.key() + "," + String.join(",", first.figures().keySet()));
    for (Row row : ranked) {
      SeparateScore score = row.ranked().orElseThrow();
      List<Object> cells = new ArrayList<>(List.of(row.submission().name(), score.points()));
      first.figures().keySet().forEach(name -> cells.add(score.figure(name)));
      csv.add(Csv.line(cells));
    }
    TextFile.writeLines(grades.resolve("leaderboard.csv"), csv);
  }

  private void writeImports(Track track) throws IOException {
    GradeImports imports = new GradeImports(lesson, track, Instant.now());
    List<String> unknown = new ArrayList<>();
    for (Row row : rows) {
      for (Map<String, String> student : roster.students(row.submission())) {
        if (row.points().isPresent() && !imports.add(student, row.points().getAsInt())) {
          unknown.add(row.submission().name());
        }
      }
    }
    imports.write(grades);
    boolean hasGrade = rows.stream().anyMatch(row -> row.points().isPresent());
    if (roster.isGiven() && hasGrade && !imports.hasMoodle()) {
      out.println(
          "There is no moodle.csv, because the roster identifies no graded student for Moodle. "
              + GradeImports.NEEDS);
    }
    if (!unknown.isEmpty() && (roster.isGiven() || unknown.size() < rows.size())) {
      out.println(
          "These submissions are not in the tables for Moodle and Canvas, because their students are unknown: "
              + String.join(", ", unknown));
    }
  }
}
