package io.raftlessons.course.exercise;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The names in a source file, from which {@link HelperSearch} learns which types the file uses.
 *
 * @param tokens all tokens outside of comments
 * @param words the same tokens as a set
 * @param code the same tokens with a blank around each, except around a dot
 */
record TypeNames(String packageName, List<String> tokens, Set<String> words, String code) {
  /** The code between two braces, or the whole file. */
  private static final class Block {
    boolean usesType;
    boolean declaresType;

    boolean needsTypeFromOutside() {
      return usesType && !declaresType;
    }
  }

  static TypeNames in(SourceFile file) {
    List<String> tokens = file.tokens();
    String code = " " + String.join(" ", tokens).replace(" . ", ".") + " ";
    return new TypeNames(file.packageName(), tokens, new TreeSet<>(tokens), code);
  }

  /** Returns whether the code has the name of a type with its package, as an import does. */
  boolean usesFullName(String name) {
    return code.contains(" " + name + " ") || code.contains(" " + name + ".");
  }

  /** Returns whether the code has a type's simple name where no declaration or import hides it. */
  boolean usesSimpleName(String type) {
    return !imports(type) && isUsedOutsideOfItsScope(type);
  }

  /** Returns whether a name occurs outside of all blocks that declare a type with that name. */
  private boolean isUsedOutsideOfItsScope(String type) {
    Deque<Block> outer = new ArrayDeque<>();
    Block block = new Block();
    String previous = "";
    for (String token : tokens) {
      if (token.equals("{")) {
        outer.push(block);
        block = new Block();
      } else if (token.equals("}") && !outer.isEmpty()) {
        Block inner = block;
        block = outer.pop();
        block.usesType |= inner.needsTypeFromOutside();
      } else if (token.equals(type) && !previous.equals(".")) {
        block.usesType = true;
        block.declaresType |= SourceFile.TYPE_KEYWORDS.contains(previous);
      }
      previous = token;
    }
    return block.needsTypeFromOutside();
  }

  /** Returns whether the code is in the package of another file, or imports that whole package. */
  boolean seesPackageOf(SourceFile other) {
    return packageName.equals(other.packageName())
        || code.contains(" " + other.packageName() + ".* ");
  }

  private boolean imports(String type) {
    String before = " import (static )?[\\w.]+\\.";
    return Pattern.compile(before + Pattern.quote(type) + " ").matcher(code).find();
  }
}
