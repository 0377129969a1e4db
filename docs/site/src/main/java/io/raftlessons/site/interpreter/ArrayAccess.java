package io.raftlessons.site.interpreter;

import static org.objectweb.asm.Opcodes.*;

import java.lang.reflect.Array;
import java.util.Objects;

/** Runs the JVM's array instructions, with the checks that compiled JavaScript leaves out. */
final class ArrayAccess {
  /** The pseudo opcode for {@code array.clone()}. */
  static final int CLONE = -1;

  private ArrayAccess() {}

  /** Runs an instruction of the kind {@link Op#ARRAY} in the frame that begins at {@code base}. */
  static void run(Instruction in, Object array, int[] ints, Object[] refs, int base) {
    int to = base + in.to;
    int index = ints[base + in.b];
    int value = base + in.c;
    switch (in.number) {
      case IALOAD -> {
        int[] elements = (int[]) array;
        ints[to] = elements[check(index, elements.length)];
      }
      case IASTORE -> {
        int[] elements = (int[]) array;
        elements[check(index, elements.length)] = ints[value];
      }
      case AALOAD -> {
        Object[] elements = (Object[]) array;
        refs[to] = elements[check(index, elements.length)];
      }
      case ARRAYLENGTH -> ints[to] = length(array);
      case CLONE -> refs[to] = copy(array);
      case LALOAD, FALOAD, DALOAD, BALOAD, CALOAD, SALOAD ->
          load(in.number, array, check(index, length(array)), ints, refs, to);
      default -> store(in.number, array, check(index, length(array)), ints[value], refs[value]);
    }
  }

  private static void load(int opcode, Object array, int index, int[] ints, Object[] refs, int to) {
    switch (opcode) {
      case LALOAD -> refs[to] = ((long[]) array)[index];
      case FALOAD -> refs[to] = ((float[]) array)[index];
      case DALOAD -> refs[to] = ((double[]) array)[index];
      case CALOAD -> ints[to] = ((char[]) array)[index];
      case SALOAD -> ints[to] = ((short[]) array)[index];
      default -> {
        if (array instanceof boolean[] truths) {
          ints[to] = truths[index] ? 1 : 0;
        } else {
          ints[to] = ((byte[]) array)[index];
        }
      }
    }
  }

  private static void store(int opcode, Object array, int index, int number, Object value) {
    switch (opcode) {
      case LASTORE -> ((long[]) array)[index] = (Long) value;
      case FASTORE -> ((float[]) array)[index] = (Float) value;
      case DASTORE -> ((double[]) array)[index] = (Double) value;
      case CASTORE -> ((char[]) array)[index] = (char) number;
      case SASTORE -> ((short[]) array)[index] = (short) number;
      case AASTORE -> {
        if (value != null && !elementType(array.getClass()).isInstance(value)) {
          throw new ArrayStoreException(value.getClass().getName());
        }
        ((Object[]) array)[index] = value;
      }
      default -> {
        if (array instanceof boolean[] truths) {
          truths[index] = number != 0;
        } else {
          ((byte[]) array)[index] = (byte) number;
        }
      }
    }
  }

  /**
   * Returns a new array with {@code count} dimensions. The slots from {@code first} on hold the
   * length of each dimension.
   */
  static Object create(Class<?> type, int[] ints, int first, int count) {
    for (int slot = first; slot < first + count; slot++) {
      if (ints[slot] < 0) {
        throw new NegativeArraySizeException(String.valueOf(ints[slot]));
      }
    }
    Object array = newArray(elementType(type), ints[first]);
    for (int i = 0; count > 1 && i < ints[first]; i++) {
      ((Object[]) array)[i] = create(elementType(type), ints, first + 1, count - 1);
    }
    return array;
  }

  /** Returns a new array. TeaVM's {@link Array#newInstance} fills a primitive array with null. */
  private static Object newArray(Class<?> element, int length) {
    if (!element.isPrimitive()) {
      return Array.newInstance(element, length);
    } else if (element == int.class) {
      return new int[length];
    } else if (element == long.class) {
      return new long[length];
    } else if (element == boolean.class) {
      return new boolean[length];
    } else if (element == byte.class) {
      return new byte[length];
    } else if (element == char.class) {
      return new char[length];
    } else if (element == short.class) {
      return new short[length];
    }
    return element == float.class ? new float[length] : new double[length];
  }

  private static Object copy(Object array) {
    Object copy = newArray(elementType(array.getClass()), length(array));
    System.arraycopy(array, 0, copy, 0, length(array));
    return copy;
  }

  private static Class<?> elementType(Class<?> arrayType) {
    return Objects.requireNonNull(arrayType.getComponentType());
  }

  private static int length(Object array) {
    return Array.getLength(array);
  }

  private static int check(int index, int length) {
    if (index < 0 || index >= length) {
      throw new ArrayIndexOutOfBoundsException(
          "Index " + index + " out of bounds for length " + length);
    }
    return index;
  }
}
