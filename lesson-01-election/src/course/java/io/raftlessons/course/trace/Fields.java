package io.raftlessons.course.trace;

import io.raftlessons.core.RaftCore;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the state of a server as {@link RaftCore#describe} returns it. */
public final class Fields {
  /** Matches the name of a field. Everything up to the next name belongs to the value. */
  private static final Pattern NAME =
      Pattern.compile("(?:^| )((?:sending )?[A-Za-z][A-Za-z0-9-]*)=");

  private Fields() {}

  /** Returns the values by field name, in the order of the text. */
  public static Map<String, String> of(String description) {
    Map<String, String> fields = new LinkedHashMap<>();
    Matcher name = NAME.matcher(description);
    boolean more = name.find();
    while (more) {
      String field = name.group(1);
      int start = name.end();
      more = name.find();
      fields.put(field, description.substring(start, more ? name.start() : description.length()));
    }
    return fields;
  }

  /**
   * Returns the new value of each field that was added or changed, and {@code ""} for each field
   * that was removed.
   */
  static Map<String, String> difference(Map<String, String> before, Map<String, String> after) {
    Map<String, String> changed = new TreeMap<>();
    after.forEach(
        (name, value) -> {
          if (!value.equals(before.get(name))) {
            changed.put(name, value);
          }
        });
    before.keySet().stream()
        .filter(name -> !after.containsKey(name))
        .forEach(name -> changed.put(name, ""));
    return changed;
  }
}
