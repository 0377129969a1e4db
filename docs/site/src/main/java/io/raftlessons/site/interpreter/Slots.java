package io.raftlessons.site.interpreter;

import org.objectweb.asm.Type;

/**
 * Reads and converts the values in slots. A slot is an index into two arrays. An {@code int} and
 * the smaller types are in the array {@code ints}. All other values are in {@code refs}, where
 * {@code long}, {@code float} and {@code double} are boxed. Boxing costs little, because JavaScript
 * allocates each {@code long} anyway.
 */
public final class Slots {
  private Slots() {}

  public static boolean holdsInt(Type type) {
    return type.getSort() >= Type.BOOLEAN && type.getSort() <= Type.INT;
  }

  /** Returns the value in a slot. A primitive value is boxed in the wrapper class of its type. */
  public static Object read(Type type, int[] ints, Object[] refs, int slot) {
    return switch (type.getSort()) {
      case Type.BOOLEAN -> Boolean.valueOf(ints[slot] != 0);
      case Type.CHAR -> Character.valueOf((char) ints[slot]);
      case Type.BYTE -> Byte.valueOf((byte) ints[slot]);
      case Type.SHORT -> Short.valueOf((short) ints[slot]);
      case Type.INT -> Integer.valueOf(ints[slot]);
      default -> refs[slot];
    };
  }

  /** Returns a boxed {@code int}, or a boxed value of a smaller type, as an {@code int}. */
  public static int toInt(Object boxed) {
    if (boxed instanceof Boolean truth) {
      return truth ? 1 : 0;
    }
    return boxed instanceof Character character ? character : ((Number) boxed).intValue();
  }
}
