package io.raftlessons.course.trace;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Rewrites the style sheet of an SVG file for programs that know no CSS variables, such as {@code
 * rsvg-convert} and LibreOffice. They show the light colours, and a browser shows those that the
 * reader's system prefers.
 */
public final class PlainStyle {
  private static final Pattern RULE = Pattern.compile("([^{}\\n]+)\\{([^}]*)}");
  private static final Pattern DEFINITION = Pattern.compile("--([\\w-]+): (#\\w+)");
  private static final Pattern VARIABLE = Pattern.compile("var\\(--([\\w-]+)\\)");
  private static final Pattern PAINT = Pattern.compile("(?<![\\w-])(fill|stroke|color): [^;]+");

  private PlainStyle() {}

  /**
   * Returns a style sheet without variables.
   *
   * @param css rules without nesting, of which the first that defines variables has the light
   *     colours, and the second has the dark ones
   */
  public static String of(String css) {
    Map<String, String> lightColours = new TreeMap<>();
    Map<String, String> darkColours = new TreeMap<>();
    StringBuilder light = new StringBuilder();
    StringBuilder dark = new StringBuilder();
    for (Matcher rule = RULE.matcher(css); rule.find(); ) {
      String selector = rule.group(1).strip();
      String body = rule.group(2).strip();
      for (Matcher definition = DEFINITION.matcher(body); definition.find(); ) {
        lightColours.putIfAbsent(definition.group(1), definition.group(2));
        darkColours.put(definition.group(1), definition.group(2));
      }
      if (body.startsWith("--")) {
        continue;
      }
      // LibreOffice ignores "paint-order", and would paint the outline over the letters.
      String lightSelector = body.contains("paint-order") ? skippedByOffice(selector) : selector;
      light.append(lightSelector).append(" { ").append(body).append(" }\n");
      // A rule without a variable is repeated too, or a more general dark rule would override it.
      List<String> paints = PAINT.matcher(body).results().map(paint -> paint.group()).toList();
      if (!paints.isEmpty()) {
        dark.append("  ").append(skippedByOffice(selector));
        dark.append(" { ").append(String.join("; ", paints)).append("; }\n");
      }
    }
    return resolve(light, lightColours)
        + "@media (prefers-color-scheme: dark) {\n"
        + resolve(dark, darkColours)
        + "}\n";
  }

  /** Returns a selector that LibreOffice does not match. It applies even the rules in "@media". */
  private static String skippedByOffice(String selector) {
    List<String> parts = new ArrayList<>();
    for (String part : selector.split(", ", -1)) {
      parts.add(":root " + part);
    }
    return String.join(", ", parts);
  }

  private static String resolve(CharSequence rules, Map<String, String> colours) {
    return VARIABLE
        .matcher(rules)
        .replaceAll(
            variable -> {
              String colour = colours.get(variable.group(1));
              if (colour == null) {
                throw new IllegalArgumentException("no rule defines " + variable.group());
              }
              return colour;
            });
  }
}
