package io.raftlessons.substitutes.java.lang;

import java.util.Map;

/** Methods of {@link System} that TeaVM lacks. */
final class SystemMethods {
  private SystemMethods() {}

  public static Map<String, String> getenv() {
    return Map.of();
  }
}
