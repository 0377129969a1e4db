package io.raftlessons.site.lesson;

import io.raftlessons.course.Json;
import io.raftlessons.course.StudentImplementation;
import io.raftlessons.course.grading.StudentPrints;
import io.raftlessons.course.play.LessonPlay;
import io.raftlessons.course.play.PlayAnswers;
import io.raftlessons.course.play.PlayStart;
import io.raftlessons.site.worker.Page;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Answers the play page with the student's servers. If a request names its lesson like {@code
 * lesson-01-election/1.2}, the student's code runs only in that exercise. So a play repeats what
 * the grading of a single exercise has seen.
 */
final class StudentPlay {
  private final LessonPlay lesson = LessonCode.play();
  private PlayAnswers answers = newAnswers();

  /** The exercise of the last request, or "" for all exercises. */
  private String exercise = "";

  private PlayAnswers newAnswers() {
    StudentServers.restart();
    return new PlayAnswers(
        (name, bug) ->
            Optional.of(lesson).filter(own -> name.startsWith(own.lesson()) && bug.isEmpty()));
  }

  String answer(String request) {
    String name = request.substring(0, Math.max(0, request.indexOf(' ')));
    String wanted = name.matches(".*/\\d\\.\\d") ? name.substring(name.indexOf('/') + 1) : "";
    if (!wanted.equals(exercise)) {
      exercise = wanted;
      answers = newAnswers();
    }
    StudentPrints prints = new StudentPrints();
    try {
      String answer =
          StudentImplementation.with(Map.of("ex", wanted), () -> answers.answer(request));
      StudentServers.requireNotStopped();
      return answer;
    } catch (RuntimeException | Error failure) {
      Optional<AssertionError> stop = StudentServers.stop();
      answers = newAnswers();
      if (stop.isEmpty()) {
        throw failure;
      }
      String why = String.valueOf(stop.get().getMessage());
      return Json.text(Map.of("refused", why.replace("the test", "the server")));
    } finally {
      List<String> printed = prints.take();
      prints.end();
      if (!printed.isEmpty()) {
        Page.printed(String.join("\n", printed) + "\n");
      }
    }
  }

  /**
   * Returns the data with which the play page opens a script; empty if the script leads the
   * student's code into an endless loop.
   */
  static Optional<Map<String, Object>> start(String script) {
    LessonPlay lesson = LessonCode.play();
    StudentServers.restart();
    try {
      Map<String, Object> start =
          new LinkedHashMap<>(PlayStart.ofText(lesson, "script", script).data(lesson));
      StudentImplementation.alone()
          .ifPresent(alone -> start.put("lesson", lesson.lesson() + "/" + alone));
      return Optional.of(start);
    } catch (RuntimeException | Error failure) {
      if (StudentServers.stop().isEmpty()) {
        throw failure;
      }
      return Optional.empty();
    }
  }
}
