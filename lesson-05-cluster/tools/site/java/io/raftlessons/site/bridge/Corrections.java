package io.raftlessons.site.bridge;

import io.raftlessons.site.interpreter.Arithmetic;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.Arrays;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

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

  @Of(Stream.class)
  static Stream<?> skip(Stream<?> stream, long count) {
    return stream.skip(notNegative(count));
  }

  @Of(Stream.class)
  static Stream<?> limit(Stream<?> stream, long count) {
    return stream.limit(notNegative(count));
  }

  @Of(IntStream.class)
  static IntStream skip(IntStream stream, long count) {
    return stream.skip(notNegative(count));
  }

  @Of(IntStream.class)
  static IntStream limit(IntStream stream, long count) {
    return stream.limit(notNegative(count));
  }

  @Of(LongStream.class)
  static LongStream skip(LongStream stream, long count) {
    return stream.skip(notNegative(count));
  }

  @Of(LongStream.class)
  static LongStream limit(LongStream stream, long count) {
    return stream.limit(notNegative(count));
  }

  private static long notNegative(long count) {
    if (count < 0) {
      throw new IllegalArgumentException(Long.toString(count));
    }
    return count;
  }

  @Of(Arrays.class)
  static void fill(int[] array, int from, int to, int value) {
    checkRange(array.length, from, to);
    Arrays.fill(array, from, to, value);
  }

  @Of(Arrays.class)
  static void sort(int[] array, int from, int to) {
    checkRange(array.length, from, to);
    Arrays.sort(array, from, to);
  }

  @Of(Arrays.class)
  static void fill(long[] array, int from, int to, long value) {
    checkRange(array.length, from, to);
    Arrays.fill(array, from, to, value);
  }

  @Of(Arrays.class)
  static void sort(long[] array, int from, int to) {
    checkRange(array.length, from, to);
    Arrays.sort(array, from, to);
  }

  private static void checkRange(int length, int from, int to) {
    if (from <= to && (from < 0 || to > length)) {
      throw new ArrayIndexOutOfBoundsException(
          "Array index out of range: " + (from < 0 ? from : to));
    }
  }
}
