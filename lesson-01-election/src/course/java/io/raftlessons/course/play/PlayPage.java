package io.raftlessons.course.play;

import io.raftlessons.course.Bug;
import io.raftlessons.course.Json;
import io.raftlessons.course.trace.Resources;
import io.raftlessons.course.trace.RunDescription;
import io.raftlessons.course.trace.TracePage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Creates the page of a play as HTML. */
public final class PlayPage {
  /** The environment that shows the page and runs its servers. */
  private enum Home {
    /** The file {@code docs/play.html}, which contains the servers. */
    FILE,
    /** The server of {@code ./lab play}. */
    LAB,
    /** A frame of another page. */
    FRAME
  }

  /** The scripts of the page, in the order in which they run. */
  private static final List<String> SCRIPTS =
      List.of("elements", "play", "clock", "picture", "cards", "history", "guide", "free", "page");

  private PlayPage() {}

  /**
   * Returns the page that contains the servers of some lessons, and so needs no web server.
   *
   * @param servers a script that defines the function {@code answer}, which does the same as {@link
   *     PlayAnswers#answer}
   */
  public static String html(List<LessonPlay> lessons, String servers) throws IOException {
    return html(lessons, PlayStart.free(lessons.get(0)), Home.FILE, "", servers);
  }

  /**
   * Returns the page of one lesson for a frame of another page. The page is empty until its global
   * function {@code openPlay} is called. {@code openPlay(start)} shows the {@link PlayStart#data}
   * of a play, and all later requests name the lesson of this data. {@code openPlay()} opens the
   * first play of the lesson.
   *
   * @param servers a script that defines the function {@code answer}, which returns the result of
   *     {@link PlayAnswers#answer} or a promise of it
   */
  public static String html(LessonPlay lesson, String servers) throws IOException {
    PlayStart start =
        lesson.scenes().isEmpty() ? PlayStart.free(lesson) : PlayStart.ofScene(lesson, 0);
    return html(List.of(lesson), start, Home.FRAME, "", servers);
  }

  /** Returns the page of a lesson that asks its server for answers. */
  static String html(LessonPlay lesson, PlayStart start) throws IOException {
    return html(List.of(lesson), start, Home.LAB, testedServers(), "");
  }

  private static String testedServers() {
    String impl = RunDescription.currentImpl();
    String exercise = System.getProperty("ex", "");
    if (impl.equals("mine")) {
      return "with your servers" + (exercise.isEmpty() ? "" : ", up to exercise " + exercise);
    }
    return PlayStart.hasBug() ? "with the bug " + impl.substring(4) : "with the reference";
  }

  private static String html(
      List<LessonPlay> lessons, PlayStart start, Home home, String about, String servers)
      throws IOException {
    List<Object> parts = new ArrayList<>();
    for (LessonPlay lesson : lessons) {
      parts.add(data(lesson));
    }
    Map<String, Object> data =
        PlayJson.map(
            "impl",
            RunDescription.currentImpl(),
            "home",
            home.name(),
            "about",
            about,
            "start",
            start.data(lessons.get(0)),
            "lessons",
            parts);
    return TracePage.filled(
        Resources.text(PlayPage.class, "play.html"),
        Map.of(
            "TITLE",
                TracePage.escape(
                    (home == Home.FILE ? "" : start.title() + " - ") + "Raft in Five Lessons"),
            "PLAY_CSS", Resources.text(PlayPage.class, "play.css"),
            "DATA", Json.text(data),
            "SERVERS", servers,
            "LINKS", home == Home.FILE ? Resources.text(PlayPage.class, "links.html") : "",
            "SCRIPT",
                SCRIPTS.stream()
                    .map(name -> Resources.text(PlayPage.class, name + ".js"))
                    .collect(Collectors.joining("\n"))));
  }

  /** Returns what the page offers for a lesson. */
  static Map<String, Object> data(LessonPlay lesson) throws IOException {
    List<Object> scenes = new ArrayList<>();
    for (int i = 0; i < lesson.scenes().size() && !PlayStart.hasBug(); i++) {
      scenes.add(PlayStart.ofScene(lesson, i).data(lesson));
    }
    return PlayJson.map(
        "name", lesson.lesson(),
        "scenes", scenes,
        "free", PlayStart.free(lesson).data(lesson),
        "bugs", bugs(lesson),
        "ideas", lesson.ideas(),
        "commands", lesson.commands().meanings());
  }

  private static List<Object> bugs(LessonPlay lesson) throws IOException {
    List<Object> bugs = new ArrayList<>();
    for (BugToFind found : BugToFind.of(lesson)) {
      Bug bug = found.bug();
      bugs.add(
          PlayJson.map(
              "id", bug.id(),
              "title", bug.title(),
              "text", bug.text(),
              "commands", found.commands()));
    }
    return bugs;
  }
}
