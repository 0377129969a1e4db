package io.raftlessons.course.grading;

import io.raftlessons.course.compiler.MutantCompiler;
import io.raftlessons.course.exercise.SourceFile;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import javax.tools.Diagnostic;
import javax.tools.JavaFileObject;

/** Finds the lines that compile with the student's JDK, but not with an older one. */
final class NewerJava {
  /** The compiler opens every jar that it sees, so it first gets only the usual ones. */
  private static final Pattern USUAL_LIBRARIES =
      Pattern.compile("classes|lesson-0|protobuf-java|jspecify|slf4j-api");

  private NewerJava() {}

  /**
   * Returns a warning for each line that needs a newer Java than a release.
   *
   * @param files files that this JDK compiles without an error
   */
  static List<String> in(List<SourceFile> files, int release) throws IOException {
    if (files.isEmpty() || Runtime.version().feature() <= release) {
      return List.of();
    }
    Map<String, String> texts = new TreeMap<>();
    files.forEach(file -> texts.put(file.pathInSources(), file.text()));
    List<Diagnostic<? extends JavaFileObject>> errors =
        errors(texts, release, USUAL_LIBRARIES.asPredicate());
    if (errors.stream().anyMatch(error -> error.getCode().equals("compiler.err.doesnt.exist"))) {
      errors = errors(texts, release, library -> true);
    }
    return errors.stream()
        .filter(error -> error.getSource() != null)
        .map(error -> warning(error, release))
        .distinct()
        .toList();
  }

  private static List<Diagnostic<? extends JavaFileObject>> errors(
      Map<String, String> texts, int release, Predicate<String> libraries) throws IOException {
    try (MutantCompiler compiler = new MutantCompiler(libraries)) {
      return compiler.errorsIn(release, texts);
    }
  }

  private static String warning(Diagnostic<? extends JavaFileObject> error, int release) {
    return String.format(
        Locale.ROOT,
        "warning: %s:%d needs a newer JDK, so a grader with Java %d gives 0 points. Write the line without %s.",
        error.getSource().getName().replaceFirst(".*/", ""),
        error.getLineNumber(),
        release,
        missingFeature(error.getMessage(Locale.ROOT)));
  }

  /** Returns the symbol or the feature that a message of javac names, or else its first line. */
  private static String missingFeature(String message) {
    String firstLine = message.lines().findFirst().orElse("");
    if (message.contains("symbol:")) {
      return message.replaceFirst("(?s).*symbol:\\s*([^\\r\\n]*).*", "the $1");
    }
    return firstLine.contains(" not supported in ")
        ? firstLine.replaceFirst(" (is|are) not supported in .*", "")
        : "the cause of the error \"" + firstLine + "\"";
  }
}
