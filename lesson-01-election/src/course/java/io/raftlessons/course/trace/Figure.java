package io.raftlessons.course.trace;

import io.raftlessons.course.trace.Recording.Event;
import io.raftlessons.course.trace.Recording.Fault;
import io.raftlessons.course.trace.Recording.Kind;
import io.raftlessons.course.trace.Recording.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Draws a part of a run as an SVG figure for a chapter. The figure has the same sizes and the same
 * style as the diagram on a trace page, but contains no script. The same run always yields the same
 * text.
 *
 * <p>An element names its most general CSS class last, because LibreOffice prefers the first one.
 */
public final class Figure {
  private static final int HEAD = 30;
  private static final int MAX_LANE_WIDTH = 90;

  /** The maximum distance between the first lane and the last one, in pixels. */
  private static final int LANES_WIDTH = 220;

  private static final int WIDTH = 680;
  private static final int SMALL_GUTTER = 52;
  private static final int CELL = 30;

  /**
   * A period in which a server has one role and one term.
   *
   * @param from the number of the event that begins the period
   * @param role the role, or "" while the server is down
   */
  private record Stretch(int from, String role, long term) {}

  private final Recording run;
  private final FigureSpec spec;
  private final List<String> lanes;

  /** The number of the first event of each move of a story; empty if the rows count steps. */
  private final List<Integer> moves;

  /** The vertical position of each event that is drawn, by the event's number. */
  private final Map<Integer, Integer> rows = new TreeMap<>();

  private final StringBuilder out = new StringBuilder();
  private final int laneWidth;

  /** The left edge of the texts. All arrows are left of this edge, so no arrow crosses a text. */
  private final int namesX;

  /** The left edge of the label that follows the names of a server and of a sender. */
  private final int labelsX;

  private int height = HEAD;

  private Figure(Recording run, FigureSpec spec, List<Integer> moves) {
    this.moves = moves;
    this.run = run;
    this.spec = spec;
    lanes = spec.lanes().isEmpty() ? run.nodes : spec.lanes();
    int gaps = lanes.size() - 1;
    laneWidth = Math.min(MAX_LANE_WIDTH, LANES_WIDTH / Math.max(1, gaps));
    namesX = SMALL_GUTTER + 2 * Geometry.PAD + gaps * laneWidth;
    int longestName = lanes.stream().mapToInt(String::length).max().orElse(0);
    labelsX = namesX + (int) ((2 * longestName + 5) * Geometry.CHAR);
    for (Event event : run.events.subList(spec.from(), spec.to() + 1)) {
      if (isDrawn(event)) {
        rows.put(event.number, height);
        height += Geometry.ROW + (label(event).size() - 1) * Geometry.LINE;
      }
    }
  }

  /**
   * Returns the figure of a story, whose rows show the numbers of their moves.
   *
   * @param moves the number of the first event of each move
   * @param alt describes what happens, for readers who cannot see the figure
   */
  public static String ofMoves(Recording run, List<Integer> moves, String title, String alt) {
    FigureSpec spec =
        new FigureSpec(
            title, null, null, moves.get(0), run.size() - 1, List.of(), false, title, alt);
    return new Figure(run, spec, moves).draw();
  }

  /** Returns the figure as SVG text. */
  static String svg(Recording run, FigureSpec spec) {
    if (spec.from() < 0 || spec.from() > spec.to() || spec.to() >= run.size()) {
      throw new IllegalArgumentException(
          spec.name()
              + ": there are no events "
              + spec.from()
              + "-"
              + spec.to()
              + "; the last event is "
              + (run.size() - 1));
    }
    return new Figure(run, spec, List.of()).draw();
  }

  private boolean isDrawn(Event event) {
    if (event.kind == Kind.SAY || event.quiet) {
      return false;
    }
    return event.node.isEmpty() || lanes.contains(event.node);
  }

  private String draw() {
    int diagram = height;
    List<String> logs = spec.logs() ? logs() : List.of();
    int whole = diagram + 10 + logs.size() * (CELL - 4) + (logs.isEmpty() ? 0 : 34);
    line(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" class=\"diagram\" role=\"img\""
            + " aria-labelledby=\"title alt\" width=\"%d\" height=\"%d\" viewBox=\"0 0 %d %d\">",
        WIDTH, whole, WIDTH, whole);
    line("<title id=\"title\">%s</title>", TracePage.escape(spec.title()));
    line("<desc id=\"alt\">%s</desc>", TracePage.escape(spec.alt()));
    line("<style>%n%s</style>", Resources.styleOfFigure());
    line(
        "<defs><pattern id=\"hatch\" width=\"7\" height=\"7\" patternUnits=\"userSpaceOnUse\""
            + " patternTransform=\"rotate(45)\"><line class=\"hatchline\" x1=\"0\" y1=\"0\""
            + " x2=\"0\" y2=\"7\"/></pattern></defs>");
    line("<rect class=\"paper\" width=\"%d\" height=\"%d\" rx=\"6\"/>", WIDTH, whole);
    text("dim", 6, 20, moves.isEmpty() ? "event" : "move");
    for (String lane : lanes) {
      text("head", x(lane) - 4 * lane.length(), 20, lane);
    }
    run.faults.forEach(this::fault);
    lanes.forEach(this::lane);
    run.messages.forEach(this::message);
    rows.forEach((number, y) -> event(run.events.get(number), y));
    if (!logs.isEmpty()) {
      int y = diagram + 24;
      text("dim", 6, y - 4, "logs after event " + spec.to() + "; solid: committed");
      for (String log : logs) {
        line("<g transform=\"translate(0 %d)\">%s</g>", y, log);
        y += CELL - 4;
      }
    }
    return out.append("</svg>\n").toString();
  }

  private int x(String lane) {
    return SMALL_GUTTER + Geometry.PAD + lanes.indexOf(lane) * laneWidth;
  }

  /**
   * Returns the vertical position of an event, or the position that it would have if it were drawn.
   */
  private int y(int number) {
    int y = HEAD;
    for (Map.Entry<Integer, Integer> row : rows.entrySet()) {
      if (row.getKey() > number) {
        return row.getKey() == number ? row.getValue() + Geometry.ROW / 2 : y;
      }
      y = row.getValue() + Geometry.ROW / 2;
    }
    return number > spec.to() ? height : y;
  }

  private void lane(String lane) {
    List<Stretch> stretches = stretches(lane);
    for (int i = 0; i < stretches.size(); i++) {
      Stretch stretch = stretches.get(i);
      int from = Math.max(HEAD, stretch.from() <= spec.from() ? HEAD : y(stretch.from()));
      int to = i + 1 < stretches.size() ? y(stretches.get(i + 1).from()) : height;
      if (stretch.from() > spec.to() || to <= from) {
        continue;
      }
      String style = stretch.role().isEmpty() ? "down" : stretch.role() + " s" + stretch.term() % 8;
      line(
          "<line class=\"%s lane\" x1=\"%d\" y1=\"%d\" x2=\"%d\" y2=\"%d\"/>",
          style, x(lane), from, x(lane), to);
    }
  }

  private List<Stretch> stretches(String lane) {
    List<Stretch> stretches = new ArrayList<>(List.of(new Stretch(-1, "", 0)));
    Map<String, Map<String, String>> state = run.stateBefore(0);
    for (Event event : run.events.subList(0, spec.to() + 1)) {
      Recording.apply(event, state);
      Map<String, String> now = state.getOrDefault(lane, Map.of());
      String role = now.getOrDefault("role", "");
      long term = Long.parseLong(now.getOrDefault("currentTerm", "0"));
      Stretch last = stretches.get(stretches.size() - 1);
      if (!last.role().equals(role) || last.term() != term) {
        stretches.add(new Stretch(event.number, role, term));
      }
    }
    return stretches;
  }

  private void fault(Fault fault) {
    int to = fault.to() < 0 ? Integer.MAX_VALUE : fault.to();
    if (fault.from() > spec.to() || to < spec.from()) {
      return;
    }
    int y0 = fault.from() < spec.from() ? HEAD : y(fault.from());
    int y1 = y(to);
    for (String lane : lanes) {
      if (fault.nodes().isEmpty() || fault.nodes().contains(lane)) {
        line(
            "<rect class=\"band\" x=\"%d\" y=\"%d\" width=\"28\" height=\"%d\"/>",
            x(lane) - 14, y0, Math.max(2, y1 - y0));
      }
    }
  }

  private void message(Message message) {
    if (!lanes.contains(message.from) || !lanes.contains(message.to)) {
      return;
    }
    Integer from = rows.get(message.sentBy);
    for (int receiver : message.receivedBy) {
      Integer to = rows.get(receiver);
      if (from != null && to != null) {
        arrow(message, from + Geometry.ROW / 2, to + Geometry.ROW / 2);
      } else if (to != null) {
        arrow(message, y(message.sentBy), to + Geometry.ROW / 2);
      } else if (from != null && receiver > spec.to()) {
        arrow(message, from + Geometry.ROW / 2, height);
      }
    }
    if (from != null && message.receivedBy.isEmpty()) {
      stub(message, from + Geometry.ROW / 2);
    }
  }

  /** Draws a message that does not arrive. */
  private void stub(Message message, int y) {
    int from = x(message.from);
    int sign = x(message.to) > from ? 1 : -1;
    boolean far = Math.abs(x(message.to) - from) > laneWidth;
    double atX = from + sign * laneWidth / 2.0;
    double atY = y + Geometry.ROW * (far ? .25 : .55);
    line(
        "<path class=\"%s lost msg\" d=\"M%d %dL%s %s\"/>",
        message.style, from + sign * 8, y, number(atX), number(atY));
    if (message.lost.isEmpty()) {
      line("<circle class=\"dot\" cx=\"%s\" cy=\"%s\" r=\"3\"/>", number(atX), number(atY));
    } else {
      line(
          "<path class=\"cross\" d=\"M%s %sl10 10m0 -10l-10 10\"/>",
          number(atX - 5), number(atY - 5));
    }
  }

  private void arrow(Message message, int fromY, int toY) {
    int sign = x(message.to) > x(message.from) ? 1 : -1;
    double fromX = x(message.from) + sign * 8;
    double toX = x(message.to) - sign * 7;
    double length = Math.max(1, Math.hypot(toX - fromX, toY - fromY));
    double ux = (toX - fromX) / length;
    double uy = (toY - fromY) / length;
    double neckX = toX - ux * 9;
    double neckY = toY - uy * 9;
    line(
        "<path class=\"%s msg\" data-m=\"%d\" d=\"M%s %sL%s %s\"/>",
        message.style, message.number, number(fromX), number(fromY), number(neckX), number(neckY));
    line(
        "<path class=\"head-m f-%s\" d=\"M%s %sL%s %sL%s %sZ\"/>",
        message.style,
        number(toX),
        number(toY),
        number(neckX - uy * 4),
        number(neckY + ux * 4),
        number(neckX + uy * 4),
        number(neckY - ux * 4));
  }

  private void event(Event event, int top) {
    int y = top + Geometry.ROW / 2;
    long move = moves.stream().filter(first -> first <= event.number).count();
    text("dim", 6, y + 4, Long.toString(moves.isEmpty() ? event.number : move));
    if (event.node.isEmpty()) {
      int lineY = y + 4;
      for (String text : label(event)) {
        text("fault", namesX, lineY, text);
        lineY += Geometry.LINE;
      }
      return;
    }
    int x = x(event.node);
    if (event.kind == Kind.CRASH || event.kind == Kind.STOP) {
      line("<circle class=\"dot\" cx=\"%d\" cy=\"%d\" r=\"7\"/>", x, y);
      line("<path class=\"cross\" d=\"M%d %dl8 8m0 -8l-8 8\"/>", x - 4, y - 4);
    } else {
      String kind = event.kind.name().toLowerCase(Locale.ROOT);
      line("<circle class=\"%s dot\" cx=\"%d\" cy=\"%d\" r=\"4\"/>", kind, x, y);
    }
    if (!event.disk.isEmpty()) {
      line("<path class=\"msg oth\" d=\"M%d %dv8m-3 -3l3 3l3 -3\"/>", x - 13, y - 4);
    }
    String sender = event.message < 0 ? "" : " ← " + run.messages.get(event.message).from;
    line(
        "<text x=\"%d\" y=\"%d\"><tspan font-weight=\"700\">%s</tspan><tspan class=\"dim\">%s</tspan></text>",
        namesX, y + 4, TracePage.escape(event.node), TracePage.escape(sender));
    label(event, labelsX, y + 4);
  }

  /** Returns the label of the message that an event processes, or "" if there is none. */
  private String messageOf(Event event) {
    return event.message < 0 ? "" : run.messages.get(event.message).label;
  }

  /** Returns the lines of text beside an event. */
  private List<String> label(Event event) {
    if (event.node.isEmpty()) {
      return Lines.of("! " + event.label, WIDTH - namesX - 8);
    }
    String message = messageOf(event);
    String colon = message.isEmpty() || event.label.isEmpty() ? "" : ": ";
    String text = message + colon + event.label;
    if (text.isEmpty() && !event.sent.isEmpty()) {
      text = "sends " + run.messages.get(event.sent.get(0)).label;
    }
    return Lines.of(text, WIDTH - labelsX - 8);
  }

  /** Draws the label of an event, and its message in the colour of the message. */
  private void label(Event event, int x, int y) {
    String style = event.message < 0 ? "" : "f-" + run.messages.get(event.message).style;
    int styled = messageOf(event).length();
    int lineY = y;
    for (String text : label(event)) {
      int end = Math.max(0, Math.min(styled, text.length()));
      line(
          "<text x=\"%d\" y=\"%d\"><tspan class=\"%s\">%s</tspan>%s</text>",
          x,
          lineY,
          style,
          TracePage.escape(text.substring(0, end)),
          TracePage.escape(text.substring(end)));
      styled -= text.length() + 1;
      lineY += Geometry.LINE;
    }
  }

  /** Returns the servers' logs after the last step, each as a row of cells. */
  private List<String> logs() {
    Map<String, Map<String, String>> state = run.stateBefore(spec.to() + 1);
    List<String> logs = new ArrayList<>();
    for (String lane : lanes) {
      Map<String, String> fields = state.getOrDefault(lane, Map.of());
      if (!fields.containsKey("log")) {
        logs.add("<text class=\"dim\" x=\"6\" y=\"16\">" + lane + " is down</text>");
        continue;
      }
      // Only the chain of segments has no commit index (lesson 5). Raft has committed all of it.
      String committed = fields.getOrDefault("commitIndex", Long.toString(Long.MAX_VALUE));
      long commit = Long.parseLong(committed);
      StringBuilder log = new StringBuilder("<text x=\"6\" y=\"16\">" + lane + "</text>");
      for (String entry : Labels.entries(fields.get("log"))) {
        long index = Long.parseLong(entry.substring(0, entry.indexOf(':')));
        long term = Long.parseLong(entry.substring(entry.indexOf(':') + 1));
        long x = SMALL_GUTTER + (index - 1) * CELL;
        log.append(
            String.format(
                Locale.ROOT,
                "<rect class=\"s%d%s cell\" x=\"%d\" y=\"0\" width=\"%d\" height=\"%d\"/>"
                    + "<text x=\"%d\" y=\"16\" text-anchor=\"middle\">%d</text>",
                term % 8,
                index <= commit ? "" : " open",
                x,
                CELL - 3,
                CELL - 8,
                x + CELL / 2 - 1,
                term));
      }
      log.append(sealed(fields, SMALL_GUTTER + Labels.entries(fields.get("log")).size() * CELL));
      logs.add(log.toString());
    }
    return logs;
  }

  /** Returns a text that names the sealed segments of a server (lesson 5), or "" if it has none. */
  private static String sealed(Map<String, String> fields, int x) {
    String names =
        fields.entrySet().stream()
            .filter(field -> field.getValue().endsWith(",sealed"))
            .map(Map.Entry::getKey)
            .collect(Collectors.joining(", "));
    return names.isEmpty()
        ? ""
        : "<text class=\"dim\" x=\"" + (x + 8) + "\" y=\"16\">" + names + " sealed</text>";
  }

  /** Formats a number with one decimal, which is omitted if it is zero. */
  private static String number(double value) {
    long tenths = Math.round(value * 10);
    return tenths % 10 == 0 ? Long.toString(tenths / 10) : Double.toString(tenths / 10.0);
  }

  private void text(String style, int x, int y, String text) {
    line("<text class=\"%s\" x=\"%d\" y=\"%d\">%s</text>", style, x, y, TracePage.escape(text));
  }

  private void line(String format, Object... values) {
    out.append(String.format(Locale.ROOT, format, values)).append('\n');
  }
}
