package io.raftlessons.course.trace;

import java.util.LinkedHashMap;
import java.util.Map;

/** Sizes in pixels that the page and the figures share. */
final class Geometry {
  /** Height of an event. */
  static final int ROW = 22;

  /** Height of each further line of a label. */
  static final int LINE = 15;

  /** Maximum number of lines of a label. */
  static final int LINES = 6;

  /** Width of the columns for step and time, which are left of the lanes. */
  static final int GUTTER = 104;

  /** Distance between the column for the time and the first lane. */
  static final int PAD = 26;

  /** Height of a line of a comment in the diagram. */
  static final int SAY = 18;

  /** Width of the lane for the calls of clients. */
  static final int CLIENT = 160;

  /** Width of a character in the monospaced font of 12 px. */
  static final double CHAR = 7.25;

  /** Average width of a character in the proportional font of 13 px. */
  static final double SAY_CHAR = 6.9;

  private Geometry() {}

  static Map<String, Object> json() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("row", ROW);
    json.put("line", LINE);
    json.put("lines", LINES);
    json.put("gutter", GUTTER);
    json.put("pad", PAD);
    json.put("say", SAY);
    json.put("client", CLIENT);
    json.put("char", CHAR);
    json.put("sayChar", SAY_CHAR);
    return json;
  }
}
