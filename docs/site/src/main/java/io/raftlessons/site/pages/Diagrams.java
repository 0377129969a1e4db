package io.raftlessons.site.pages;

import io.raftlessons.cluster.log.script.PartitionTraces;
import io.raftlessons.course.TextFile;
import io.raftlessons.course.play.LessonPlay;
import io.raftlessons.course.play.PlayPage;
import io.raftlessons.course.play.PlayStart;
import io.raftlessons.course.trace.LessonTraces;
import io.raftlessons.course.trace.RunDescription;
import io.raftlessons.course.trace.Scenarios;
import io.raftlessons.course.trace.TracePage;
import io.raftlessons.membership.script.MembershipTraces;
import io.raftlessons.replication.script.ReplicationTraces;
import io.raftlessons.script.ElectionTraces;
import io.raftlessons.snapshots.SnapshotTraces;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Adds the pages that {@code ./lab trace} and {@code ./lab play} open in a clone. */
final class Diagrams {
  private static final List<LessonTraces> TRACES =
      List.of(
          new ElectionTraces(),
          new ReplicationTraces(),
          new MembershipTraces(),
          new SnapshotTraces(),
          new PartitionTraces());

  private final SiteFolder folder;

  /** The names of the scenarios whose trace pages are in the folder. */
  private final Set<String> traced = new TreeSet<>();

  Diagrams(SiteFolder folder) {
    this.folder = folder;
    folder.add("frames/trace.html", Html.resource("embedded/trace.html"));
  }

  /** Adds the page in which the servers of a workbench are played by hand. */
  void addPlay(String workbench, LessonPlay play) throws IOException {
    folder.add(
        "frames/" + workbench + ".html",
        PlayPage.html(play, Html.resource("embedded/play-servers.js")));
  }

  /** Adds a page for each {@code ./lab trace NAME} in a text, unless the site has that page. */
  void addTracesNamedIn(Markdown text) throws IOException {
    for (String name : scenarios("trace", text)) {
      Scenarios.Place place = Scenarios.find(name);
      for (LessonTraces lesson : TRACES) {
        if (lesson.lesson().equals(place.lesson()) && traced.add(name)) {
          LessonTraces.Shown shown = lesson.scenario(place.name());
          RunDescription about = RunDescription.ofScenario(name, lesson.lesson(), shown);
          folder.add("traces/" + name + ".html", TracePage.html(shown.recording(), about));
        }
      }
    }
  }

  /** Returns the start of each {@code ./lab play NAME} in some texts, by the scenario's name. */
  static Map<String, Object> playsNamedIn(List<Markdown> texts, Workbench workbench)
      throws IOException {
    Map<String, Object> plays = new TreeMap<>();
    for (Markdown text : texts) {
      for (String name : scenarios("play", text)) {
        if (!name.equals(Workbench.EMPTY_PAGE)) {
          String file = Scenarios.find(name).name() + ".script";
          Path script = workbench.lesson().directory().resolve("src/test/scripts").resolve(file);
          LessonPlay play = workbench.play().orElseThrow();
          PlayStart start = PlayStart.ofText(play, file, TextFile.readString(script));
          plays.put(name, start.data(play));
        }
      }
    }
    return plays;
  }

  private static List<String> scenarios(String command, Markdown text) {
    return Pattern.compile("\\./lab " + command + " ([a-z][\\w-]*)")
        .matcher(text.source())
        .results()
        .map(match -> match.group(1))
        .toList();
  }
}
