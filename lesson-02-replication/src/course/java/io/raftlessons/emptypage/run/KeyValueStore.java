package io.raftlessons.emptypage.run;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlessons.emptypage.members.Voters;
import java.net.URLDecoder;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The state machine of lessons 2 to 4. A command is the text {@code ID METHOD KEY VALUE}. A command
 * can be in the log twice, because servers retry it after a change of the leader. Only its first
 * copy has an effect.
 */
final class KeyValueStore {
  /** The number of ids that a limited store keeps. It ignores commands with an older id. */
  static final int MAX_IDS = 1_000;

  private final boolean limited;
  private final Map<String, String> values = new TreeMap<>();
  private final TreeSet<String> appliedIds = new TreeSet<>();

  /** The number of characters in all keys and values. */
  private int size;

  /**
   * @param limited whether the state must fit into a snapshot. If so, ids must sort by their age
   */
  KeyValueStore(boolean limited) {
    this.limited = limited;
  }

  /** Returns a command. The id must be unique, and only the value may contain spaces. */
  static String command(String id, String method, String key, String value) {
    return String.join(" ", id, method, key, value);
  }

  static String id(String command) {
    return command.split(" ", 2)[0];
  }

  /** Returns true if the command was applied, or is so old that its id may be forgotten. */
  boolean hasApplied(String command) {
    String id = id(command);
    return appliedIds.contains(id)
        || (limited && appliedIds.size() == MAX_IDS && id.compareTo(appliedIds.first()) < 0);
  }

  /** Applies a command. Returns empty for a no-op, a configuration and a second copy. */
  Optional<Answer> apply(String command) {
    String[] words = command.split(" ", 4);
    if (words.length < 4 || !Voters.in(command).isEmpty() || hasApplied(command)) {
      return Optional.empty();
    }
    appliedIds.add(words[0]);
    if (limited && appliedIds.size() > MAX_IDS) {
      appliedIds.pollFirst();
    }
    String key = words[2];
    String old = values.get(key);
    int sizeOfOthers = size - (old == null ? 0 : key.length() + old.length());
    switch (words[1]) {
      case "PUT" -> {
        int nextSize = sizeOfOthers + key.length() + words[3].length();
        if (limited && nextSize > Service.MAX_STATE_CHARS) {
          return Optional.of(Service.STATE_FULL);
        }
        values.put(key, words[3]);
        size = nextSize;
      }
      case "DELETE" -> {
        values.remove(key);
        size = sizeOfOthers;
      }
      default -> {
        return Optional.of(
            old == null ? Answer.noValue(URLDecoder.decode(key, UTF_8)) : new Answer(200, old));
      }
    }
    return Optional.of(Answer.OK);
  }

  /** Returns a line with the ids, and then {@code KEY LENGTH VALUE} for each key. */
  String snapshot() {
    StringBuilder text = new StringBuilder(String.join(" ", appliedIds)).append('\n');
    values.forEach((key, value) -> text.append(key + " " + value.length() + " " + value));
    return text.toString();
  }

  void restore(String snapshot) {
    appliedIds.clear();
    values.clear();
    size = 0;
    int at = snapshot.indexOf('\n') + 1;
    for (String id : snapshot.substring(0, at).split("\\s", -1)) {
      if (!id.isEmpty()) {
        appliedIds.add(id);
      }
    }
    while (at < snapshot.length()) {
      int keyEnd = snapshot.indexOf(' ', at);
      int start = snapshot.indexOf(' ', keyEnd + 1) + 1;
      int length = Integer.parseInt(snapshot.substring(keyEnd + 1, start - 1));
      values.put(snapshot.substring(at, keyEnd), snapshot.substring(start, start + length));
      size += keyEnd - at + length;
      at = start + length;
    }
  }
}
