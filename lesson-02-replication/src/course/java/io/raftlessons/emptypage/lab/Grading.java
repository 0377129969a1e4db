package io.raftlessons.emptypage.lab;

import io.raftlessons.course.UsageException;
import io.raftlessons.emptypage.RaftServer.Factory;
import io.raftlessons.emptypage.check.Checker;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Story;
import io.raftlessons.emptypage.check.Verdict;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Grades a solution stage by stage, prints the verdicts, and writes the story for the play. */
final class Grading {
  private final RaftClass solution;
  private final StoryFile storyFile;
  private final PrintStream out;

  /** Whether the solution has printed anything. */
  private volatile boolean printed;

  Grading(RaftClass solution, StoryFile storyFile, PrintStream out) {
    this.solution = solution;
    this.storyFile = storyFile;
    this.out = out;
  }

  /** Grades stages up to the first one that fails. Returns whether all have passed. */
  boolean grade(List<Goal> goals) throws IOException, InterruptedException {
    Factory factory = solution.factory();
    Map<String, String> staticFields =
        BlockingLimit.run(
            solution::staticFields,
            place -> {
              throw new UsageException(
                  "the initializer of a static field blocks"
                      + place
                      + ". Do not sleep, wait or read input");
            });
    storyFile.delete();
    int points = 0;
    boolean passed = true;
    Verdict told = null;
    for (Goal goal : goals) {
      if (!passed) {
        printRow(goal, "waits", 0);
        continue;
      }
      Verdict verdict = checkSilently(factory, goal);
      List<String> changed = changedSince(staticFields);
      if (!changed.isEmpty()) {
        verdict = new Verdict(goal, Optional.of(Story.ofStaticFields(changed)));
      }
      passed = verdict.passed();
      points += verdict.points();
      printRow(goal, passed ? "passed" : "FAILED", verdict.points());
      if (verdict.story().isPresent()) {
        if (told != null) {
          out.println(
              "  Stage "
                  + told.goal().number()
                  + " has lost points. ./lab raft "
                  + told.goal().number()
                  + " says why.");
        }
        told = verdict;
      }
    }
    if (told != null) {
      tell(told.goal(), told.story().orElseThrow());
    }
    if (printed) {
      out.println(
          "\nYour prints are hidden, because thousands of runs make them. ./lab play raft shows them in the terminal.");
    }
    out.printf(
        "%nYour own Raft: %d of %d points%n", points, goals.stream().mapToInt(Goal::points).sum());
    return passed;
  }

  private void printRow(Goal goal, String result, int points) {
    out.printf(
        "Stage %d  %-24s %-7s %2d of %d%n",
        goal.number(), goal.title(), result, points, goal.points());
  }

  private void tell(Goal goal, Story story) throws IOException {
    out.println();
    story.lines().forEach(out::println);
    if (!story.moves().isEmpty()) {
      storyFile.write(goal, story);
      out.println("\n./lab play raft opens this story with your servers.");
    }
  }

  private List<String> changedSince(Map<String, String> before) {
    Map<String, String> now = solution.staticFields();
    return before.keySet().stream()
        .filter(field -> !Objects.equals(before.get(field), now.get(field)))
        .toList();
  }

  private Verdict checkSilently(Factory factory, Goal goal) throws InterruptedException {
    PrintStream systemOut = System.out;
    PrintStream systemErr = System.err;
    PrintStream hidden =
        new PrintStream(
            new OutputStream() {
              @Override
              public void write(int ignored) {
                printed = true;
              }

              @Override
              public void write(byte[] ignored, int from, int length) {
                printed = true;
              }
            });
    System.setOut(hidden);
    System.setErr(hidden);
    try {
      return BlockingLimit.run(
          () -> Checker.check(factory, goal),
          place -> new Verdict(goal, Optional.of(Story.ofBlockedCall(place))));
    } finally {
      System.setOut(systemOut);
      System.setErr(systemErr);
    }
  }
}
