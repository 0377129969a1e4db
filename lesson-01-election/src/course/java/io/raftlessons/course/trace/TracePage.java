package io.raftlessons.course.trace;

import io.raftlessons.course.Json;
import io.raftlessons.course.trace.Recording.Event;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Creates the trace page of a run: an HTML file that needs no network, no server and no other file.
 */
public final class TracePage {
  private static final Pattern PLACEHOLDER = Pattern.compile("@([A-Z_]+)@");

  /** Number of events in the table that a browser shows if scripts are disabled. */
  private static final int ROWS_WITHOUT_SCRIPT = 300;

  private TracePage() {}

  /** Returns the page as HTML. */
  public static String html(Recording run, RunDescription about) {
    return filled(
        Resources.text("page.html"),
        Map.of(
            "TITLE", escape(about.name() + ": " + about.text().lines().findFirst().orElse("")),
            "DATA", Json.text(data(run, about)),
            "TABLE", table(run, about),
            "SCRIPT", Resources.text("page.js")));
  }

  /** Returns the data from which the scripts of a page draw the diagram of a run. */
  public static Map<String, Object> data(Recording run, RunDescription about) {
    return TraceJson.of(run, about);
  }

  /**
   * Replaces the placeholders of a template, such as {@code @TITLE@}. The style, the legend and the
   * scripts of the diagram are the same on all pages.
   */
  public static String filled(String template, Map<String, String> parts) {
    Map<String, String> all = new TreeMap<>(parts);
    all.put("DIAGRAM_CSS", Resources.styleOfPage());
    all.put("COMMON_CSS", Resources.text("common.css"));
    all.put("LEGEND", Resources.text("legend.html").strip());
    all.put("SHORTCUTS_SCRIPT", Resources.text("shortcuts.js"));
    all.put(
        "DIAGRAM_SCRIPT",
        Resources.text("model.js") + Resources.text("diagram.js") + Resources.text("logs.js"));
    return PLACEHOLDER
        .matcher(template)
        .replaceAll(place -> Matcher.quoteReplacement(all.get(place.group(1))));
  }

  /**
   * Writes the page to {@code target/traces} in the module whose tests are running.
   *
   * @return the path of the page
   */
  public static Path write(Recording run, RunDescription about) {
    Path file = Path.of("target", "traces", about.name() + ".html").toAbsolutePath();
    try {
      Files.createDirectories(file.getParent());
      Files.writeString(file, html(run, about));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return file;
  }

  private static String table(Recording run, RunDescription about) {
    StringBuilder out = new StringBuilder("<h1>" + escape(about.text()) + "</h1>\n<table>");
    out.append("<caption>").append(escape(about.repeat())).append("</caption>\n");
    out.append("<tr><th>event<th>ms<th>server<th>message<th>what happened</tr>\n");
    List<Event> events = run.events;
    for (Event event :
        events.subList(Math.max(0, events.size() - ROWS_WITHOUT_SCRIPT), events.size())) {
      out.append("<tr><td>").append(event.number);
      out.append("<td>").append(event.nanos / 1_000 / 1_000.0);
      out.append("<td>").append(escape(event.node));
      out.append("<td>");
      if (event.message >= 0) {
        Recording.Message message = run.messages.get(event.message);
        out.append(escape(message.type + " from " + message.from));
      }
      out.append("<td>").append(escape(event.label)).append("</tr>\n");
    }
    return out.append("</table>").toString();
  }

  /** Returns a text with the special characters of HTML replaced. */
  public static String escape(String text) {
    return text.replace("&", "&amp;")
        .replace("<", "&lt;")
        .replace(">", "&gt;")
        .replace("\"", "&quot;");
  }
}
