package io.raftlessons.substitutes.java.lang;

/** Methods of {@link Character} that TeaVM lacks. */
final class CharacterMethods {
  private CharacterMethods() {}

  public static String toString(int codePoint) {
    return new String(Character.toChars(codePoint));
  }
}
