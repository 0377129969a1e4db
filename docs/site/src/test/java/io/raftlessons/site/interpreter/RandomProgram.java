package io.raftlessons.site.interpreter;

import java.util.List;
import java.util.Locale;
import java.util.Random;

/**
 * Writes a random program for {@link TestProgram}. The program always ends: its loops are counted,
 * and a method calls only earlier ones. It prints each {@code float} and {@code double} as bits,
 * because the shortest decimal form differs between versions of Java.
 */
final class RandomProgram {
  private static final List<String> INTEGERS = List.of("int", "long", "byte", "short", "char");
  private static final List<String> NUMBERS =
      List.of("int", "long", "byte", "short", "char", "float", "double");
  private static final int METHODS = 4;

  private static final String FRAME =
      """
      import java.util.*;
      import java.util.function.*;

      class Program extends Main {
        record Pair(int left, long right) {}
        enum Colour { RED, GREEN, BLUE }
        static class Odd extends RuntimeException {}
        static class Cell {
          %s
          long mix(int x, double y) { return intField + x + (long) y; }
        }
        static class OtherCell extends Cell {
          @Override long mix(int x, double y) { return super.mix(~x, -y) ^ longField--; }
        }
        static Cell cell = new Cell();
        static StringBuilder text = new StringBuilder();
        static List<Integer> list = new ArrayList<>(List.of(1, 2, 3));
        static Map<Integer, Long> map = new TreeMap<>(Map.of(0, 5L, 1, -9L));
        static long bits(double x) { return Double.doubleToLongBits(x); }
        static long apply(LongBinaryOperator f, long x, long y) { return f.applyAsLong(x, y); }
        %s
        static void run() {
          for (int round = 0; round < 4; round++) {
            int n = round;
            attempt("result", () -> bits(method%d(n, n * 1234567890123L, n / 3.0)));
            print(text, list, map);
            text.setLength(0);
          }
        }
      }
      """;

  private final Random random;

  /** The method that is being written. It may call the methods with smaller numbers. */
  private int method;

  private int names;

  RandomProgram(long seed) {
    random = new Random(seed);
  }

  String source() {
    StringBuilder fields = new StringBuilder();
    StringBuilder members = new StringBuilder();
    for (String type : NUMBERS) {
      fields.append("%s %sField = %s;\n".formatted(type, type, literal(type)));
      members.append("static %s %sStatic;\n".formatted(type, type));
      members.append("static %s[] %sArray = {%s, 1, 2};\n".formatted(type, type, literal(type)));
    }
    for (method = 0; method < METHODS; method++) {
      members.append(method());
    }
    return String.format(Locale.ROOT, FRAME, fields, members, METHODS - 1);
  }

  private String method() {
    StringBuilder code = new StringBuilder();
    code.append(String.format(Locale.ROOT, "static double method%d(", method));
    code.append("int intLocal, long longLocal, double doubleLocal) {\n");
    for (String type : List.of("byte", "short", "char", "float")) {
      code.append("%s %sLocal = %s;\n".formatted(type, type, literal(type)));
    }
    for (int i = 0; i < 6; i++) {
      code.append(guarded(statement(3)));
    }
    for (String type : NUMBERS) {
      String local = type + "Local";
      code.append("text.append(%s).append(' ');\n".formatted(printable(type, local)));
    }
    return code + "return " + number("double", 2) + ";\n}\n";
  }

  private static String printable(String type, String value) {
    return INTEGERS.contains(type) ? "+" + value : "bits(" + value + ")";
  }

  private String guarded(String statement) {
    String name = name();
    return "try { %s } catch (RuntimeException %s) { text.append(%s.getClass().getName()); }\n"
        .formatted(statement, name, name);
  }

  private String statement(int depth) {
    String type = pick(NUMBERS);
    String name = name();
    int inner = depth - 1;
    return switch (random.nextInt(depth == 0 ? 7 : 14)) {
      case 0, 1 -> variable(type, 2) + " = " + number(type, 3) + ";";
      case 2 -> variable(type, 2) + pick(List.of(" += ", " -= ", " *= ", " /= ")) + any(2) + ";";
      case 3 ->
          "text.append(\"<\" + %s + %s);".formatted(printable(type, number(type, 3)), truth(2));
      case 4 -> "list.set(%s & 3, %s);".formatted(number("int", 1), number("int", 2));
      case 5 -> "map.merge(%s & 3, %s, Long::sum);".formatted(number("int", 1), number("long", 2));
      case 6 -> "cell = %s ? new Cell() : new OtherCell();".formatted(truth(2));
      case 7 -> "if (%s) { %s } else { %s }".formatted(truth(3), block(inner), block(inner));
      case 8 ->
          "for (int %s = 0; %1$s < 3; %1$s++) { intLocal += %1$s; if (%s) %s; %s }"
              .formatted(name, truth(1), pick(List.of("break", "continue")), block(inner));
      case 9 ->
          "for (%s %s : %1$sArray) { %1$sLocal += %2$s; %s }".formatted(type, name, block(inner));
      case 10 ->
          String.format(
              Locale.ROOT,
              "switch (%s %% 4) { case 0: %s case 1: %s break; case %d: %s default: %s }",
              number("int", 2),
              statement(inner),
              statement(inner),
              pick(List.of(2, -3, 1000)),
              statement(inner),
              statement(inner));
      case 11 ->
          "try { %s if (%s) throw new Odd(); } catch (Odd | ArithmeticException %s) { %s } finally { %s }"
              .formatted(block(inner), truth(1), name, statement(inner), statement(0));
      case 12 -> "if (%s && %s) return %s;".formatted(truth(1), truth(1), any(2));
      default -> "text.append(new Pair(%s, %s));".formatted(number("int", 2), number("long", 2));
    };
  }

  private String block(int depth) {
    return statement(depth) + "\n" + statement(depth) + "\n";
  }

  private String variable(String type, int depth) {
    return switch (random.nextInt(depth == 0 ? 4 : 5)) {
      case 0, 1 -> type + "Local";
      case 2 -> type + "Static";
      case 3 -> "cell." + type + "Field";
      default ->
          String.format(
              Locale.ROOT,
              "%sArray[%s & %d]",
              type,
              number("int", depth - 1),
              1 + random.nextInt(3));
    };
  }

  private String any(int depth) {
    return number(pick(NUMBERS), depth);
  }

  /** Returns an expression of exactly this type. */
  private String number(String type, int depth) {
    if (depth == 0) {
      return random.nextInt(3) == 0 ? literal(type) : variable(type, 0);
    }
    return "((%s) (%s))".formatted(type, operation(type, depth - 1));
  }

  private String operation(String type, int depth) {
    String integer = pick(INTEGERS);
    return switch (random.nextInt(17)) {
      case 0, 1, 2 ->
          number(type, depth) + pick(List.of(" + ", " - ", " * ", " / ", " % ")) + any(depth);
      case 3, 4 ->
          number(integer, depth)
              + pick(List.of(" & ", " | ", " ^ ", " << ", " >> ", " >>> "))
              + number(pick(INTEGERS), depth);
      case 5 -> random.nextBoolean() ? "-" + any(depth) : "~" + number(integer, depth);
      case 6 -> any(depth);
      case 7 -> truth(depth) + " ? " + any(depth) + " : " + any(depth);
      case 8 -> variable(type, depth) + pick(List.of("++", "--"));
      case 9 -> variable(type, depth) + pick(List.of(" = ", " += ", " *= ")) + number(type, depth);
      case 10 -> "cell.mix(%s, %s)".formatted(number("int", depth), any(depth));
      case 11 ->
          method == 0 || random.nextBoolean()
              ? "Math.max(%s, %s)".formatted(any(depth), any(depth))
              : String.format(
                  Locale.ROOT,
                  "method%d(%s, %s, %s)",
                  random.nextInt(method),
                  number("int", 0),
                  number("long", depth),
                  any(0));
      case 12 ->
          "apply((x, y) -> x %s y + intStatic++, %s, %s)"
              .formatted(pick(List.of("*", "/", "^")), number("long", depth), number("int", depth));
      case 13 ->
          "new Pair(%s, %s).hashCode()".formatted(number("int", depth), number("long", depth));
      case 14 ->
          "switch (Colour.values()[%s & 1]) { case RED -> %s; case GREEN, BLUE -> %s; }"
              .formatted(number("int", depth), number(type, depth), number(type, depth));
      case 15 -> "(long) map.get(%s & 2)".formatted(number("int", depth));
      default -> variable(type, depth);
    };
  }

  private String truth(int depth) {
    return switch (random.nextInt(depth == 0 ? 2 : 5)) {
      case 0, 1 ->
          "(%s %s %s)"
              .formatted(
                  variable(pick(NUMBERS), 0),
                  pick(List.of("<", "<=", ">", ">=", "==", "!=")),
                  random.nextInt(4) == 0 ? "0" : any(depth));
      case 2 -> "!" + truth(depth - 1);
      case 3 -> "(cell instanceof OtherCell)";
      default ->
          "(%s %s %s)"
              .formatted(truth(depth - 1), pick(List.of("&&", "||", "^")), truth(depth - 1));
    };
  }

  private String literal(String type) {
    String value =
        switch (random.nextInt(6)) {
          case 0 -> random.nextLong() + "L";
          case 1 -> String.valueOf(random.nextInt());
          case 2 -> String.valueOf(random.nextInt(2_000) / 7.0);
          case 3 -> pick(List.of("Integer.MIN_VALUE", "Long.MAX_VALUE", "Long.MIN_VALUE", "1e30"));
          default -> String.valueOf(random.nextInt(40) - 5);
        };
    return "((%s) %s)".formatted(type, value);
  }

  private String name() {
    return "name" + names++;
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
