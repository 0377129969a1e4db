package io.raftlessons.emptypage.steps;

import io.raftlessons.emptypage.check.Story;
import java.util.ArrayList;
import java.util.List;

/** Reports a failed run of the ingress or of the archive in the few lines of a step's check. */
final class ShortStory {
  private static final int FIRST_LINES = 4;
  private static final int LAST_LINES = 6;

  private ShortStory() {}

  /** Ends the script with the moves of a story, and with the rule that the step is about. */
  static void fail(Scene scene, Story story, String expected) {
    List<String> lines = lines(story.moves());
    if (lines.size() > FIRST_LINES + 1 + LAST_LINES) {
      lines.subList(0, FIRST_LINES).forEach(scene::move);
      scene.move("...");
      lines = lines.subList(lines.size() - LAST_LINES, lines.size());
    }
    lines.forEach(scene::move);
    scene.expect(false, expected, story.seen().replace(". ", ".\n"));
  }

  /**
   * Leaves out the requests of an archive that have no fault, except its deletes and its last list.
   */
  private static List<String> lines(List<String> moves) {
    List<String> lines = new ArrayList<>();
    for (int i = 0; i < moves.size(); i++) {
      String routine =
          i + 1 == moves.size() ? " +(put|replace|get).*" : " +(put|replace|get|list).*";
      for (String line : moves.get(i).split("\n", -1)) {
        if (!line.matches(routine)) {
          lines.add(line);
        }
      }
    }
    return lines;
  }
}
