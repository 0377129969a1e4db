package io.raftlessons.site.bridge;

import io.raftlessons.site.bridge.Corrections.Before;
import io.raftlessons.site.bridge.Corrections.Replaces;
import java.lang.reflect.Array;
import java.util.Arrays;
import java.util.Locale;
import java.util.Objects;

/**
 * The {@link Corrections} for arrays. JavaScript silently ignores an index that is out of range.
 */
final class ArrayCorrections {
  private ArrayCorrections() {}

  @Before(of = Arrays.class, methods = "fill|sort|binarySearch|equals|mismatch")
  static void checkRange(Object array, int from, int to) {
    if (from > to) {
      throw new IllegalArgumentException("fromIndex(" + from + ") > toIndex(" + to + ")");
    }
    if (from < 0 || to > Array.getLength(array)) {
      throw new ArrayIndexOutOfBoundsException(
          "Array index out of range: " + (from < 0 ? from : to));
    }
  }

  @Before(of = Arrays.class, methods = "equals|mismatch")
  static void checkSecondRange(Object first, int from, int to, Object second, int start, int end) {
    checkRange(second, start, end);
  }

  @Before(of = Arrays.class, methods = "stream")
  static void checkStreamRange(Object array, int from, int to) {
    if (from > to) {
      throw new ArrayIndexOutOfBoundsException("origin(" + from + ") > fence(" + to + ")");
    }
    checkRange(array, from, to);
  }

  @Before(of = Arrays.class, methods = "copyOf")
  static void checkLength(Object array, int length) {
    if (length < 0) {
      throw new NegativeArraySizeException(Integer.toString(length));
    }
  }

  @Before(of = Arrays.class, methods = "copyOfRange")
  static void checkCopiedRange(Object array, int from, int to) {
    if (from <= to) {
      int length = Math.min(Array.getLength(array), to) - from;
      checkCopy(array, from, array, 0, length);
    }
  }

  /**
   * Copies objects one by one, because TeaVM's {@code arraycopy} refuses a null element if the two
   * arrays have different classes.
   */
  @Replaces(System.class)
  static void arraycopy(Object source, int from, Object target, int to, int length) {
    checkCopy(Objects.requireNonNull(source), from, Objects.requireNonNull(target), to, length);
    if (source.getClass() != target.getClass()
        && source instanceof Object[] elements
        && target instanceof Object[] slots) {
      Class<?> type = Objects.requireNonNull(target.getClass().getComponentType());
      for (int i = 0; i < length; i++) {
        if (elements[from + i] != null && !type.isInstance(elements[from + i])) {
          throw new ArrayStoreException();
        }
        slots[to + i] = elements[from + i];
      }
    } else {
      System.arraycopy(source, from, target, to, length);
    }
  }

  private static void checkCopy(Object source, int from, Object target, int to, int length) {
    if (from < 0) {
      throw outside("source", from, source);
    } else if (to < 0) {
      throw outside("destination", to, target);
    } else if (length < 0) {
      throw new ArrayIndexOutOfBoundsException("arraycopy: length " + length + " is negative");
    } else if (length > Array.getLength(source) - from) {
      throw outside("last source", from + length, source);
    } else if (length > Array.getLength(target) - to) {
      throw outside("last destination", to + length, target);
    }
  }

  private static RuntimeException outside(String kind, int index, Object array) {
    String type =
        array instanceof Object[]
            ? "object array"
            : Objects.requireNonNull(array.getClass().getComponentType()).getName();
    return new ArrayIndexOutOfBoundsException(
        String.format(
            Locale.ROOT,
            "arraycopy: %s index %d out of bounds for %s[%d]",
            kind,
            index,
            type,
            Array.getLength(array)));
  }
}
