package io.raftlessons.course.steps;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Derives our solution after each step from the finished solution, by undoing the later steps.
 *
 * @param repository the directory that contains the lessons
 * @param start our solution of the lesson before; an empty text for a new class
 * @param steps all steps from {@code start} to {@code finished}
 */
public record SolutionStates(
    Path repository, SolutionText start, SolutionText finished, List<ChapterStep> steps) {

  /** Matches the comment of a class, which describes the finished solution. */
  private static final String CLASS_COMMENT = "(?ms)^/\\*\\*.*?\\*/\n";

  private static final String PACKAGE = "(?m)^package .*\n+";
  private static final Pattern CLASS_NAME = Pattern.compile("\\b(?:class|record)\\s+(My\\w+)");

  public SolutionText after(ChapterStep step) throws IOException {
    SolutionText solution = finished;
    for (int later = steps.size() - 1; later > steps.indexOf(step); later--) {
      solution = StepFile.read(repository, steps.get(later)).undo(solution, start);
    }
    return solution;
  }

  /** Returns our solution after a step as a student's files, by names such as MyRaft.java. */
  public Map<String, String> studentFilesAfter(ChapterStep step, String packageName)
      throws IOException {
    String needlessImport = "(?m)^import " + Pattern.quote(packageName) + "\\.\\w+;\n";
    Map<String, String> files = renamed(after(step));
    files.replaceAll(
        (name, text) ->
            text.replaceAll(needlessImport, "")
                .replaceFirst(PACKAGE, "package " + packageName + ";\n\n")
                .replaceFirst(CLASS_COMMENT, SkipComment.after(step)));
    return files;
  }

  /**
   * Returns the three hints of a step. The last one has our lines for this step alone. No hint
   * names the command that skips the step, because the site has a button in its place.
   */
  public List<String> hints(ChapterStep step) throws IOException {
    StepFile stepFile = StepFile.read(repository, step);
    SolutionText after = after(step);
    Map<String, String> before =
        code(steps.indexOf(step) == 0 ? start : stepFile.undo(after, start));
    List<String> lines = new ArrayList<>();
    lines.add("Our solution adds the lines with + in this step, and removes those with -.");
    for (Map.Entry<String, String> file : code(after).entrySet()) {
      String old = before.getOrDefault(file.getKey(), "");
      List<String> changes = new StepChanges(old, file.getValue()).lines();
      if (!changes.isEmpty()) {
        lines.add("In " + file.getKey() + (old.isEmpty() ? ", in place of the empty class:" : ":"));
        lines.addAll(changes);
      }
    }
    List<String> hints = new ArrayList<>(stepFile.hints());
    hints.add(String.join("\n", lines));
    return hints;
  }

  /** Leaves out the packages and the comments of the classes, which belong to no step. */
  private static Map<String, String> code(SolutionText solution) {
    Map<String, String> files = renamed(solution);
    files.replaceAll((name, text) -> text.replaceFirst(PACKAGE, "").replaceAll(CLASS_COMMENT, ""));
    return files;
  }

  /** Gives the classes the student's names, and returns their texts by the names of their files. */
  private static Map<String, String> renamed(SolutionText solution) {
    Map<String, String> files = new LinkedHashMap<>();
    for (String ours : solution.files()) {
      String text = ours.replaceAll("\\bPlain(?=[A-Z])", "My");
      Matcher name = CLASS_NAME.matcher(text);
      if (name.find()) {
        files.put(name.group(1) + ".java", text);
      }
    }
    return files;
  }
}
