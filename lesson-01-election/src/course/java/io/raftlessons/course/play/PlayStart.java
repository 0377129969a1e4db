package io.raftlessons.course.play;

import io.raftlessons.course.UsageException;
import io.raftlessons.course.trace.RunDescription;
import io.raftlessons.script.CommandRun;
import io.raftlessons.script.Script;
import io.raftlessons.script.ScriptDeviation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The play with which the page opens.
 *
 * @param title the heading
 * @param lines the commands and comments that are already played
 * @param scene the number of the scene, or -1 if there is none
 * @param deviation a sentence that says how the servers deviate from the script; empty if the play
 *     is not a script, or if the servers follow the script
 * @param deviatesAfter the number of lines after which the page shows the deviation
 */
public record PlayStart(
    String title, List<String> lines, int scene, String deviation, int deviatesAfter) {
  /** Creates a start without a deviation. */
  public PlayStart(String title, List<String> lines, int scene) {
    this(title, lines, scene, "", 0);
  }

  /**
   * Returns whether the servers contain a known bug. Then there are no scenes, because their texts
   * describe correct servers.
   */
  static boolean hasBug() {
    return RunDescription.currentImpl().startsWith("bug:");
  }

  /** Returns the data with which the page starts this play. */
  public Map<String, Object> data(LessonPlay lesson) {
    return PlayJson.map(
        "lesson", lesson.lesson(),
        "title", title,
        "lines", lines,
        "scene", scene < 0 ? "free" : scene,
        "deviation", deviation,
        "deviatesAfter", deviatesAfter);
  }

  /** Returns a scene of the lesson at its beginning. */
  public static PlayStart ofScene(LessonPlay lesson, int scene) {
    Scene chosen = lesson.scenes().get(scene);
    return new PlayStart(chosen.title(), chosen.setup(), scene);
  }

  /** Returns a group of servers that has done nothing yet. */
  public static PlayStart free(LessonPlay lesson) {
    return new PlayStart("Free play", lesson.opening(), -1);
  }

  /**
   * Returns the play of a text, which is a script or has only commands and comments, one on each
   * line. A comment in the first line is the title.
   *
   * @param name the name of the text for error messages, and the title if the text has none
   * @throws UsageException if the text has no commands
   */
  public static PlayStart ofText(LessonPlay lesson, String name, String text) {
    List<String> lines = text.lines().map(String::strip).filter(line -> !line.isEmpty()).toList();
    if (lines.contains("----")) {
      Script script = Script.parse(name, text);
      boolean hasTrace = script.blocks().stream().anyMatch(block -> !block.expected().isEmpty());
      return hasTrace ? of(lesson, script) : of(script);
    }
    if (lines.stream().allMatch(line -> line.startsWith("#"))) {
      throw new UsageException(name + " has no commands. Begin with: cluster n1 n2 n3");
    }
    return lines.get(0).startsWith("#")
        ? new PlayStart(lines.get(0).substring(1).strip(), lines.subList(1, lines.size()), -1)
        : new PlayStart(name, lines, -1);
  }

  /**
   * Returns a script at the first step at which the servers deviate from it, or else at its end.
   */
  public static PlayStart of(LessonPlay lesson, Script script) {
    PlayStart start = of(script);
    CommandRun run =
        new CommandRun(lesson.servers(), lesson.commands(), lesson.wording(), List.of());
    return ScriptDeviation.of(script, run)
        .map(
            found -> {
              List<Integer> events = Playback.of(lesson, null, start.lines()).events();
              int line = 0;
              while (line < events.size() - 1 && events.get(line) <= found.event()) {
                line++;
              }
              return new PlayStart(start.title(), start.lines(), -1, found.sentence(), line + 1);
            })
        .orElse(start);
  }

  /** Returns a script at its end. */
  static PlayStart of(Script script) {
    List<String> lines = new ArrayList<>();
    addComments(lines, script.prose());
    for (Script.Block block : script.blocks()) {
      addComments(lines, block.prose());
      block.commands().forEach(command -> lines.add(command.text()));
    }
    return new PlayStart(script.title(), lines, -1);
  }

  /** Adds a line for each paragraph. */
  private static void addComments(List<String> lines, List<String> prose) {
    for (String paragraph : String.join("\n", prose).split("\n\n")) {
      if (!paragraph.isBlank()) {
        lines.add("# " + paragraph.replace('\n', ' ').strip());
      }
    }
  }
}
