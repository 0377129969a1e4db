package io.raftlessons.site.stories;

import io.raftlessons.course.trace.Excerpt;
import io.raftlessons.emptypage.check.HarmStory;
import io.raftlessons.emptypage.check.Rule;
import io.raftlessons.emptypage.check.Story;
import io.raftlessons.emptypage.lab.StoryPlay;
import io.raftlessons.script.CommandRun;
import io.raftlessons.sim.Violation;
import io.raftlessons.wire.Envelope;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Plays a story, and records the diagram after each move for {@code story-player.js}. */
final class RecordedStory {
  /** Maximum number of events in a diagram. A move that lets time pass can have thousands. */
  private static final int MAX_EVENTS = 120;

  /** The numbers of the first and the last event of a move, and the diagram after that move. */
  private record Move(int first, int last, Map<String, Object> diagram) {}

  private final StoryPlay play;
  private final Story story;
  private final CommandRun run;
  private final Excerpt excerpt;
  private final List<Move> moves = new ArrayList<>();

  private RecordedStory(StoryPlay play, Story story) {
    this.play = play;
    this.story = story;
    run = new CommandRun(play.servers(), play.commands(), play.wording(), play.checks());
    excerpt = run.excerpt();
  }

  /** Returns the data of a story that goes on until the harm. */
  static Map<String, Object> withHarm(StoryPlay play, HarmStory harm) {
    Story story = harm.story();
    List<Object> moments = new ArrayList<>();
    if (harm.mistakeMove() > 0) {
      moments.add(
          moment("mistake", harm.mistakeMove(), broken(harm.mistakeRule()), harm.mistakeSeen()));
    }
    String rule = harm.mistakeMove() > 0 ? "" : broken(story.rule());
    Map<String, Object> last =
        moment("harm", story.moves().size(), story.seen(), rule, story.cause());
    last.put("index", harm.lostIndex());
    moments.add(last);
    return new RecordedStory(play, story).data(harm.summary(), moments);
  }

  /**
   * Returns the data of a story that ends at the mistake.
   *
   * @param consequence the measured cost of the mistake, or the reason why the rule is kept
   */
  static Map<String, Object> withoutHarm(StoryPlay play, Story story, String consequence) {
    Object mistake =
        moment(
            "mistake",
            story.moves().size(),
            broken(story.rule()),
            story.seen(),
            story.cause(),
            consequence);
    return new RecordedStory(play, story).data(List.of(consequence), List.of(mistake));
  }

  /** Returns the data of a story of the ingress or the archive, whose moves are only text. */
  static Map<String, Object> withoutDiagram(Story story) {
    String kind = story.rule().onlyCostsTime() ? "mistake" : "harm";
    Object last =
        moment(kind, story.moves().size(), story.seen(), broken(story.rule()), story.cause());
    List<Object> told = new ArrayList<>();
    for (int i = 0; i < story.moves().size(); i++) {
      told.add(Map.of("text", text(story, i)));
    }
    return data(story, List.of(), told, List.of(last), List.of());
  }

  private static String broken(Rule rule) {
    return "Broken rule: " + rule.sentence();
  }

  private static Map<String, Object> moment(String kind, int move, String... lines) {
    Map<String, Object> moment = new LinkedHashMap<>();
    moment.put("kind", kind);
    moment.put("move", move);
    moment.put("lines", Stream.of(lines).filter(line -> !line.isEmpty()).toList());
    return moment;
  }

  /** Plays the script, and fails unless the play stops exactly in the story's last move. */
  private void playMoves() {
    String[] parts = String.join("\n", story.script()).split("\n# Move \\d+\n", -1);
    boolean ok = play(parts[0]);
    for (int i = 1; i < parts.length && ok; i++) {
      int first = run.events();
      ok = play(parts[i]);
      excerpt.update(true);
      moves.add(
          new Move(
              first, run.events() - 1, excerpt.data(MAX_EVENTS, ok, play::words, this::label)));
    }
    if (ok || moves.size() != story.moves().size()) {
      throw new IllegalStateException(
          "the play does not break a rule in the last move of this story:\n"
              + String.join("\n", story.lines()));
    }
  }

  /** Runs some lines of the script, and returns whether all rules have held. */
  private boolean play(String lines) {
    try {
      lines.lines().filter(line -> !line.startsWith("#")).forEach(run::run);
      return true;
    } catch (Violation expectedAtTheEnd) {
      return false;
    }
  }

  /** Returns the meaning of a message. The text of the move beside it has all fields. */
  private String label(Envelope message) {
    // The words for a refusal blame the log, but its cause can also be the term.
    boolean refuses =
        message.hasAppendEntriesReply() && !message.getAppendEntriesReply().getSuccess();
    return "\"%s\" t%s".formatted(refuses ? "Refused" : play.words(message), message.getTerm());
  }

  private Map<String, Object> data(List<String> summary, List<Object> moments) {
    playMoves();
    List<Object> told = new ArrayList<>();
    List<Object> diagrams = new ArrayList<>();
    int firstOfDiagram = 0;
    for (int i = 0; i < moves.size(); i++) {
      Move move = moves.get(i);
      Map<String, Object> data = new LinkedHashMap<>();
      data.put("text", text(story, i));
      data.put("run", diagrams.size());
      data.put("first", move.first());
      data.put("last", move.last());
      told.add(data);
      // The page hides later events, so moves share a diagram for as long as their events fit in.
      if (i + 1 == moves.size() || moves.get(i + 1).last() - firstOfDiagram >= MAX_EVENTS) {
        diagrams.add(move.diagram());
        firstOfDiagram = move.last() + 1;
      }
    }
    return data(story, summary, told, moments, diagrams);
  }

  private static Map<String, Object> data(
      Story story,
      List<String> summary,
      List<Object> told,
      List<Object> moments,
      List<Object> diagrams) {
    Map<String, Object> data = new LinkedHashMap<>();
    data.put("summary", summary);
    data.put("voters", story.voters());
    data.put("opening", opening(story));
    data.put("moves", told);
    data.put("moments", moments);
    data.put("runs", diagrams);
    return data;
  }

  /** Returns the lines that a verdict prints between the broken rule and the first move. */
  private static List<String> opening(Story story) {
    return story.lines().stream().skip(1).takeWhile(line -> !line.startsWith("   1. ")).toList();
  }

  /** Returns the text of a move. The last move also lists the messages with which it ends. */
  private static String text(Story story, int index) {
    List<String> lines = new ArrayList<>(List.of(story.moves().get(index)));
    if (index == story.moves().size() - 1) {
      lines.addAll(story.lastMessages());
    }
    return String.join("\n", lines);
  }
}
