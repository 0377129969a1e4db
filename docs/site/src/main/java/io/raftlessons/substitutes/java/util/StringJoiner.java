package io.raftlessons.substitutes.java.util;

import java.util.ArrayList;
import java.util.List;

/** Replaces {@link java.util.StringJoiner}, which TeaVM lacks. */
public final class StringJoiner {
  private final List<String> parts = new ArrayList<>();
  private final String delimiter;
  private final String prefix;
  private final String suffix;

  /** The text of a joiner without parts. */
  private String emptyValue;

  public StringJoiner(CharSequence delimiter) {
    this(delimiter, "", "");
  }

  public StringJoiner(CharSequence delimiter, CharSequence prefix, CharSequence suffix) {
    this.delimiter = delimiter.toString();
    this.prefix = prefix.toString();
    this.suffix = suffix.toString();
    emptyValue = this.prefix + this.suffix;
  }

  public StringJoiner setEmptyValue(CharSequence text) {
    emptyValue = text.toString();
    return this;
  }

  public StringJoiner add(CharSequence part) {
    parts.add(String.valueOf(part));
    return this;
  }

  @Override
  public String toString() {
    return parts.isEmpty() ? emptyValue : prefix + String.join(delimiter, parts) + suffix;
  }
}
