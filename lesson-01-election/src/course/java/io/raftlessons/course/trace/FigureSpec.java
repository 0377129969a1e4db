package io.raftlessons.course.trace;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Describes a figure. The file {@code figures/figures.txt} of a lesson lists its figures in lines
 * of the form {@code key: value}. Each figure starts with the key {@code figure}. Lines that start
 * with {@code #} are comments.
 *
 * @param name the name of the figure's file, without ".svg"
 * @param scenario the name of a scenario, or null if the figure shows a seed
 * @param seed a seed of the lesson's simulation, or null if the figure shows a scenario
 * @param from the first step that is drawn
 * @param to the last step that is drawn
 * @param lanes the servers that are drawn, in this order; empty for all servers
 * @param logs whether the figure also shows the logs after the last step
 * @param title a title of one line
 * @param alt describes what happens, for readers who cannot see the figure
 */
record FigureSpec(
    String name,
    @Nullable String scenario,
    @Nullable Long seed,
    int from,
    int to,
    List<String> lanes,
    boolean logs,
    String title,
    String alt) {

  /**
   * Parses a list of figures.
   *
   * @throws IllegalArgumentException if the list is invalid; the message contains the reason
   */
  static List<FigureSpec> parse(String text) {
    List<FigureSpec> figures = new ArrayList<>();
    Map<String, String> keys = new LinkedHashMap<>();
    List<String> lines = text.lines().toList();
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i).strip();
      if (line.isEmpty() || line.startsWith("#")) {
        continue;
      }
      int colon = line.indexOf(':');
      if (colon < 0) {
        throw new IllegalArgumentException("figures.txt:" + (i + 1) + ": expected 'key: value'");
      }
      String key = line.substring(0, colon);
      if (key.equals("figure") && !keys.isEmpty()) {
        figures.add(of(keys));
        keys.clear();
      }
      if (keys.put(key, line.substring(colon + 1).strip()) != null) {
        throw new IllegalArgumentException(
            "figures.txt:" + (i + 1) + ": " + key + " appears twice in a figure");
      }
    }
    if (!keys.isEmpty()) {
      figures.add(of(keys));
    }
    return figures;
  }

  private static FigureSpec of(Map<String, String> keys) {
    Map<String, String> left = new LinkedHashMap<>(keys);
    String name = take(left, "figure", keys);
    String[] steps = take(left, "steps", keys).split("-");
    String title = take(left, "title", keys);
    String alt = take(left, "alt", keys);
    String scenario = left.remove("scenario");
    String seed = left.remove("seed");
    String lanes = left.remove("servers");
    String logs = left.remove("logs");
    if ((scenario == null) == (seed == null) || steps.length != 2 || !left.isEmpty()) {
      throw new IllegalArgumentException(
          "figure "
              + name
              + " needs the keys figure, scenario or seed, steps (such as 3-20), title and alt."
              + " It may also have servers and 'logs: yes'. Its keys are "
              + keys.keySet());
    }
    return new FigureSpec(
        name,
        scenario,
        seed == null ? null : Long.valueOf(seed),
        Integer.parseInt(steps[0].strip()),
        Integer.parseInt(steps[1].strip()),
        lanes == null ? List.of() : List.of(lanes.split(" +")),
        "yes".equals(logs),
        title,
        alt);
  }

  private static String take(Map<String, String> left, String key, Map<String, String> keys) {
    String value = left.remove(key);
    if (value == null) {
      throw new IllegalArgumentException("a figure has no " + key + ": " + keys);
    }
    return value;
  }
}
