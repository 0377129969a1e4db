package io.raftlessons.course.lab;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.StudentImplementation;
import io.raftlessons.course.TextFile;
import io.raftlessons.course.exercise.OwnRaftFiles;
import io.raftlessons.course.exercise.OwnTest;
import io.raftlessons.course.exercise.SourceFile;
import io.raftlessons.course.lab.launcher.LessonSuite;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Runs a student's own tests after our checks of the same class. They change no score. */
record OwnTestReport(Lesson lesson, Consumer<String> out) {
  private static final String RAFT_COMMAND = "raft( \\d)?";

  /** Our checks of a student's class. */
  interface Checks {
    /** Prints the report, and returns false if the command must fail. */
    boolean run(PrintStream out) throws IOException, InterruptedException;
  }

  /**
   * Runs our checks and then the student's tests, and returns whether all pass. The report on a
   * Raft names the next chapter only if none of the student's tests fails.
   */
  static boolean runWithChecks(Lesson lesson, List<String> args, PrintStream out, Checks checks)
      throws IOException, InterruptedException {
    boolean hasRaftTests =
        String.join(" ", args).matches(RAFT_COMMAND)
            && !new OwnTestReport(lesson, line -> {}).ofRaft().isEmpty();
    NextChapterFilter filter = new NextChapterFilter(out);
    boolean passed = checks.run(hasRaftTests ? filter : out);
    if (!new OwnTestReport(lesson, out::println).runAfter(args)) {
      return false;
    }
    filter.printHeldLines();
    return passed;
  }

  /** Runs the tests that belong to a command of {@code ./lab}, and returns whether none fails. */
  boolean runAfter(List<String> args) throws IOException {
    String command = String.join(" ", args);
    if (command.matches(RAFT_COMMAND)) {
      return runBelowReport(ofRaft().stream().filter(test -> belongsTo(command, test)).toList());
    }
    if (command.matches("(\\d\\.\\d+)?")) {
      List<OwnTest> tests = OwnTest.in(lesson).stream().filter(OwnTest::isAboutExercises).toList();
      if (command.isEmpty() && System.getProperty("ex", "").isEmpty()) {
        return runBelowReport(tests);
      }
      nameAsNotRun(tests); // A test may be about another exercise, which is not written yet.
    }
    return true;
  }

  private boolean runBelowReport(List<OwnTest> tests) throws IOException {
    // The tests of a submission have not passed the grader's check for forbidden calls.
    if (tests.isEmpty() || !StudentImplementation.isInClone()) {
      nameAsNotRun(tests);
      return true;
    }
    out.accept("");
    return run(tests);
  }

  private void nameAsNotRun(List<OwnTest> tests) {
    if (!tests.isEmpty()) {
      out.accept(LessonSuite.notRun(tests.stream().map(OwnTest::file).toList()));
    }
  }

  /** Keeps the three independent parts of lesson 5 apart if the command names a stage. */
  private static boolean belongsTo(String command, OwnTest test) {
    List<String> all = OwnRaftFiles.MAIN_CLASSES;
    List<String> checked =
        switch (command) {
          case "raft" -> all;
          case "raft 7" -> List.of("MyIngress");
          case "raft 8" -> List.of("MyArchive");
          default -> List.of("MyRaft", "MyStore");
        };
    return test.usesAny(checked) || !test.usesAny(all);
  }

  /** Returns the tests of the Raft that counts, and names those of its previous copy. */
  private List<OwnTest> ofRaft() throws IOException {
    List<OwnTest> tests = new ArrayList<>(ofRaft(lesson));
    for (OwnTest test : tests) {
      earlierSubject(test).ifPresent(note -> out.accept("Warning: " + note));
    }
    List<Lesson> lessons = Lesson.in(lesson.directory().resolveSibling(""));
    int index = lessons.indexOf(lesson);
    if (index < 1 || !StudentImplementation.isInClone()) {
      return tests;
    }
    List<String> names = tests.stream().map(OwnTest::name).toList();
    for (OwnTest earlier : ofRaft(lessons.get(index - 1))) {
      if (countsLesson1(lesson)) {
        tests.add(earlier);
      } else if (!names.contains(earlier.name())) {
        out.accept(
            "Not run: your %s tests the Raft of lesson %s. Copy it beside this lesson's MyRaft, and begin it with '%s'"
                .formatted(earlier.name(), earlier.lesson().number(), packageLine(lesson)));
      }
    }
    return tests;
  }

  /** Returns advice if a test, such as a copy, uses only the Raft of an earlier lesson. */
  static Optional<String> earlierSubject(OwnTest test) throws IOException {
    List<Path> subjects =
        test.sources().stream()
            .map(source -> Path.of(source.path()))
            .filter(
                file ->
                    OwnRaftFiles.MAIN_CLASSES.stream()
                        .anyMatch(name -> file.endsWith(name + ".java")))
            .toList();
    if (subjects.isEmpty()
        || subjects.stream().anyMatch(file -> file.startsWith(test.lesson().directory()))
        || !StudentImplementation.isInClone()
        || countsLesson1(test.lesson())) {
      return Optional.empty();
    }
    return Optional.of(
        "your %s tests the MyRaft of an earlier lesson. Begin it with '%s', and adapt it to this lesson's MyRaft."
            .formatted(test.name(), packageLine(test.lesson())));
  }

  private static String packageLine(Lesson lesson) {
    return "package " + new OwnRaftFiles(lesson.number()).packagePath().replace('/', '.') + ";";
  }

  private static List<OwnTest> ofRaft(Lesson lesson) throws IOException {
    return OwnTest.in(lesson).stream().filter(OwnTest::isAboutRaft).toList();
  }

  /** Returns whether lesson 2 checks the MyRaft of lesson 1, because its own is unchanged. */
  private static boolean countsLesson1(Lesson lesson) throws IOException {
    if (!lesson.number().equals("2")) {
      return false;
    }
    Path directory =
        StudentImplementation.root(lesson).resolve(new OwnRaftFiles("2").packagePath());
    Path file = directory.resolve(OwnRaftFiles.MY_RAFT);
    return !Files.exists(file)
        || !OwnRaftFiles.isChanged(new SourceFile(file.toString(), TextFile.readString(file)));
  }

  /** Runs tests with hidden prints, and returns whether none fails. */
  boolean run(List<OwnTest> tests) throws IOException {
    boolean passed = true;
    Path log = lesson.directory().resolve("target/own-tests.log");
    Files.deleteIfExists(log);
    for (OwnTest test : tests) {
      if (!test.mayHaveTests()) {
        out.accept("Not run: your " + test.name() + " has no test. Mark a method with @Test.");
        continue;
      }
      out.accept("Your test: " + test.file());
      ListedRun run = new ListedRun(out);
      Files.createDirectories(log.resolveSibling(""));
      try (OutputLog output = new OutputLog(log)) {
        CompiledOwnTest.compileAndRun(test, TestNames.ALL, run);
        output.endTest(test.name()).forEach(line -> out.accept("Printed: " + line));
      }
      if (run.hasFailure()) {
        out.accept("To run it alone, with all its prints: ./lab test " + test.name());
        passed = false;
      }
    }
    return passed;
  }
}
