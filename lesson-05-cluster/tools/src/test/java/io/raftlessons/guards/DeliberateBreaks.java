package io.raftlessons.guards;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** The changes of promised types that the next release makes on purpose, each with its step. */
final class DeliberateBreaks {
  static final Path FILE = ReleasedApi.DIRECTORY.resolve("api-breaks.txt");

  /** For each break, some words of its step in the changelog. They are empty if it has no step. */
  private final Map<String, String> steps = new LinkedHashMap<>();

  /** Parses lines in the format that the head of {@link #FILE} describes. */
  DeliberateBreaks(List<String> lines) {
    String step = "";
    for (String line : lines) {
      if (line.startsWith(">")) {
        step = line.substring(1).strip();
      } else if (!line.isBlank() && !line.startsWith("#")) {
        steps.put(line.strip(), step);
      }
    }
  }

  static DeliberateBreaks read() throws IOException {
    return new DeliberateBreaks(Files.readAllLines(FILE));
  }

  /** Returns the problems of a {@link ReleasedApi} that no break covers. */
  List<String> without(List<String> problems) {
    return problems.stream()
        .filter(problem -> steps.keySet().stream().noneMatch(name -> covers(name, problem)))
        .toList();
  }

  /** Returns the breaks whose step the changelog lacks. */
  List<String> withoutStepIn(String changelog) {
    String text = changelog.replaceAll("\\s+", " ");
    return steps.entrySet().stream()
        .filter(step -> step.getValue().isEmpty() || !text.contains(step.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }

  private static boolean covers(String name, String problem) {
    return problem.matches(Pattern.quote(name) + "([ .#$].*)?");
  }
}
