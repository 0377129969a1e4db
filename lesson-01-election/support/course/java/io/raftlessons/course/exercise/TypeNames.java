package io.raftlessons.course.exercise;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The names in a source file, from which {@link HelperSearch} learns which types the file uses.
 *
 * @param words all tokens outside of comments
 * @param code the same tokens with a blank around each, except around a dot
 */
record TypeNames(String packageName, Set<String> words, String code) {
  static TypeNames in(SourceFile file) {
    List<String> tokens = file.tokens();
    String code = " " + String.join(" ", tokens).replace(" . ", ".") + " ";
    return new TypeNames(file.packageName(), new TreeSet<>(tokens), code);
  }

  /** Returns whether the code has the name of a type with its package, as an import does. */
  boolean usesFullName(String name) {
    return startsAName(name);
  }

  /** Returns whether the code has a type's simple name, and neither declares nor imports it. */
  boolean usesSimpleName(String type) {
    return startsAName(type) && !hides(type);
  }

  private boolean startsAName(String start) {
    return code.contains(" " + start + " ") || code.contains(" " + start + ".");
  }

  /** Returns whether the code is in the package of another file, or imports that whole package. */
  boolean seesPackageOf(SourceFile other) {
    return packageName.equals(other.packageName())
        || code.contains(" " + other.packageName() + ".* ");
  }

  private boolean hides(String type) {
    String before = " (class |interface |enum |record |import (static )?[\\w.]+\\.)";
    return Pattern.compile(before + Pattern.quote(type) + " ").matcher(code).find();
  }
}
