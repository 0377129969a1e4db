package io.raftlessons.runtime;

import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Chooses the garbage collector of a child JVM. The child also takes options from the user's
 * environment, and refuses to start if its options name two different collectors.
 *
 * @hidden
 */
@Internal
public final class GarbageCollector {
  /** The environment variables with options, in the order in which a JVM reads them. */
  private static final List<String> VARIABLES =
      List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

  private static final Pattern OPTION =
      Pattern.compile("-XX:\\+Use(Serial|Parallel|G1|Z|Shenandoah|Epsilon)GC");

  private GarbageCollector() {}

  /**
   * Returns the option for the collector that the environment names, or else for the serial
   * collector, which suits small heaps and needs no threads of its own.
   */
  public static String option() {
    return option(System.getenv());
  }

  static String option(Map<String, String> environment) {
    String chosen = "-XX:+UseSerialGC";
    for (String variable : VARIABLES) {
      Matcher named = OPTION.matcher(environment.getOrDefault(variable, ""));
      while (named.find()) {
        chosen = named.group();
      }
    }
    return chosen;
  }
}
