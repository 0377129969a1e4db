package io.raftlessons.site.lesson;

import io.raftlessons.course.Json;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.StudentImplementation;
import io.raftlessons.course.exercise.Starter;
import io.raftlessons.course.exercise.StudentCode;
import io.raftlessons.site.interpreter.Interpreter;
import io.raftlessons.site.interpreter.Problem;
import io.raftlessons.site.worker.Page;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.teavm.jso.JSExport;

/** The program of a lesson, which runs in a Web Worker. All functions return JSON. */
public final class BrowserLesson {
  /** The source root in which {@link #start} works, so that the loaded files stay unchanged. */
  private static final String STARTED = "/started";

  private static GradeJson json = new GradeJson(List.of());

  /** Whether the latest call of {@link #load} found no error in the files. */
  private static boolean loaded;

  /** The last grading of the loaded files; null if there is none. */
  private static @Nullable Grading grading;

  /** The play with the loaded files; null if other work has used the student's classes since. */
  private static @Nullable StudentPlay play;

  static {
    try {
      CourseFiles.unpack();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private BrowserLesson() {}

  /**
   * Takes the student's files and their classes.
   *
   * @return the errors, the exercises that are not started, and the warnings
   */
  @JSExport
  public static String load(String[] names, String[] texts, String[] classNames, String[] base64)
      throws IOException {
    json = new GradeJson(List.of(names));
    loaded = false;
    grading = null;
    play = null;
    System.setProperty("raft.impl", "reference");
    Lesson lesson = Lesson.current();
    CourseFiles.replace(StudentImplementation.root(lesson), names, texts);
    StudentServers.load(Page.classes(classNames, base64));
    List<Object> errors = new ArrayList<>();
    for (Problem problem : new Interpreter(StudentServers.compiled(), () -> {}).problems()) {
      errors.add(Page.error(problem.file(), problem.line(), problem.message(), names));
    }
    StudentCode code;
    try {
      code = StudentCode.compile(lesson);
    } catch (IllegalStateException noSuchClass) {
      String message =
          String.valueOf(noSuchClass.getMessage()).replace(StudentCode.BROKEN, "").strip();
      errors.add(Page.error(message.split(" ", 2)[0], 1, message, names));
      return Json.text(Map.of("errors", errors, "open", List.of(), "warnings", List.of()));
    }
    if (errors.isEmpty()) {
      loaded = true;
      System.setProperty("raft.impl", "mine");
    }
    return Json.text(
        Map.of("errors", errors, "open", List.copyOf(code.open()), "warnings", code.warnings()));
  }

  /**
   * Grades the loaded files, and reports the progress to the page.
   *
   * @param arguments the arguments of {@code ./lab}, separated by blanks
   */
  @JSExport
  public static String grade(String arguments) {
    if (!loaded) {
      return Json.text(json.refused("Your files have errors. Correct them, and run again."));
    }
    play = null;
    grading = new Grading(arguments, json);
    return Json.text(grading.grade());
  }

  /** Returns a story about the failure of the last grading, or {@code null}. */
  @JSExport
  public static String story() {
    play = null;
    return grading == null ? "null" : grading.story().map(Json::text).orElse("null");
  }

  /** Adds the methods of an exercise to the files, and returns all files and a message. */
  @JSExport
  public static String start(String exercise, String[] names, String[] texts) throws IOException {
    CourseFiles.replace(Path.of(STARTED), names, texts);
    String message;
    System.setProperty("raft.exercises", STARTED);
    try {
      message = String.join("\n", Starter.start(exercise));
    } catch (IllegalArgumentException refused) {
      message = String.valueOf(refused.getMessage());
    } finally {
      System.clearProperty("raft.exercises");
    }
    return Json.text(Map.of("files", CourseFiles.below(Path.of(STARTED)), "message", message));
  }

  /**
   * Returns the hashes of the simulation's first seeds, for a test. They equal the lesson's golden
   * file only if the browser makes the same runs as a JVM, event for event.
   */
  @JSExport
  public static String hashes() {
    play = null;
    StudentServers.restart();
    return Json.text(LessonCode.simulation().hashes());
  }

  /**
   * Returns the answer to a request of the play page. Without loaded files, the reference plays.
   */
  @JSExport
  public static String answer(String request) {
    if (play == null) {
      play = new StudentPlay();
    }
    return play.answer(request);
  }
}
