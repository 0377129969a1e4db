package io.raftlessons.course.lab;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlessons.course.BrokenBugException;
import io.raftlessons.course.CommandFailedException;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.UsageException;
import io.raftlessons.course.exercise.Assignment;
import io.raftlessons.course.exercise.CompilerErrors;
import io.raftlessons.course.exercise.ExerciseMethod;
import io.raftlessons.course.exercise.Hints;
import io.raftlessons.course.exercise.OwnClass;
import io.raftlessons.course.exercise.Starter;
import io.raftlessons.course.exercise.TaskText;
import io.raftlessons.course.grading.GradeLesson;
import io.raftlessons.course.grading.GradeRun;
import io.raftlessons.course.lab.launcher.BuildLease;
import io.raftlessons.course.lab.launcher.LastReport;
import io.raftlessons.course.lab.launcher.Launcher;
import io.raftlessons.course.story.StoryReport;
import io.raftlessons.course.testrun.TestTimeLimit;
import io.raftlessons.course.trace.TraceCommand;
import io.raftlessons.script.ScriptException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Runs the commands of the script {@code lab} that need the classes of a lesson. {@link Launcher}
 * starts this class in the directory of the lesson, and has already checked the number of
 * arguments.
 *
 * <p>The exit code is 0 if nothing failed, 1 if a test or a command failed or the student's files
 * do not compile, 2 if an argument is wrong, and 3 if {@code watch} needs a new JVM.
 */
public final class Lab {
  private static final int FAILED = 1;
  private static final int WRONG_ARGUMENT = 2;

  private static final StoryReport STORY =
      new StoryReport(Lesson.current(), Duration.ofSeconds(12));

  private Lab() {}

  public static void main(String[] args) throws IOException, InterruptedException {
    Launcher.resolveClassPath();
    int status;
    try {
      BuildLease.holdUntilExit();
      if (args.length > 0 && args[0].equals("watch")) {
        watch(List.of(args).subList(1, args.length));
        status = Launcher.START_AGAIN;
      } else {
        status = run(List.of(args)) ? 0 : FAILED;
      }
    } catch (CompilerErrors e) {
      System.out.println(e.getMessage());
      status = FAILED;
    } catch (CommandFailedException | BrokenBugException e) {
      System.out.println("lab: " + e.getMessage());
      status = FAILED;
    } catch (UsageException | ScriptException e) {
      System.out.println("lab: " + e.getMessage());
      status = WRONG_ARGUMENT;
    } catch (IOException e) {
      System.out.println("lab: " + Launcher.explain(e));
      status = FAILED;
    } catch (UncheckedIOException e) {
      System.out.println("lab: " + Launcher.explain(e.getCause()));
      status = FAILED;
    }
    System.exit(status); // ends the JVM even if an endless test is still running
  }

  private static boolean run(List<String> args) throws IOException, InterruptedException {
    BugCommands bugs = new BugCommands(Lesson.current(), System.out);
    SubmissionCommands submissions = new SubmissionCommands(Lesson.current(), System.out);
    switch (args.isEmpty() ? "" : args.get(0)) {
      case "start":
        start(args.get(1));
        return true;
      case "solution":
        return solution(args.get(1), args.contains("--now"));
      case "hint":
        System.out.print(
            args.size() == 1
                ? hint(commandOfOpenStep(), List.of())
                : hint(args.get(1), args.subList(2, args.size())));
        return true;
      case "bug":
        bugs.bug(args.get(1), args.subList(2, args.size()));
        return true;
      case "hunt":
        bugs.hunt();
        return true;
      case "zoo":
        bugs.zoo(args.size() > 1 ? args.get(1) : "");
        return true;
      case "matrix":
        bugs.matrix(args.size() > 1 ? args.get(1) : "");
        return true;
      case "grade":
        submissions.grade(
            Path.of(args.get(1)), Optional.ofNullable(System.getProperty("roster")).map(Path::of));
        return true;
      case "gradescope":
        submissions.gradescope();
        return true;
      case "trace":
        Browser.open(new TraceCommand(Lesson.current()).write(args.get(1)).toUri().toString());
        return true;
      case "play":
        LabPlay.run(args.subList(1, args.size()));
        return true;
      case "reference":
        return LabTests.named(args.subList(1, args.size()));
      case "test":
        return check(
            args, System.out); // Our tests run first, so no grading may reuse their classes.
      case "rehearse":
        return rehearse();
      default:
        GradeRun.useLoadedClassesOnce();
        return check(args, System.out);
    }
  }

  /** Adds the methods of one exercise or of all to the student's files. */
  private static void start(String which) throws IOException {
    List<String> changes = Starter.start(which);
    if (which.equals("--all")) {
      LastReport.recordExercises("", Assignment.of(Lesson.current()).get(0).id());
    } else {
      TaskText.of(exercise(which)).forEach(System.out::println);
    }
    changes.forEach(System.out::println);
  }

  /**
   * Runs all graded tests on a complete solution, without a score. The launcher lets Java archive
   * the classes that this run loads. The student's files would load too few, because the tests of
   * an exercise only run when it is written.
   */
  private static boolean rehearse() throws IOException, InterruptedException {
    Path solution = Path.of("target/lab/rehearsal");
    Starter.write(Lesson.current(), solution, exercise -> true);
    System.setProperty("raft.exercises", solution.toString());
    System.setProperty("grade.seeds", "4");
    return gradeOnce(List.of("*"), System.out);
  }

  /** Returns the next hint of an exercise, an {@link OwnClass} or a {@link LessonCommand}. */
  static String hint(String name, List<String> args) throws IOException, InterruptedException {
    Hints hints = Hints.in(Lesson.current().directory().resolve("target/hints"));
    Optional<OwnClass> own = OwnClass.ofCommand(name);
    if (own.isPresent()) {
      return new OwnClassHints(own.get()).next(args, hints);
    }
    Optional<LessonCommand> command = LessonCommand.named(name);
    return command.isPresent() ? command.get().hint(args, hints) : hints.next(exercise(name));
  }

  /** Returns "raft", unless the student's last saved file is an unfinished {@link OwnClass}. */
  private static String commandOfOpenStep() throws IOException {
    Optional<Path> lastSaved = new SavedFiles(Lesson.current()).newest();
    for (OwnClass own : OwnClass.values()) {
      boolean isCurrent = lastSaved.equals(Optional.of(own.file())) && own.isWritten();
      if (isCurrent && new OwnClassHints(own).openStep().isPresent()) {
        return own.command();
      }
    }
    return "raft";
  }

  private static Assignment exercise(String id) throws IOException {
    return Assignment.find(Assignment.of(Lesson.current()), Assignment.knownId(id).toString());
  }

  /** Prints the solution of an exercise if the student's code passes its rules and scenarios. */
  private static boolean solution(String id, boolean now) throws IOException, InterruptedException {
    Assignment exercise = exercise(id);
    System.setProperty(GradeLesson.ONLY_SHORT, "true");
    PrintStream out = System.out; // after an endless test, System.out stays captured
    ByteArrayOutputStream report = new ByteArrayOutputStream();
    if (!now && !gradeOnce(List.of(id), new PrintStream(report, true, UTF_8))) {
      out.print(report.toString(UTF_8));
      out.printf("./lab solution %s --now prints the solution anyway.%n", id);
      return false;
    }
    for (ExerciseMethod method : exercise.methods()) {
      System.out.println();
      method.solution().forEach(System.out::println);
    }
    return true;
  }

  /**
   * Grades again whenever the student saves a file. The JVM keeps running, which saves several
   * seconds each time. Returns if other files have changed, because Maven must compile them, and if
   * a test did not end, because its thread cannot be stopped.
   */
  private static void watch(List<String> args) throws IOException, InterruptedException {
    SavedFiles files = new SavedFiles(Lesson.current());
    PrintStream out = System.out; // after an endless test, System.out stays captured
    Optional<LessonCommand> command = args.stream().findFirst().flatMap(LessonCommand::named);
    boolean isFirstRun = true;
    boolean onlyExercisesChanged;
    do {
      try {
        if (command.isPresent()) {
          OwnTestReport.runWithChecks(
              Lesson.current(),
              args,
              out,
              report -> {
                command.get().runAfterSave(args.subList(1, args.size()), report);
                return true;
              });
        } else {
          check(args, out);
        }
      } catch (CompilerErrors e) {
        out.println(e.getMessage());
      } catch (UsageException e) {
        if (isFirstRun) {
          throw e; // Only the first run can reveal a wrong argument.
        }
        out.println("lab: " + e.getMessage());
      }
      isFirstRun = false;
      out.println("\nWaiting until you save a file. Press Ctrl-C to stop.");
      onlyExercisesChanged = files.await();
      out.print(Terminal.endOfOutdatedReport(Terminal.isPresent(), System.getenv()));
      out.flush();
    } while (onlyExercisesChanged
        && !GradeRun.hasStoppedATest()
        && !ListedRun.hasStoppedATest()
        && !STORY.isStuck());
  }

  /** Runs the named tests, or else grades and then runs the student's own tests. */
  private static boolean check(List<String> args, PrintStream out)
      throws IOException, InterruptedException {
    NamedTestCommand named = new NamedTestCommand(Lesson.current(), out);
    if (args.indexOf("test") == 0) {
      return named.run(args.subList(1, args.size()));
    }
    if (named.namesOwnTest(args)) {
      return named.run(args);
    }
    return OwnTestReport.runWithChecks(
        Lesson.current(), args, out, report -> grade(new ArrayList<>(args), report));
  }

  /** Grades the student's files in a JVM that does nothing else. */
  private static boolean gradeOnce(List<String> args, PrintStream out)
      throws IOException, InterruptedException {
    GradeRun.useLoadedClassesOnce();
    return grade(new ArrayList<>(args), out);
  }

  /**
   * Grades the student's files, and tells a story if a test fails.
   *
   * @param args the id of an exercise that is graded alone, and the names of graded tests; both are
   *     optional. Or the name of a {@link LessonCommand}, and its arguments
   */
  private static boolean grade(List<String> args, PrintStream out)
      throws IOException, InterruptedException {
    Optional<LessonCommand> command = args.stream().findFirst().flatMap(LessonCommand::named);
    if (command.isPresent()) {
      return command.get().run(args.subList(1, args.size()), out);
    }
    Optional<OwnClass> own = args.stream().findFirst().flatMap(OwnClass::ofCommand);
    if (own.isPresent()) {
      if (args.size() > 1) {
        throw new UsageException(args.get(0) + " takes no arguments. Run ./lab " + args.get(0));
      }
      return new OwnClassReport(own.get()).check(out::println);
    }
    System.setProperty("raft.impl", "mine");
    if (!args.isEmpty() && Character.isDigit(args.get(0).charAt(0))) {
      System.setProperty("ex", args.remove(0));
    }
    System.setProperty("test", String.join(",", args));
    int failures = GradeRun.failures();
    boolean passed = GradeLesson.run(out);
    // The search would run into an endless loop again, or stop at every breakpoint.
    boolean cannotSearch = GradeRun.hasStoppedATest() || TestTimeLimit.isDebugged();
    if (!passed && GradeRun.failures() > failures && !cannotSearch) {
      STORY.lines().forEach(out::println);
    }
    return passed;
  }
}
