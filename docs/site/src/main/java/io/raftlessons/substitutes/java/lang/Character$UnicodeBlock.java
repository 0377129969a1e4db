package io.raftlessons.substitutes.java.lang;

/** Has the members that protobuf's parser of default values refers to. */
public final class Character$UnicodeBlock {
  public static final Character$UnicodeBlock HIGH_PRIVATE_USE_SURROGATES = null;
  public static final Character$UnicodeBlock HIGH_SURROGATES = null;
  public static final Character$UnicodeBlock LOW_SURROGATES = null;

  private Character$UnicodeBlock() {}

  public static Character$UnicodeBlock of(int codePoint) {
    return null;
  }
}
