package io.raftlessons.course.steps;

import io.raftlessons.course.Fields;
import io.raftlessons.course.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * The file of a step, such as {@code src/hints/step-4.2.txt}. Its {@link Fields} are {@code
 * hint-1}, a question, {@code hint-2}, the code in words, and {@code undo}. The commands in {@code
 * undo} take the step out of our {@link SolutionText}, one after the other:
 *
 * <pre>
 * remove onVote votes     removes these members
 * empty propose           removes the statements of these methods
 * earlier onRequestVote   takes these members from the class with which the lesson starts
 * - free &amp;&amp; upToDate      replaces the code after "-" by the code after "+", which may be empty
 * + free
 * </pre>
 *
 * <p>The first step of a lesson's class needs no {@code undo}.
 */
record StepFile(Path path, List<String> hints, String undo) {
  private static final Pattern COMMAND = Pattern.compile("(?m)((?:^-.*\n)+)((?:^\\+.*\n)+)|^.+");

  static StepFile read(Path repository, ChapterStep step) throws IOException {
    Path path = repository.resolve(step.chapter().directory() + "/src/hints/" + step.id() + ".txt");
    Fields fields =
        new Fields(
            TextFile.readLines(path),
            1,
            problem -> new IllegalArgumentException(path + ": " + problem));
    List<String> hints = List.of(fields.take("hint-1"), fields.take("hint-2"));
    String undo = Objects.requireNonNullElse(fields.takeIfThere("undo"), "");
    fields.end();
    return new StepFile(path, hints, undo + "\n");
  }

  /** Returns the solution before this step, given the solution after it. */
  SolutionText undo(SolutionText after, SolutionText start) {
    SolutionText solution = after;
    try {
      for (MatchResult command : COMMAND.matcher(undo).results().toList()) {
        solution =
            command.group(1) == null
                ? changeMembers(List.of(command.group().split(" +")), solution, start)
                : solution.with(code(command.group(1)), code(command.group(2)));
      }
    } catch (IllegalArgumentException outdated) {
      throw new IllegalArgumentException(path + ": " + outdated.getMessage(), outdated);
    }
    return solution;
  }

  private static SolutionText changeMembers(
      List<String> words, SolutionText after, SolutionText start) {
    SolutionText solution = after;
    for (String name : words.subList(1, words.size())) {
      solution =
          switch (words.get(0)) {
            case "remove" -> solution.without(name);
            case "empty" -> solution.withEmpty(name);
            case "earlier" -> solution.withMemberOf(start, name);
            default -> throw new IllegalArgumentException("there is no command " + words.get(0));
          };
    }
    return solution;
  }

  private static String code(String markedLines) {
    return markedLines.replaceAll("(?m)^[-+] ?", "").stripTrailing();
  }
}
