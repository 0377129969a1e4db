package io.raftlessons.cluster.config;

import java.util.regex.Pattern;

/**
 * A setting of the cluster. Immutable.
 *
 * @param name the key in a configuration file
 * @param variable the environment variable
 * @param defaultValue the default in the form that a user would write; "" means not set
 * @param description one or two sentences, each ending with a full stop
 * @param secret whether the value must stay hidden. Secrets have no flag, because every user of the
 *     machine sees the arguments of a process, and no message contains them
 */
public record Setting<T>(
    String name,
    String variable,
    String defaultValue,
    ValueType<T> type,
    String description,
    boolean secret) {
  /** Matches the value of a JVM option such as -Dhttp.proxyPassword, up to the next option. */
  private static final Pattern PASSWORD = Pattern.compile("(?is)(password=).*?(?= -|$)");

  /** Returns a value for a message. The setting jvm-options is no secret, but can contain some. */
  static String withoutPasswords(String value) {
    return PASSWORD.matcher(value).replaceAll("$1(not shown)");
  }

  public String flag() {
    return "--" + name;
  }
}
