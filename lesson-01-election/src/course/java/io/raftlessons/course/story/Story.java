package io.raftlessons.course.story;

import io.raftlessons.course.play.BrokenRule;
import io.raftlessons.sim.Violation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A few commands with which servers break a rule.
 *
 * @param opening the commands that create the group
 * @param commands the other commands; the last one breaks the rule
 */
record Story(List<String> opening, List<String> commands, Violation violation) {
  /** The name of a proposed command or of a reader. */
  private static final Pattern REQUEST = Pattern.compile("\\b([xr])\\d+\\b");

  /**
   * Returns the lines of a file for {@code ./lab play}. The comments come first: the rule, and what
   * breaks it.
   */
  List<String> script() {
    BrokenRule rule = BrokenRule.of(violation);
    Map<String, String> names = new LinkedHashMap<>();
    List<String> played = commands.stream().map(line -> renumbered(line, names)).toList();
    List<String> lines = new ArrayList<>();
    lines.add("# " + (rule.sentence().isEmpty() ? rule.name() : rule.sentence()));
    String seen = String.join(" ", rule.seen().lines().toList());
    lines.add("# At the last command, " + renumbered(seen, names) + ".");
    if (rule.name().equals("OwnTermCommits")) { // a few commands cannot show the harm
      lines.add("# The scenario figure8 shows how such an entry is overwritten later.");
    }
    lines.addAll(opening);
    lines.addAll(played);
    return lines;
  }

  /** Numbers the requests from 1 on, because most requests of the walk were removed. */
  private static String renumbered(String line, Map<String, String> names) {
    Matcher request = REQUEST.matcher(line);
    return request.replaceAll(
        found -> {
          names.putIfAbsent(found.group(), found.group(1) + (names.size() + 1));
          return names.getOrDefault(found.group(), "");
        });
  }
}
