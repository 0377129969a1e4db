package io.raftlessons.site.bridge;

import io.raftlessons.site.interpreter.Arithmetic;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.ListIterator;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Methods that the student's code calls in place of those of TeaVM's library, whose results differ
 * from the JDK's. The course's own code does not depend on these differences, and stays fast
 * without the checks. A correction has the name of the method, and takes the receiver as its first
 * argument.
 */
final class Corrections {
  /** Names the topmost class that declares the corrected method. */
  @Retention(RetentionPolicy.RUNTIME)
  @interface Of {
    Class<?> value();
  }

  private Corrections() {}

  @Of(List.class)
  static Object get(List<?> list, int index) {
    return list.get(checked(index, list));
  }

  @Of(List.class)
  static Object set(List<Object> list, int index, Object element) {
    return list.set(list instanceof ArrayList ? checked(index, list) : index, element);
  }

  @Of(List.class)
  static Object remove(List<?> list, int index) {
    return list.remove(list instanceof ArrayList ? checked(index, list) : index);
  }

  private static int checked(int index, List<?> list) {
    if (index < 0 || index >= list.size()) {
      throw new IndexOutOfBoundsException(
          "Index " + index + " out of bounds for length " + list.size());
    }
    return index;
  }

  @Of(List.class)
  static List<?> subList(List<?> list, int from, int to) {
    if (from < 0 || to > list.size()) {
      throw new IndexOutOfBoundsException(from < 0 ? "fromIndex = " + from : "toIndex = " + to);
    }
    if (from > to) {
      throw new IllegalArgumentException("fromIndex(" + from + ") > toIndex(" + to + ")");
    }
    return list.subList(from, to);
  }

  @Of(Iterable.class)
  static Iterator<?> iterator(Iterable<?> elements) {
    return elements instanceof List<?> list ? new Cursor(list) : elements.iterator();
  }

  @Of(Iterable.class)
  static void forEach(Iterable<Object> elements, Consumer<Object> action) {
    if (elements instanceof List<Object> list) {
      new Cursor(list).forEachRemaining(action);
    } else {
      elements.forEach(action);
    }
  }

  /** Ends at the list's current size, so it notices the same changes as the JDK's iterator. */
  private static final class Cursor implements Iterator<Object> {
    private final List<?> list;
    private final ListIterator<?> position;

    Cursor(List<?> list) {
      this.list = list;
      position = list.listIterator();
    }

    @Override
    public boolean hasNext() {
      return position.nextIndex() != list.size();
    }

    @Override
    public Object next() {
      return position.next();
    }

    @Override
    public void remove() {
      position.remove();
    }
  }

  @Of(Enum.class)
  @SuppressWarnings("EnumOrdinal")
  static int compareTo(Enum<?> constant, Enum<?> other) {
    return constant.ordinal() - other.ordinal();
  }

  @Of(Enum.class)
  static Enum<?> valueOf(Class<? extends Enum<?>> type, String name) {
    Objects.requireNonNull(name, "Name is null");
    for (Enum<?> constant : type.getEnumConstants()) {
      if (constant.name().equals(name)) {
        return constant;
      }
    }
    throw new IllegalArgumentException(
        "No enum constant " + type.getName().replace('$', '.') + "." + name);
  }

  @Of(Math.class)
  static int floorDiv(int x, int y) {
    return Math.floorDiv(x, divisor(y));
  }

  @Of(Math.class)
  static int floorMod(int x, int y) {
    return Math.floorMod(x, divisor(y));
  }

  private static int divisor(int y) {
    if (y == 0) {
      throw new ArithmeticException("/ by zero");
    }
    return y;
  }

  @Of(Math.class)
  static long round(double x) {
    return Arithmetic.toLong(roundHalfUp(x));
  }

  @Of(Math.class)
  static int round(float x) {
    return Arithmetic.toInt(roundHalfUp(x));
  }

  private static double roundHalfUp(double x) {
    double floor = Math.floor(x);
    return x - floor >= 0.5 ? floor + 1 : floor;
  }

  @Of(Double.class)
  static int intValue(Double x) {
    return Arithmetic.toInt(x);
  }

  @Of(Double.class)
  static long longValue(Double x) {
    return Arithmetic.toLong(x);
  }
}
