package io.raftlessons.emptypage.steps;

import io.raftlessons.emptypage.check.Story;
import java.util.ArrayList;
import java.util.List;

/** Reports a failed run of the ingress or of the archive in the few lines of a step's check. */
final class ShortStory {
  private static final int FIRST_LINES = 4;
  private static final int LAST_LINES = 6;

  /** The line with which a story leaves out the middle of a run that repeats itself. */
  private static final String GAP = "\\(\\d+ (moves are left out\\.|more calls)\\)";

  private ShortStory() {}

  /**
   * Ends the script with the moves of a story, and with the rule that the step is about.
   *
   * @param notes further lines below what the checker has seen
   */
  static void fail(Scene scene, Story story, String expected, String... notes) {
    List<String> lines = lines(story.moves());
    // In any other run, the middle may have the one reply that explains the failure.
    boolean isRepetitive = story.moves().stream().anyMatch(move -> move.matches(GAP));
    if (isRepetitive && lines.size() > FIRST_LINES + 1 + LAST_LINES) {
      lines.subList(0, FIRST_LINES).forEach(scene::move);
      scene.move("...");
      lines = lines.subList(lines.size() - LAST_LINES, lines.size());
    }
    lines.forEach(scene::move);
    List<String> seen = new ArrayList<>(List.of(story.seen().replace(". ", ".\n")));
    seen.addAll(List.of(notes));
    scene.expect(false, expected, String.join("\n", seen));
  }

  /**
   * Leaves out the requests of an archive that have no fault, except its deletes, its last list,
   * and the last reply before the end.
   */
  private static List<String> lines(List<String> moves) {
    List<String> lines = new ArrayList<>();
    for (int i = 0; i < moves.size(); i++) {
      boolean isLast = i + 1 == moves.size();
      String routine = isLast ? " +(put|replace|get).*" : " +(put|replace|get|list).*";
      String previous = "";
      for (String line : moves.get(i).split("\n", -1)) {
        if (isLast && previous.matches(" +get.*") && line.matches(" +The call.*")) {
          lines.add(previous + ". " + line.strip());
        } else if (!line.matches(routine)) {
          lines.add(line);
        }
        previous = line;
      }
      if (isLast && previous.matches(routine)) {
        lines.add(previous); // The call has no end, so it has failed after this request.
      }
    }
    return lines;
  }
}
