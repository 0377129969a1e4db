package io.raftlessons.course.lab;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Prints a report, but holds back the lines that send the student to the next chapter. */
final class NextChapterFilter extends PrintStream {
  private final PrintStream report;
  private final List<String> held = new ArrayList<>();

  NextChapterFilter(PrintStream report) {
    super(report, true, UTF_8);
    this.report = report;
  }

  @Override
  public void println(@Nullable String line) {
    if (line != null && line.contains("Next: chapter ")) {
      held.add(line);
    } else {
      report.println(line);
    }
  }

  void printHeldLines() {
    held.forEach(report::println);
  }
}
