package io.raftlessons.course.play;

import io.raftlessons.course.Json;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Answers the requests of the page. This class uses no thread, file, socket or clock, so it also
 * runs as JavaScript in a browser.
 */
public final class PlayAnswers {
  /** Maximum number of lines of a play. */
  static final int MAX_LINES = 600;

  private static final Pattern FIRST_LINE = Pattern.compile("(\\S+) (free|seed|\\d{1,4}) ?(\\S*)");

  private final BiFunction<String, String, Optional<LessonPlay>> lessons;

  /**
   * Creates the answers.
   *
   * @param lessons returns a lesson by the name of its directory and the id of the bug that its
   *     servers contain, which is "" for correct servers
   */
  public PlayAnswers(BiFunction<String, String, Optional<LessonPlay>> lessons) {
    this.lessons = lessons;
  }

  /**
   * Plays lines from the beginning, or chooses random ones.
   *
   * @param request the first line is {@code LESSON SCENE [BUG]}, such as {@code lesson-01-election
   *     free E10}. The scene is a number, or {@code free}, and the lines of the play follow. If it
   *     is {@code seed}, the seed of a random play follows
   * @return the data that the page shows as JSON, or the start of the random play, or only {@code
   *     refused} with the reason
   */
  public String answer(String request) {
    return Json.text(play(List.of(request.split("\n"))));
  }

  private Map<String, Object> play(List<String> request) {
    Matcher first = FIRST_LINE.matcher(request.get(0));
    if (!first.matches()) {
      return refused("the first line must be LESSON SCENE [BUG]");
    }
    List<String> lines = request.subList(1, request.size());
    if (lines.size() > MAX_LINES) {
      return refused("a play has at most " + MAX_LINES + " steps. Start a new one");
    }
    Optional<LessonPlay> lesson = lessons.apply(first.group(1), first.group(3));
    if (lesson.isEmpty()) {
      return refused("there are no servers for " + request.get(0));
    }
    if (first.group(2).equals("seed")) {
      return lines.size() == 1 && lines.get(0).matches("\\d{1,18}")
          ? RandomPlay.of(lesson.get(), Long.parseLong(lines.get(0))).data(lesson.get())
          : refused("a seed is a number with at most 18 digits");
    }
    @Nullable Scene scene = null;
    if (!first.group(2).equals("free")) {
      int number = Integer.parseInt(first.group(2));
      if (number >= lesson.get().scenes().size()) {
        return refused("there is no scene " + number);
      }
      scene = lesson.get().scenes().get(number);
    }
    return PlayJson.of(Playback.of(lesson.get(), scene, lines), lines);
  }

  static Map<String, Object> refused(String reason) {
    return Map.of("refused", reason);
  }
}
