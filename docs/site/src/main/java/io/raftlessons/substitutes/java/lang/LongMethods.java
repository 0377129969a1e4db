package io.raftlessons.substitutes.java.lang;

import org.jspecify.annotations.Nullable;

/** Methods of {@link Long} that TeaVM lacks or implements differently. */
final class LongMethods {
  private LongMethods() {}

  public static Long valueOf(long value) {
    return SmallLongs.box(value);
  }

  public static @Nullable Long getLong(String key) {
    String value = System.getProperty(key);
    return value == null ? null : Long.valueOf(value);
  }

  public static Long getLong(String key, long otherwise) {
    return Long.valueOf(System.getProperty(key, Long.toString(otherwise)));
  }
}
