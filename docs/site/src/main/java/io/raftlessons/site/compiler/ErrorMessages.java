package io.raftlessons.site.compiler;

import io.raftlessons.emptypage.lab.SolutionRules;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.eclipse.jdt.core.compiler.IProblem;
import org.jspecify.annotations.Nullable;

/** Turns the problems that ecj finds in a file into errors for a student. */
final class ErrorMessages {
  static final String USE_LAB = "download your file and run it with ./lab.";
  private static final String EMPTY_PAGE = "io/raftlessons/emptypage/";

  private final KnownClasses known;
  private final String file;
  private final String text;

  ErrorMessages(KnownClasses known, String file, String text) {
    this.known = known;
    this.file = file;
    this.text = text;
  }

  /**
   * Returns at most one error for each line, because further ones mostly follow from the first.
   * Prefers an error about code that the browser cannot run, and then a syntax error.
   */
  List<CompileError> of(IProblem[] problems) {
    Map<Integer, CompileError> byLine = new TreeMap<>();
    for (IProblem problem : problems) {
      String missing = onlyForLab(problem);
      if (missing != null) {
        byLine.putIfAbsent(
            problem.getSourceLineNumber(), error(problem, cannotRun(problem, missing)));
      }
    }
    for (boolean syntax : new boolean[] {true, false}) {
      for (IProblem problem : problems) {
        if (problem.isError() && isSyntax(problem) == syntax) {
          byLine.putIfAbsent(problem.getSourceLineNumber(), error(problem, wording(problem)));
        }
      }
    }
    return List.copyOf(byLine.values());
  }

  private CompileError error(IProblem problem, String message) {
    int line = Math.max(1, problem.getSourceLineNumber());
    int from = problem.getSourceStart();
    int to = Math.min(text.length(), problem.getSourceEnd() + 1);
    return from >= 0 && from < to
        ? new CompileError(file, line, from, to, message)
        : new CompileError(file, line, -1, -1, message);
  }

  private String cannotRun(IProblem problem, String what) {
    String advice = adviceForRaft(fullName(problem));
    return advice.isEmpty()
        ? "This page cannot run " + what + ". Write the code without it, or " + USE_LAB
        : "Your code cannot use " + what + "." + advice;
  }

  /** Returns a blank and what the student's own Raft uses instead of a class or member, or "". */
  private String adviceForRaft(String used) {
    return file.startsWith(EMPTY_PAGE)
        ? SolutionRules.insteadOf(file, used).map(advice -> " " + advice).orElse("")
        : "";
  }

  /** Returns a text that begins with the full name of the class or member of a problem. */
  private String fullName(IProblem problem) {
    if (problem.getID() == IProblem.ImportNotFound || isUnknownName(problem)) {
      return text.substring(problem.getSourceStart());
    }
    String[] arguments = problem.getArguments();
    return switch (problem.getID()) {
      case IProblem.UsingDeprecatedMethod ->
          arguments[0] + "." + arguments[1] + parameters(arguments[2]);
      case IProblem.UsingDeprecatedConstructor ->
          arguments[0] + ".<init>" + parameters(arguments[1]);
      default -> arguments[0];
    };
  }

  /**
   * Returns the name of the package, class or member that a problem is about, if only {@code ./lab}
   * can run it. Returns null for any other problem. The signatures mark the classes and members
   * that only {@code ./lab} can run as deprecated.
   */
  private @Nullable String onlyForLab(IProblem problem) {
    String[] arguments = problem.getArguments();
    int id = problem.getID();
    if (id == IProblem.ImportNotFound || isUnknownName(problem)) {
      String name = known.otherPackageAt(text, problem.getSourceStart());
      return name == null ? null : "the package " + name;
    }
    // A student's own deprecated code is not an error.
    if (arguments == null || arguments.length == 0 || !known.has(arguments[0])) {
      return null;
    }
    String type = simple(arguments[0]);
    return switch (id) {
      case IProblem.UsingDeprecatedType -> "the class " + type;
      case IProblem.UsingDeprecatedField -> type + "." + arguments[1];
      case IProblem.UsingDeprecatedMethod -> type + "." + arguments[1] + parameters(arguments[2]);
      case IProblem.UsingDeprecatedConstructor -> "new " + type + parameters(arguments[1]);
      // The signatures lack the members of a class that the browser cannot run.
      case IProblem.UndefinedMethod ->
          known.hasOnlyForLab(arguments[0]) ? "the class " + type : null;
      default -> null;
    };
  }

  private static String parameters(String types) {
    return "(" + withoutPackages(types) + ")";
  }

  private static String simple(String type) {
    int generic = type.indexOf('<');
    return withoutPackages(generic < 0 ? type : type.substring(0, generic));
  }

  private static String withoutPackages(String types) {
    return types.replaceAll("\\b([a-z]\\w*\\.)+(?=[A-Z])", "");
  }

  private static boolean isUnknownName(IProblem problem) {
    int id = problem.getID();
    return id == IProblem.UndefinedType
        || id == IProblem.UndefinedName
        || id == IProblem.UnresolvedVariable;
  }

  private static boolean isSyntax(IProblem problem) {
    return (problem.getID() & IProblem.Syntax) != 0;
  }

  private String wording(IProblem problem) {
    String[] arguments = problem.getArguments();
    if (isUnknownName(problem)) {
      return problem.getMessage() + "." + importAdvice(arguments[0]);
    }
    if (problem.getID() == IProblem.ParsingErrorInsertToComplete) {
      // ecj names rules of its grammar, such as "BlockStatements", which a student does not know.
      return arguments[0].matches(".*[A-Z][a-z].*")
          ? "Syntax error: this statement or declaration is incomplete."
          : "Syntax error: \"" + arguments[0] + "\" is missing after this.";
    }
    String message = problem.getMessage();
    return message.endsWith(".") || message.endsWith("?") ? message : message + ".";
  }

  private String importAdvice(String name) {
    for (String inPackage : List.of("java.time.", "java.util.concurrent.", "java.security.")) {
      String advice = adviceForRaft(inPackage + name);
      if (!advice.isEmpty()) {
        return advice;
      }
    }
    List<String> imports = known.importsFor(name);
    // Each message has a Builder, and a list of all of them would not help.
    return imports.isEmpty() || imports.size() > 3
        ? ""
        : " Add \"import " + String.join(";\" or \"import ", imports) + ";\" at the top.";
  }
}
