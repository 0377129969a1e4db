package io.raftlessons.site.interpreter;

import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Runs whole programs, so that tests can compare the interpreter in a browser with a JVM. */
public final class Programs {
  /** The name of a program's main class, which implements {@code Consumer<StringBuilder>}. */
  static final String MAIN = "Main";

  private Programs() {}

  /** Returns the output of a program whose class files are given in Base64. */
  public static String run(String[] classNames, String[] classesBase64) {
    Map<String, byte[]> classes = new HashMap<>();
    for (int i = 0; i < classNames.length; i++) {
      classes.put(classNames[i], Base64.getDecoder().decode(classesBase64[i]));
    }
    return run(classes);
  }

  /** Returns the output of a program, or its problems if the browser cannot run it. */
  @SuppressWarnings("unchecked")
  static String run(Map<String, byte[]> classes) {
    Interpreter interpreter = new Interpreter(classes, () -> {});
    List<Problem> problems = interpreter.problems();
    if (!problems.isEmpty()) {
      return problems.toString();
    }
    StringBuilder output = new StringBuilder();
    try {
      ((Consumer<StringBuilder>) interpreter.create(MAIN, "()V")).accept(output);
    } catch (Throwable failure) {
      output.append("uncaught ").append(failure).append(List.of(failure.getStackTrace()));
    }
    return output.toString();
  }
}
