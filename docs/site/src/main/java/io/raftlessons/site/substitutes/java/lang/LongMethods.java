package io.raftlessons.site.substitutes.java.lang;

/** Methods of {@link Long} that differ in TeaVM. */
final class LongMethods {
  private LongMethods() {}

  public static Long valueOf(long value) {
    return SmallLongs.box(value);
  }
}
