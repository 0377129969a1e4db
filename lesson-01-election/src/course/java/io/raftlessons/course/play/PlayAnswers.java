package io.raftlessons.course.play;

import io.raftlessons.course.Json;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Answers the requests of the page. This class uses no thread, file, socket or clock, so it also
 * runs as JavaScript in a browser.
 *
 * <p>An answer depends only on its request. But the servers of the last request are kept, so a
 * request that continues the same play costs only its new steps. Create a new instance when the
 * code of the servers changes.
 */
public final class PlayAnswers {
  /** Maximum number of lines of a play. */
  static final int MAX_LINES = 2_000;

  private static final Pattern FIRST_LINE =
      Pattern.compile("(\\S+) (free|live|seed|\\d{1,4}) ?(\\S*)");

  private final BiFunction<String, String, Optional<LessonPlay>> lessons;

  /** A play, and the lesson, the scene and the bug with which it was requested. */
  private record Kept(String key, Playback played) {}

  /** The last play; null while a request uses it, so that two threads never share servers. */
  private final AtomicReference<@Nullable Kept> kept = new AtomicReference<>();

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
   *     free E10}. The scene is a number, or {@code free}, and the lines of the play follow. {@code
   *     live} is like {@code free}, with a shorter answer for a page on which time runs. If the
   *     scene is {@code seed}, the seed of a random play follows, and optionally the number of its
   *     servers
   * @return the data that the page shows as JSON, or the start of the random play, or only {@code
   *     refused} with the reason
   */
  public String answer(String request) {
    return play(List.of(request.split("\n")));
  }

  private String play(List<String> request) {
    Matcher first = FIRST_LINE.matcher(request.get(0));
    if (!first.matches()) {
      return refused("the first line must be LESSON SCENE [BUG]");
    }
    List<String> lines = request.subList(1, request.size());
    if (lines.size() > MAX_LINES) {
      return refused("a play has at most " + MAX_LINES + " moves. Start a new one");
    }
    Optional<LessonPlay> lesson = lessons.apply(first.group(1), first.group(3));
    if (lesson.isEmpty()) {
      return refused("there are no servers for " + request.get(0));
    }
    if (first.group(2).equals("seed")) {
      return random(lesson.get(), lines);
    }
    @Nullable Scene scene = null;
    boolean live = first.group(2).equals("live");
    if (!live && !first.group(2).equals("free")) {
      int number = Integer.parseInt(first.group(2));
      if (number >= lesson.get().scenes().size()) {
        return refused("there is no scene " + number);
      }
      scene = lesson.get().scenes().get(number);
    }
    String key = first.group(1) + " " + (live ? "free" : first.group(2)) + " " + first.group(3);
    Kept last = kept.getAndSet(null);
    Playback played =
        last != null && last.key().equals(key) && last.played().continueWith(lines)
            ? last.played()
            : Playback.of(lesson.get(), scene, lines);
    String answer = Json.text(live ? PlayJson.live(played, lines) : PlayJson.of(played, lines));
    kept.set(new Kept(key, played));
    return answer;
  }

  private static String random(LessonPlay lesson, List<String> lines) {
    if (lines.isEmpty() || !lines.get(0).matches("\\d{1,18}")) {
      return refused("a seed is a number with at most 18 digits");
    }
    if (lines.size() > 2 || (lines.size() == 2 && !lines.get(1).matches("[345]"))) {
      return refused("a random play has 3, 4 or 5 servers");
    }
    long seed = Long.parseLong(lines.get(0));
    PlayStart start =
        lines.size() == 1
            ? RandomPlay.of(lesson, seed)
            : RandomPlay.of(lesson, seed, Integer.parseInt(lines.get(1)));
    return Json.text(start.data(lesson));
  }

  static String refused(String reason) {
    return Json.text(Map.of("refused", reason));
  }
}
