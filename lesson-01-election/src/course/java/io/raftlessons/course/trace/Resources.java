package io.raftlessons.course.trace;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** Reads the templates of pages and figures. */
public final class Resources {
  private static final String LIGHT = "/*light*/ svg.diagram {";
  private static final String DARK = "/*dark*/ svg.diagram {";

  private Resources() {}

  static String text(String name) {
    return text(Resources.class, name);
  }

  /** Returns the text of a resource in the package of a class. */
  public static String text(Class<?> neighbour, String name) {
    try (InputStream in = neighbour.getResourceAsStream(name)) {
      if (in == null) {
        throw new IllegalStateException("no resource " + name);
      }
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns the style of the diagram on a page, which has a button for its light and dark theme.
   */
  static String styleOfPage() {
    return text("diagram.css").replace(LIGHT, ":root {").replace(DARK, ":root[data-theme=dark] {");
  }

  /**
   * Returns the style of a figure, which uses the light or dark theme that the reader's system
   * prefers.
   */
  static String styleOfFigure() {
    // LibreOffice matches neither "svg.diagram .dim" nor ".lane.LEADER".
    return PlainStyle.of(
        text("diagram.css")
            .replace("svg.diagram { font", "text { font")
            .replace("svg.diagram ", "")
            .replaceAll("\\.[a-z]+(\\.[A-Za-z]+)", "$1"));
  }
}
