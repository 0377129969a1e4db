package io.raftlessons.emptypage.why;

import io.raftlessons.course.UsageException;
import io.raftlessons.emptypage.lab.RaftLesson;
import io.raftlessons.emptypage.lab.RaftSubcommand;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs {@code ./lab raft why}. */
public final class WhyCommand implements RaftSubcommand {
  private static final String USAGE =
      """
      Usage: ./lab why [--step 1|2|3|4|5] [LINE]

      Explains why each line of our solution is there. This command shows our solution.

        ./lab why                lists the lines of this lesson's solution that have an explanation
        ./lab why LINE           prints a change of that line, the rule, and the story of what goes
                                 wrong. LINE is a number from the list. In lesson 5, the other classes
                                 are written as PlainStore:56, PlainIngress:60 or PlainArchive:30
        ./lab why votesTwice
                                 selects an explanation by the name in its heading
        ./lab why --step 1       uses the solution of another lesson, here the election of lesson 1
      """;

  private static final Pattern LINE = Pattern.compile("(?:(\\w+)(?:\\.java)?:)?(\\d{1,9})");

  @Override
  public String name() {
    return "why";
  }

  @Override
  public boolean run(RaftLesson lesson, List<String> args, PrintStream out) throws IOException {
    if (args.stream().anyMatch(List.of("help", "-h", "--help")::contains)) {
      out.print(USAGE);
      return true;
    }
    List<String> rest = new ArrayList<>(args);
    int number = takeStep(rest, lesson.number());
    if (rest.size() > 1 || rest.stream().anyMatch(word -> word.startsWith("-"))) {
      throw new UsageException(
          "there is no command 'why " + String.join(" ", args) + "'.\n" + USAGE.strip());
    }
    String command = "./lab why" + (number == lesson.number() ? "" : " --step " + number);
    Step step = read(number);
    StepPrinter printer = new StepPrinter(step, out);
    if (rest.isEmpty()) {
      printer.list(command);
    } else {
      printer.explain(select(step, rest.get(0), command));
    }
    return true;
  }

  /** Removes the option {@code --step} from the arguments, and returns the selected step. */
  private static int takeStep(List<String> args, int byDefault) {
    int option = args.indexOf("--step");
    if (option < 0) {
      return byDefault;
    }
    args.remove(option);
    String value = option < args.size() ? args.remove(option) : "";
    if (!value.matches("[1-5]")) {
      throw new UsageException(
          "--step takes a number from 1 to 5, not '%s'. Write it as in ./lab why --step 1"
              .formatted(value));
    }
    return Integer.parseInt(value);
  }

  private static Step read(int number) throws IOException {
    try {
      return Walkthrough.readUpTo(number).step(number);
    } catch (IllegalStateException changed) {
      throw new UsageException(
          "the explanations do not fit our solutions: %s. If you have edited one of our"
                  .formatted(changed.getMessage())
              + " files Plain*.java, undo that change");
    }
  }

  /** Returns the marks of a line, or the mark with a name. */
  private static List<Mark> select(Step step, String text, String command) {
    Matcher place = LINE.matcher(text);
    if (place.matches()) {
      SolutionFile file = place.group(1) == null ? step.files().get(0) : file(step, place.group(1));
      return marksAt(step, file, Integer.parseInt(place.group(2)), command);
    }
    List<Mark> named = step.marks().stream().filter(mark -> mark.id().equals(text)).toList();
    if (named.isEmpty()) {
      throw new UsageException(
          String.format(
                  Locale.ROOT,
                  "'%s' is neither a line number nor the name of an explanation in lesson %d. %s lists the",
                  text,
                  step.number(),
                  command)
              + " lines");
    }
    return named;
  }

  private static SolutionFile file(Step step, String className) {
    String name = className + ".java";
    List<String> names = step.files().stream().map(SolutionFile::name).toList();
    if (!names.contains(name)) {
      throw new UsageException(
          String.format(
              Locale.ROOT,
              "lesson %d has no file %s. It has %s",
              step.number(),
              name,
              String.join(", ", names)));
    }
    return step.files().get(names.indexOf(name));
  }

  private static List<Mark> marksAt(Step step, SolutionFile file, int line, String command) {
    if (line < 1 || line > file.lines().size()) {
      throw new UsageException(
          String.format(
              Locale.ROOT,
              "%s of lesson %d has the lines 1 to %d, but no line %d. %s lists the lines",
              file.name(),
              step.number(),
              file.lines().size(),
              line,
              command));
    }
    List<Mark> marks = step.marksAt(file, line);
    if (marks.isEmpty()) {
      int nearest =
          step.marks().stream()
              .filter(mark -> mark.file().equals(file.path()))
              .map(Mark::line)
              .min(Comparator.comparingInt(marked -> Math.abs(marked - line)))
              .orElseThrow();
      throw new UsageException(
          String.format(
              Locale.ROOT,
              "line %d of %s has no explanation. The nearest line with one is %d. %s lists the lines",
              line,
              file.name(),
              nearest,
              command));
    }
    return marks;
  }
}
