package io.raftlessons.site.pages;

import io.raftlessons.course.trace.Resources;
import io.raftlessons.course.trace.TracePage;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Escapes text, and fills the templates of this package. */
final class Html {
  private static final Pattern PLACEHOLDER = Pattern.compile("@([A-Z_0-9]+)@");

  private Html() {}

  static String escape(String text) {
    return TracePage.escape(text);
  }

  /** Returns the text of a resource below this package. */
  static String resource(String name) {
    return Resources.text(Html.class, name);
  }

  /** Returns a template with HTML in the place of each placeholder, such as {@code @TITLE@}. */
  static String filled(String template, Map<String, String> parts) {
    return PLACEHOLDER
        .matcher(resource("templates/" + template))
        .replaceAll(
            place ->
                Matcher.quoteReplacement(
                    Objects.requireNonNull(parts.get(place.group(1)), place.group())));
  }
}
