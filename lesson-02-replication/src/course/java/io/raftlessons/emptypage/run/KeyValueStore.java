package io.raftlessons.emptypage.run;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The state machine. A command is the text {@code ID METHOD KEY VALUE}. A command can be in the log
 * twice, because servers retry it after a change of the leader. Only its first copy has an effect.
 */
final class KeyValueStore {
  private final Map<String, String> values = new HashMap<>();
  private final Set<String> appliedIds = new HashSet<>();

  /** Returns a command. The id must be unique, and only the value may contain spaces. */
  static String command(String id, String method, String key, String value) {
    return String.join(" ", id, method, key, value);
  }

  static String id(String command) {
    return command.split(" ", 2)[0];
  }

  boolean hasApplied(String command) {
    return appliedIds.contains(id(command));
  }

  /** Applies a command. Returns empty for a no-op and for a second copy. */
  Optional<Answer> apply(String command) {
    String[] words = command.split(" ", 4);
    if (words.length < 4 || !appliedIds.add(words[0])) {
      return Optional.empty();
    }
    String key = words[2];
    switch (words[1]) {
      case "PUT" -> values.put(key, words[3]);
      case "DELETE" -> values.remove(key);
      default -> {
        String value = values.get(key);
        return Optional.of(
            value == null ? new Answer(404, key + " has no value") : new Answer(200, value));
      }
    }
    return Optional.of(Answer.OK);
  }
}
