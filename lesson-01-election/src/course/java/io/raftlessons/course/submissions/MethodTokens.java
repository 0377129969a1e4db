package io.raftlessons.course.submissions;

import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MemberReferenceTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import io.raftlessons.course.compiler.MutantCompiler;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads the methods of a Java file as sequences of tokens. Two methods have the same sequence if
 * they differ only in comments, formatting, parentheses, and the names of local variables.
 */
final class MethodTokens extends TreeScanner<@Nullable Void, @Nullable Void> {
  /**
   * A method.
   *
   * @param sequence the tokens of the method's parameters and of its body
   * @param size the number of nodes in the method's syntax tree
   */
  record Method(String name, String sequence, int size) {}

  private static final String END = ")";

  private final List<String> tokens = new ArrayList<>();

  /**
   * For each local variable, the number that replaces its name. Numbers are given in the order of
   * declaration.
   */
  private final Map<String, String> locals = new HashMap<>();

  private int declared;

  private MethodTokens() {}

  /**
   * Returns the methods of a file, or an empty list if the file has too many errors for a syntax
   * tree.
   */
  static List<Method> of(String text) throws IOException {
    JavacTask task = MutantCompiler.parser("My.java", text);
    List<Method> methods = new ArrayList<>();
    try {
      new TreeScanner<@Nullable Void, @Nullable Void>() {
        @Override
        public @Nullable Void visitMethod(MethodTree method, @Nullable Void none) {
          methods.add(new MethodTokens().read(method));
          return null;
        }
      }.scan(task.parse(), null);
    } catch (StackOverflowError nestedTooDeep) {
      return List.of();
    }
    return methods;
  }

  private Method read(MethodTree method) {
    scan(method.getParameters(), null);
    scan(method.getBody(), null);
    String sequence = String.join(" ", tokens);
    return new Method(method.getName().toString(), sequence, Collections.frequency(tokens, END));
  }

  @Override
  public @Nullable Void scan(@Nullable Tree tree, @Nullable Void none) {
    if (tree == null || tree.getKind() == Tree.Kind.PARENTHESIZED) {
      return super.scan(tree, none);
    }
    tokens.add(tree.getKind().name());
    super.scan(tree, none);
    tokens.add(END);
    return null;
  }

  @Override
  public @Nullable Void visitVariable(VariableTree variable, @Nullable Void none) {
    locals.put(variable.getName().toString(), "#" + declared++);
    return super.visitVariable(variable, none);
  }

  @Override
  public @Nullable Void visitIdentifier(IdentifierTree identifier, @Nullable Void none) {
    String name = identifier.getName().toString();
    tokens.add(locals.getOrDefault(name, name));
    return null;
  }

  @Override
  public @Nullable Void visitMemberSelect(MemberSelectTree select, @Nullable Void none) {
    super.visitMemberSelect(select, none);
    tokens.add(select.getIdentifier().toString());
    return null;
  }

  @Override
  public @Nullable Void visitMemberReference(MemberReferenceTree reference, @Nullable Void none) {
    super.visitMemberReference(reference, none);
    tokens.add(reference.getName().toString());
    return null;
  }

  @Override
  public @Nullable Void visitLiteral(LiteralTree literal, @Nullable Void none) {
    tokens.add(String.valueOf(literal.getValue()));
    return null;
  }
}
