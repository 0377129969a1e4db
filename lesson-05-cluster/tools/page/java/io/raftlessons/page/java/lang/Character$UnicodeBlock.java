package io.raftlessons.page.java.lang;

/** Contains what the code refers to that parses default values in protobuf files. */
public final class Character$UnicodeBlock {
  public static final Character$UnicodeBlock HIGH_PRIVATE_USE_SURROGATES = null;
  public static final Character$UnicodeBlock HIGH_SURROGATES = null;
  public static final Character$UnicodeBlock LOW_SURROGATES = null;

  private Character$UnicodeBlock() {}

  public static Character$UnicodeBlock of(int codePoint) {
    return null;
  }
}
