package io.raftlessons.substitutes.java.util;

/** Writes and reads the hexadecimal numbers in the description of a snapshot. */
public final class HexFormat {
  private HexFormat() {}

  public static HexFormat of() {
    return new HexFormat();
  }

  public String toHexDigits(char value) {
    return String.format("%04x", (int) value);
  }

  public String toHexDigits(int value) {
    return String.format("%08x", value);
  }

  public String toHexDigits(long value) {
    return toHexDigits((int) (value >>> Integer.SIZE)) + toHexDigits((int) value);
  }

  public static int fromHexDigits(CharSequence digits) {
    return (int) parse(digits, 8);
  }

  public static long fromHexDigitsToLong(CharSequence digits) {
    return parse(digits, 16);
  }

  private static long parse(CharSequence digits, int most) {
    if (!digits.toString().matches("[0-9a-fA-F]{0," + most + "}")) {
      throw new NumberFormatException("not a hexadecimal number: " + digits);
    }
    long value = 0;
    for (int i = 0; i < digits.length(); i++) {
      value = (value << 4) | Character.digit(digits.charAt(i), 16);
    }
    return value;
  }
}
