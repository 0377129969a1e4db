package io.raftlessons.course;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses lines of the form {@code key: value}. If nothing follows the colon, the value is the block
 * of lines below it. The lines of such a block are indented by four spaces, which are not part of
 * the value. The caller takes each value once, and a value that remains has an unknown key.
 */
public final class Fields {
  private static final Pattern LINE = Pattern.compile("([a-z]+(?:-[a-z]+)?(?:-[0-9]+)?):(.*)");
  private static final String INDENT = "    ";

  private final Function<String, RuntimeException> broken;
  private final Map<String, String> values = new LinkedHashMap<>();

  /**
   * Parses the lines.
   *
   * @param first the number of the first line in its file
   * @param broken creates the exception for a problem
   */
  public Fields(List<String> lines, int first, Function<String, RuntimeException> broken) {
    this.broken = broken;
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i);
      if (line.isBlank()) {
        continue;
      }
      int number = first + i;
      Matcher matcher = LINE.matcher(line);
      if (!matcher.matches()) {
        throw broken("line " + number + " is neither 'key: value' nor part of a block: " + line);
      }
      String value = matcher.group(2).strip();
      if (value.isEmpty()) {
        List<String> block = block(lines.subList(i + 1, lines.size()));
        i += block.size();
        value = String.join("\n", block).stripTrailing();
      }
      if (values.put(matcher.group(1), value) != null) {
        throw broken("line " + number + ": a second '" + matcher.group(1) + "'");
      }
    }
  }

  private static List<String> block(List<String> lines) {
    List<String> block = new ArrayList<>();
    for (String line : lines) {
      if (line.startsWith(INDENT)) {
        block.add(line.substring(INDENT.length()));
      } else if (line.isBlank()) {
        block.add("");
      } else {
        break;
      }
    }
    return block;
  }

  public boolean has(String key) {
    return values.containsKey(key);
  }

  /** Removes and returns a value that must exist and must not be empty. */
  public String take(String key) {
    String value = takeIfThere(key);
    if (value == null || value.isEmpty()) {
      throw broken("'" + key + "' is missing");
    }
    return value;
  }

  public @Nullable String takeIfThere(String key) {
    return values.remove(key);
  }

  /** Checks that the caller has taken all values. */
  public void end() {
    if (!values.isEmpty()) {
      throw broken("unknown keys: " + new TreeSet<>(values.keySet()));
    }
  }

  public RuntimeException broken(String problem) {
    return broken.apply(problem);
  }
}
