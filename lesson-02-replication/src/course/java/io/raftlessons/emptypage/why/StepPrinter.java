package io.raftlessons.emptypage.why;

import static java.util.Comparator.comparing;
import static java.util.Comparator.naturalOrder;

import io.raftlessons.emptypage.check.HarmStory;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Prints the marks of a step in a terminal. */
record StepPrinter(Step step, PrintStream out) {
  private static final int WIDTH = 100;

  /** Prints the marked lines and their counts. The last line tells how to go on with a command. */
  void list(String command) {
    warn();
    List<Mark.Kind> kinds = new ArrayList<>();
    int unmarked = 0;
    for (SolutionFile file : step.files()) {
      out.println();
      out.println(file.path());
      String prefix = file.equals(step.files().get(0)) ? "" : file.name().replace(".java", ":");
      String method = "";
      for (int line : file.linesInMethods()) {
        Optional<Mark.Kind> kind =
            step.marksAt(file, line).stream().map(Mark::kind).min(naturalOrder());
        if (kind.isEmpty()) {
          unmarked++;
          continue;
        }
        kinds.add(kind.get());
        if (!file.method(line).equals(method)) {
          method = file.method(line);
          out.println("  " + method);
        }
        out.println(
            "    %3s  %-6s  %s".formatted(prefix + line, word(kind.get()), file.code(line)));
      }
    }
    out.println();
    out.println(
        String.format(
                Locale.ROOT,
                "Lines in methods: %d with a story, %d with a row of the table of costs, %d with a reason,",
                Collections.frequency(kinds, Mark.Kind.RULE),
                Collections.frequency(kinds, Mark.Kind.SPEED),
                Collections.frequency(kinds, Mark.Kind.REASON))
            + String.format(Locale.ROOT, " %d unmarked.", unmarked));
    out.println("Next: " + command + " LINE explains one line.");
  }

  /** Prints the difference, the sentence and the evidence of some marks, with the stories first. */
  void explain(List<Mark> marks) throws IOException {
    warn();
    Experiments experiments = Experiments.compile(marks);
    for (Mark mark : marks.stream().sorted(comparing(Mark::kind)).toList()) {
      SolutionFile file = step.fileOf(mark);
      out.println();
      out.println(
          String.format(Locale.ROOT, "== %s: line %d of %s", mark.id(), mark.line(), file.name()));
      out.println(file.code(mark.line()));
      if (!mark.diff().isEmpty()) {
        out.println();
        out.println("We change the solution of lesson " + mark.step() + ":");
        mark.diff().forEach(out::println);
      }
      out.println();
      printWrapped(mark.sentence());
      for (RealBug bug : mark.realBugs()) {
        String had = bug.onlySimilar() ? " had a similar bug: " : " had this bug: ";
        out.println(bug.project() + had + bug.url());
      }
      if (mark.kind() == Mark.Kind.RULE) {
        out.println();
        Optional<HarmStory> harm = experiments.harm(mark);
        if (harm.isEmpty() && !experiments.storyEndsInHarm(mark)) {
          printWrapped(experiments.withoutHarm(mark));
          out.println();
        }
        harm.map(HarmStory::lines)
            .orElseGet(() -> experiments.story(mark).lines())
            .forEach(line -> out.println(Experiments.withoutLineNumbers(line)));
      } else if (mark.kind() == Mark.Kind.SPEED) {
        Experiments.Figures figures = experiments.figures(mark);
        out.println();
        out.println("The change breaks no rule. It raises this row of the table of costs:");
        out.println(
            "  %s: from %s to %s"
                .formatted(figures.cost().title(), figures.with(), figures.without()));
      }
    }
  }

  private void warn() {
    out.println(
        String.format(
            Locale.ROOT,
            "Warning: this shows our solution of lesson %d. If you want to write your own, do that first.",
            step.number()));
  }

  private void printWrapped(String text) {
    String rest = text;
    while (rest.length() > WIDTH && rest.lastIndexOf(' ', WIDTH) > 0) {
      int end = rest.lastIndexOf(' ', WIDTH);
      out.println(rest.substring(0, end));
      rest = rest.substring(end + 1);
    }
    out.println(rest);
  }

  private static String word(Mark.Kind kind) {
    return switch (kind) {
      case RULE -> "story";
      case SPEED -> "cost";
      case REASON -> "reason";
    };
  }
}
