package io.raftlessons.substitutes.java.util;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Formatter;
import java.util.IllegalFormatConversionException;
import java.util.Locale;
import java.util.MissingFormatArgumentException;
import java.util.UnknownFormatConversionException;

/**
 * Applies a format string. It leaves a specifier to TeaVM's formatter only where that formatter
 * agrees with the JDK's. TeaVM lacks {@code %n} and {@code %e}, uses up an argument for {@code %%},
 * rounds {@code %f} to even, and fails on null and on the lowest integers.
 */
public final class FormatString {
  private static final int USUAL_PRECISION = 6;

  private final String format;
  private final Locale locale;

  /** The index of the next character of the format. */
  private int position;

  /** The flags of the current specifier. */
  private String flags;

  /** The width of the current specifier, or -1 if it has none. */
  private int width;

  /** The precision of the current specifier, or -1 if it has none. */
  private int precision;

  public FormatString(String format, Locale locale) {
    this.format = format;
    this.locale = locale;
  }

  /** Returns the text for some arguments. A null array stands for null in each specifier. */
  public String apply(Object[] values) {
    StringBuilder text = new StringBuilder();
    int ordinary = 0;
    int previous = -1;
    for (int start = format.indexOf('%'); start >= 0; start = format.indexOf('%', position)) {
      text.append(format, position, start);
      position = start + 1;
      int explicit = readArgumentIndex();
      char conversion = readSpecifier(start);
      if (conversion == 'n' || conversion == '%') {
        text.append(conversion == 'n' ? "\n" : pad("%"));
        continue;
      }
      previous = flags.contains("<") ? previous : explicit > 0 ? explicit - 1 : ordinary++;
      if (previous < 0 || (values != null && previous >= values.length)) {
        throw new MissingFormatArgumentException(format.substring(start, position));
      }
      text.append(convert(conversion, values == null ? null : values[previous]));
    }
    return text.append(format, position, format.length()).toString();
  }

  /** Reads an index such as {@code 2$}, and returns it; returns -1 if the specifier has none. */
  private int readArgumentIndex() {
    int start = position;
    int index = readNumber();
    if (index >= 0 && skip("$")) {
      return index;
    }
    position = start;
    return -1;
  }

  /** Reads the flags, the width and the precision, and returns the conversion. */
  private char readSpecifier(int start) {
    int firstFlag = position;
    while (skip("-#+ 0,(<")) {}
    flags = format.substring(firstFlag, position);
    width = readNumber();
    precision = skip(".") ? readNumber() : -1;
    if (skip("bBcCdeEfhHnosSxX%")) {
      return format.charAt(position - 1);
    } else if (skip("aAgGtT")) {
      throw new UnsupportedOperationException(
          "This page cannot run the format "
              + format.substring(start, position)
              + ". Use another one, or download your file and run it with ./lab.");
    }
    boolean hasLetter = position < format.length() && Character.isLetter(format.charAt(position));
    int wrong = hasLetter ? position : Math.min(start + 1, format.length() - 1);
    throw new UnknownFormatConversionException(format.substring(wrong, wrong + 1));
  }

  /** Skips the next character if {@code characters} contains it, and returns whether it did. */
  private boolean skip(String characters) {
    boolean found = position < format.length() && characters.indexOf(format.charAt(position)) >= 0;
    position += found ? 1 : 0;
    return found;
  }

  /** Reads decimal digits, and returns their value; returns -1 if there is no digit. */
  private int readNumber() {
    int start = position;
    while (skip("0123456789")) {}
    return position == start ? -1 : Integer.parseInt(format.substring(start, position));
  }

  private String convert(char conversion, Object value) {
    char kind = Character.toLowerCase(conversion);
    boolean isInteger =
        value instanceof Long
            || value instanceof Integer
            || value instanceof Short
            || value instanceof Byte;
    boolean isFraction = value instanceof Double || value instanceof Float;
    String text;
    if (kind == 's' || (value == null && kind != 'b')) {
      String whole = String.valueOf(value);
      text =
          pad(precision >= 0 && precision < whole.length() ? whole.substring(0, precision) : whole);
    } else if (kind == 'd' && isInteger && precision < 0) {
      String digits = value.toString();
      text = number(digits.startsWith("-"), digits.replace("-", ""));
    } else if ((kind == 'f' || kind == 'e') && isFraction) {
      text = fraction(((Number) value).doubleValue(), kind == 'e');
    } else if (kind == 'b'
        || kind == 'h'
        || (isInteger && kind != 'f' && kind != 'e')
        || (kind == 'c' && value instanceof Character)) {
      String specifier =
          "%"
              + flags.replace("<", "")
              + (width < 0 ? "" : width)
              + (precision < 0 ? "" : "." + precision)
              + kind;
      text = new Formatter().format(locale, specifier, value).toString();
    } else {
      throw new IllegalFormatConversionException(kind, value.getClass());
    }
    return kind == conversion ? text : text.toUpperCase(Locale.ROOT);
  }

  private String fraction(double value, boolean scientific) {
    boolean negative = Double.compare(value, 0.0) < 0;
    if (Double.isNaN(value) || Double.isInfinite(value)) {
      flags = flags.replace("0", "").replace(",", "");
      return Double.isNaN(value) ? pad("NaN") : number(negative, "Infinity");
    }
    int places = precision < 0 ? USUAL_PRECISION : precision;
    // The JDK rounds the digits of toString, not the exact value. So 1.005 becomes 1.01.
    BigDecimal digits = new BigDecimal(Double.toString(Math.abs(value)));
    if (!scientific) {
      return number(negative, digits.setScale(places, RoundingMode.HALF_UP).toPlainString());
    }
    digits = digits.round(new MathContext(places + 1, RoundingMode.HALF_UP));
    int exponent = value == 0 ? 0 : digits.precision() - digits.scale() - 1;
    String mantissa =
        digits.movePointLeft(exponent).setScale(places, RoundingMode.HALF_UP).toPlainString();
    String power = (exponent < 0 ? "e-" : "e+") + (Math.abs(exponent) < 10 ? "0" : "");
    return number(negative, mantissa + power + Math.abs(exponent));
  }

  /** Adds the sign, the separators of thousands and the padding to the digits of a number. */
  private String number(boolean negative, String digits) {
    StringBuilder text = new StringBuilder(digits);
    if (flags.contains(",")) {
      int point = digits.contains(".") ? digits.indexOf('.') : digits.length();
      for (int at = point - 3; at > 0; at -= 3) {
        text.insert(at, ',');
      }
    }
    String sign = flags.contains("+") ? "+" : flags.contains(" ") ? " " : "";
    if (negative) {
      sign = flags.contains("(") ? "(" : "-";
      text.append(flags.contains("(") ? ")" : "");
    }
    int zeros = flags.contains("0") ? Math.max(0, width - sign.length() - text.length()) : 0;
    return pad(sign + "0".repeat(zeros) + text);
  }

  private String pad(String text) {
    String blanks = " ".repeat(Math.max(0, width - text.length()));
    return flags.contains("-") ? text + blanks : blanks + text;
  }
}
