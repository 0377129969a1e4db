package io.raftlessons.emptypage.why;

import com.sun.source.tree.ArrayAccessTree;
import com.sun.source.tree.AssignmentTree;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.CompoundAssignmentTree;
import com.sun.source.tree.ConditionalExpressionTree;
import com.sun.source.tree.DoWhileLoopTree;
import com.sun.source.tree.ForLoopTree;
import com.sun.source.tree.IfTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.SwitchExpressionTree;
import com.sun.source.tree.SwitchTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.UnaryTree;
import com.sun.source.tree.VariableTree;
import com.sun.source.tree.WhileLoopTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import io.raftlessons.course.compiler.MutantCompiler;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Finds the code of a solution that needs a mark: conditions, changes of state, and saves. */
final class DecisiveCode extends TreeScanner<Void, Void> {
  /** The first and the last line of a piece of code. A mark on any of its lines explains it. */
  record Span(int first, int last) {}

  /** The fields that the constructor only copies from its arguments. They are not state. */
  private static final Set<String> SETTINGS = Set.of("me", "servers", "outside", "bucket");

  /**
   * The names of the methods that save, that change a bucket, or that change a collection or an
   * array.
   */
  private static final String CHANGES =
      "save|putIfAbsent|replace|delete|fill|clear|set|merge|poll|push|pop|(add|put|remove|retain)(All)?";

  private final CompilationUnitTree unit;
  private final SourcePositions positions;
  private final Set<String> state = new HashSet<>();
  private final List<Span> spans = new ArrayList<>();

  private DecisiveCode(CompilationUnitTree unit, SourcePositions positions) {
    this.unit = unit;
    this.positions = positions;
  }

  static List<Span> in(SolutionFile file) throws IOException {
    JavacTask task = MutantCompiler.parser(file.name(), String.join("\n", file.lines()));
    CompilationUnitTree unit = task.parse().iterator().next();
    DecisiveCode finder = new DecisiveCode(unit, Trees.instance(task).getSourcePositions());
    finder.scan(unit, null);
    return finder.spans;
  }

  @Override
  public Void scan(Tree tree, Void unused) {
    if (tree instanceof ClassTree type) {
      for (Tree member : type.getMembers()) {
        if (member instanceof VariableTree field) {
          state.add(field.getName().toString());
        }
      }
      state.removeAll(SETTINGS);
    }
    Tree decisive = changesState(tree) ? tree : condition(tree);
    if (decisive != null) {
      spans.add(
          new Span(
              line(positions.getStartPosition(unit, decisive)),
              line(positions.getEndPosition(unit, decisive) - 1)));
    }
    return super.scan(tree, unused);
  }

  /** Returns the condition on which a tree branches, or null if the tree does not branch. */
  private static Tree condition(Tree tree) {
    if (tree == null) {
      return null;
    }
    return switch (tree.getKind()) {
      case IF -> ((IfTree) tree).getCondition();
      case WHILE_LOOP -> ((WhileLoopTree) tree).getCondition();
      case DO_WHILE_LOOP -> ((DoWhileLoopTree) tree).getCondition();
      case FOR_LOOP -> ((ForLoopTree) tree).getCondition();
      case CONDITIONAL_EXPRESSION -> ((ConditionalExpressionTree) tree).getCondition();
      case SWITCH -> ((SwitchTree) tree).getExpression();
      case SWITCH_EXPRESSION -> ((SwitchExpressionTree) tree).getExpression();
      case CONDITIONAL_AND,
          CONDITIONAL_OR,
          EQUAL_TO,
          NOT_EQUAL_TO,
          LESS_THAN,
          LESS_THAN_EQUAL,
          GREATER_THAN,
          GREATER_THAN_EQUAL ->
          tree;
      default -> null;
    };
  }

  private boolean changesState(Tree tree) {
    if (tree instanceof AssignmentTree assignment) {
      return isState(assignment.getVariable());
    } else if (tree instanceof CompoundAssignmentTree assignment) {
      return isState(assignment.getVariable());
    } else if (tree instanceof UnaryTree unary) {
      return unary.getKind().name().endsWith("CREMENT") && isState(unary.getExpression());
    }
    return tree instanceof MethodInvocationTree call
        && lastName(call.getMethodSelect()).matches(CHANGES);
  }

  private boolean isState(Tree target) {
    return target instanceof ArrayAccessTree element
        ? isState(element.getExpression())
        : state.contains(lastName(target));
  }

  private static String lastName(Tree name) {
    return name instanceof MemberSelectTree member
        ? member.getIdentifier().toString()
        : name.toString();
  }

  private int line(long position) {
    return (int) unit.getLineMap().getLineNumber(position);
  }
}
