package io.raftlessons.site.interpreter;

import static org.objectweb.asm.Opcodes.*;

import org.objectweb.asm.Type;

/**
 * Runs the JVM's instructions from IADD to DCMPG. TeaVM's own arithmetic differs from the JVM's: it
 * does not throw on a division by zero, calculates a {@code float} as a {@code double}, and does
 * not saturate casts.
 */
public final class Arithmetic {
  /** The descriptor of the result type of each conversion instruction, from I2L to I2S. */
  private static final String CONVERTED = "JFDIFDIJDIJFIII";

  private static final double TWO_TO_THE_63 = 0x1p63;

  private Arithmetic() {}

  static int operandCount(int opcode) {
    return (opcode >= INEG && opcode <= DNEG) || (opcode >= I2L && opcode <= I2S) ? 1 : 2;
  }

  static Type resultType(int opcode) {
    char descriptor = 'I';
    if (opcode <= DNEG) {
      descriptor = "IJFD".charAt((opcode - IADD) % 4);
    } else if (opcode <= LXOR) {
      descriptor = "IJ".charAt((opcode - ISHL) % 2);
    } else if (opcode <= I2S) {
      descriptor = CONVERTED.charAt(opcode - I2L);
    }
    return Type.getType(String.valueOf(descriptor));
  }

  /** Applies an opcode to the slots {@code a} and {@code b}, and writes the slot {@code to}. */
  static void run(int opcode, int[] ints, Object[] refs, int to, int a, int b) {
    switch (opcode) {
      case LCMP -> ints[to] = Long.compare((Long) refs[a], (Long) refs[b]);
      case IMUL, IDIV, IREM, INEG, ISHL, ISHR, IUSHR, IAND, IOR, IXOR, I2B, I2C, I2S ->
          ints[to] = ofInts(opcode, ints[a], ints[b]);
      case LADD, LSUB, LMUL, LDIV, LREM, LAND, LOR, LXOR ->
          refs[to] = ofLongs(opcode, (Long) refs[a], (Long) refs[b]);
      case LNEG -> refs[to] = -(Long) refs[a];
      case LSHL -> refs[to] = (Long) refs[a] << ints[b];
      case LSHR -> refs[to] = (Long) refs[a] >> ints[b];
      case LUSHR -> refs[to] = (Long) refs[a] >>> ints[b];
      case I2L -> refs[to] = (long) ints[a];
      case L2I -> ints[to] = ((Long) refs[a]).intValue();
      default -> floatingPoint(opcode, ints, refs, to, a, b);
    }
  }

  private static int ofInts(int opcode, int x, int y) {
    if (y == 0 && (opcode == IDIV || opcode == IREM)) {
      throw new ArithmeticException("/ by zero");
    }
    return switch (opcode) {
      case IMUL -> x * y;
      case IDIV -> x / y;
      case IREM -> x % y;
      case INEG -> -x;
      case ISHL -> x << y;
      case ISHR -> x >> y;
      case IUSHR -> x >>> y;
      case IAND -> x & y;
      case IOR -> x | y;
      case IXOR -> x ^ y;
      case I2B -> (byte) x;
      case I2C -> (char) x;
      default -> (short) x;
    };
  }

  private static long ofLongs(int opcode, long x, long y) {
    if ((opcode == LDIV || opcode == LREM) && y == 0) {
      throw new ArithmeticException("/ by zero");
    }
    return switch (opcode) {
      case LADD -> x + y;
      case LSUB -> x - y;
      case LMUL -> x * y;
      case LDIV -> x / y;
      case LREM -> x % y;
      case LAND -> x & y;
      case LOR -> x | y;
      default -> x ^ y;
    };
  }

  private static void floatingPoint(int opcode, int[] ints, Object[] refs, int to, int a, int b) {
    double x = opcode == I2F || opcode == I2D ? ints[a] : number(refs[a]);
    switch (opcode) {
      case FADD, FSUB, FMUL, FDIV, FREM ->
          refs[to] = toFloat(ofDoubles(opcode - FADD + DADD, x, number(refs[b])));
      case DADD, DSUB, DMUL, DDIV, DREM -> refs[to] = ofDoubles(opcode, x, number(refs[b]));
      case FNEG -> refs[to] = toFloat(-x);
      case DNEG -> refs[to] = -x;
      case I2F, D2F -> refs[to] = toFloat(x);
      case L2F -> refs[to] = toFloat(withoutDoubleRounding((Long) refs[a]));
      case I2D, L2D, F2D -> refs[to] = x;
      case F2I, D2I -> ints[to] = toInt(x);
      case F2L, D2L -> refs[to] = toLong(x);
      case FCMPL, DCMPL -> ints[to] = compare(x, number(refs[b]), -1);
      default -> ints[to] = compare(x, number(refs[b]), 1);
    }
  }

  private static double number(Object boxed) {
    // Compiled code may return a float with the precision of a double, so it is rounded here.
    return boxed instanceof Float single ? toFloat(single) : ((Number) boxed).doubleValue();
  }

  private static double ofDoubles(int opcode, double x, double y) {
    return switch (opcode) {
      case DADD -> x + y;
      case DSUB -> x - y;
      case DMUL -> x * y;
      case DDIV -> x / y;
      default -> x % y;
    };
  }

  /**
   * Rounds a number to a {@code float} by converting it to its 32 bits and back. A cast to {@code
   * float} does nothing in JavaScript.
   */
  private static float toFloat(double x) {
    return Float.intBitsToFloat(Float.floatToRawIntBits((float) x));
  }

  /** Returns a {@code double} that rounds to the same {@code float} as a {@code long} does. */
  private static double withoutDoubleRounding(long x) {
    long lowBits = 0x7ff;
    boolean exact = (x & lowBits) == 0 || (x > -(1L << 53) && x < 1L << 53);
    return (double) (exact ? x : (x & ~lowBits) | (lowBits + 1));
  }

  /** Casts as the JVM does: the result for a value out of range is the nearest limit. */
  public static int toInt(double x) {
    if (Double.isNaN(x)) {
      return 0;
    }
    return (int) Math.max(Integer.MIN_VALUE, Math.min(Integer.MAX_VALUE, x));
  }

  /** Casts as the JVM does: the result for a value out of range is the nearest limit. */
  public static long toLong(double x) {
    if (Double.isNaN(x)) {
      return 0;
    }
    if (Math.abs(x) >= TWO_TO_THE_63) {
      return x > 0 ? Long.MAX_VALUE : Long.MIN_VALUE;
    }
    return (long) x;
  }

  private static int compare(double x, double y, int ifUnordered) {
    if (Double.isNaN(x) || Double.isNaN(y)) {
      return ifUnordered;
    }
    return x < y ? -1 : x > y ? 1 : 0;
  }
}
