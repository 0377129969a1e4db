package io.raftlessons.emptypage.why;

import io.raftlessons.course.TextFile;
import io.raftlessons.emptypage.lab.Variant;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The file with the moves that lead each marked variant to its harm. Its header has the format. */
final class StoredHarms {
  private static final Path FILE = Variant.DIRECTORY.resolve("why/harms.txt");
  private static final String KEPT = "> ";
  static final String COST = "cost ";

  private final List<String> header = new ArrayList<>();

  /** The recording, cost or reason of each variant, by the key "STEP VARIANT". */
  private final Map<String, String> entries = new TreeMap<>();

  StoredHarms() throws IOException {
    for (String line : TextFile.readLines(FILE)) {
      if (line.startsWith("#") || line.isBlank()) {
        header.add(line);
      } else {
        String[] parts = line.split(": ", 2);
        entries.put(parts[0], parts[1]);
      }
    }
  }

  Optional<String> recording(Mark rule) {
    return Optional.ofNullable(entries.get(key(rule)))
        .filter(text -> Character.isDigit(text.charAt(0)));
  }

  /** Returns why a rule is kept although no harm is known; empty for all other rules. */
  Optional<String> reason(Mark rule) {
    return after(KEPT, rule);
  }

  /** Returns the measured cost of a mistake without a known harm; empty for all other rules. */
  Optional<String> cost(Mark rule) {
    return after(COST, rule);
  }

  private Optional<String> after(String prefix, Mark rule) {
    return Optional.ofNullable(entries.get(key(rule)))
        .filter(text -> text.startsWith(prefix))
        .map(text -> text.substring(prefix.length()));
  }

  /** Replaces the line of a rule in the file. */
  synchronized void store(Mark rule, String entry) throws IOException {
    entries.put(key(rule), entry);
    List<String> lines = new ArrayList<>(header);
    entries.forEach((key, text) -> lines.add(key + ": " + text));
    TextFile.writeString(FILE, String.join("\n", lines) + "\n");
  }

  private static String key(Mark rule) {
    return rule.step() + " " + rule.variant().orElseThrow().name();
  }
}
