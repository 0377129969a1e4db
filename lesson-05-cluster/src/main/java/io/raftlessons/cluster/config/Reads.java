package io.raftlessons.cluster.config;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * Which node answers a client's read, and how recent the answer is. Applies to the services'
 * handlers that only read. {@code docs/reference/configuration.md} describes what each value
 * guarantees.
 */
public enum Reads {
  LEADER,
  LEASE,
  FOLLOWER,
  STALE;

  /** Returns the value that the setting has, for example {@code lease}. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  public static Reads parse(String label) {
    return valueOf(label.toUpperCase(Locale.ROOT));
  }

  public static ValueType<Reads> type() {
    String labels = Arrays.stream(values()).map(Reads::label).collect(Collectors.joining(", "));
    return ValueType.text(labels.replace(", ", "|"), "one of " + labels, Reads::parse);
  }
}
