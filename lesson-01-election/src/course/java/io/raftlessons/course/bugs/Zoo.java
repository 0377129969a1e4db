package io.raftlessons.course.bugs;

import io.raftlessons.course.BrokenBugException;
import io.raftlessons.course.Bug;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.compiler.MutantCompiler;
import io.raftlessons.course.testrun.Outcome;
import io.raftlessons.course.testrun.Outcome.Colour;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Runs every bug against the tests that it names, and prints a table. These tests must pass on the
 * reference and fail on the bug.
 */
public final class Zoo {
  /**
   * The time limit for one test. The tests that bugs name are fast, so a test that takes longer
   * hangs.
   */
  private static final Duration LIMIT = Duration.ofSeconds(120);

  /**
   * The number of JVMs that run bugs at the same time. The table therefore lists the bugs in the
   * order in which they finish.
   */
  private static final int JVMS = 2;

  private final Lesson lesson;
  private final PrintStream table;
  private final Duration limit;
  private final UnclearReports unclear;
  private final List<String> problems = Collections.synchronizedList(new ArrayList<>());

  public Zoo(Lesson lesson, PrintStream table) {
    this(lesson, table, LIMIT);
  }

  Zoo(Lesson lesson, PrintStream table, Duration limit) {
    this.lesson = lesson;
    this.table = table;
    this.limit = limit;
    unclear = new UnclearReports(lesson);
  }

  /** Runs all tests that the bugs name. See {@link #run(List, boolean)}. */
  public List<String> run(List<Bug> bugs) throws IOException, InterruptedException {
    return run(bugs, false);
  }

  /**
   * Runs the bugs. Bugs with the same id are variants of one bug, and share its rows in the table.
   *
   * @param quick whether only the first test runs, on the first variant of each bug, and no test on
   *     the reference
   * @return a line for each problem: a test that does not detect its bug, that fails on the
   *     reference, that did not run, or whose report a student would not understand
   * @throws BrokenBugException if a bug does not match its source or does not compile
   */
  public List<String> run(List<Bug> bugs, boolean quick) throws IOException, InterruptedException {
    Map<String, List<Bug>> byId = new LinkedHashMap<>();
    TreeSet<String> tests = new TreeSet<>();
    for (Bug bug : bugs) {
      byId.computeIfAbsent(bug.id(), id -> new ArrayList<>()).add(bug);
      tests.addAll(bug.expect());
    }
    Queue<Job> jobs = new ConcurrentLinkedQueue<>();
    if (!quick) {
      jobs.add((compiler, jvm) -> checkReference(jvm.run(Map.of(), List.copyOf(tests))));
    }
    byId.values()
        .forEach(variants -> jobs.add((compiler, jvm) -> run(variants, quick, compiler, jvm)));
    inSeveralJvms(jobs, lesson, limit);
    return List.copyOf(problems);
  }

  /** Work for one of the JVMs. */
  interface Job {
    void run(MutantCompiler compiler, ZooJvm jvm) throws IOException, InterruptedException;
  }

  /**
   * Runs jobs in several JVMs at the same time.
   *
   * @param limit the time limit for a single test
   */
  static void inSeveralJvms(Queue<Job> jobs, Lesson lesson, Duration limit)
      throws IOException, InterruptedException {
    ExecutorService threads = Executors.newFixedThreadPool(JVMS);
    try {
      List<Future<?>> ends = new ArrayList<>();
      for (int i = 0; i < Math.min(JVMS, jobs.size()); i++) {
        ends.add(
            threads.submit(
                () -> {
                  work(jobs, lesson, limit);
                  return null;
                }));
      }
      for (Future<?> end : ends) {
        end.get();
      }
    } catch (ExecutionException e) {
      Throwable cause = e.getCause();
      if (cause instanceof BrokenBugException broken) {
        throw broken;
      }
      if (cause instanceof IOException failed) {
        throw failed;
      }
      throw new IllegalStateException(cause);
    } finally {
      threads.shutdownNow();
    }
  }

  private static void work(Queue<Job> jobs, Lesson lesson, Duration limit)
      throws IOException, InterruptedException {
    try (MutantCompiler compiler = new MutantCompiler();
        ZooJvm jvm = new ZooJvm(lesson.directory(), limit, "-Dsim.shrink=false")) {
      for (Job job = jobs.poll(); job != null; job = jobs.poll()) {
        job.run(compiler, jvm);
      }
    }
  }

  private void run(List<Bug> variants, boolean quick, MutantCompiler compiler, ZooJvm jvm)
      throws IOException, InterruptedException {
    Map<String, Row> rows = new LinkedHashMap<>();
    for (Bug bug : quick ? variants.subList(0, 1) : variants) {
      List<String> tests = quick ? bug.expect().subList(0, 1) : bug.expect();
      for (Outcome outcome : jvm.run(compiler.compile(lesson, bug), tests)) {
        rows.computeIfAbsent(outcome.test(), test -> new Row()).add(bug, outcome);
      }
    }
    rows.forEach((test, row) -> row.print(variants.get(0), test));
  }

  private void checkReference(List<Outcome> outcomes) {
    for (Outcome outcome : outcomes) {
      if (outcome.colour() != Colour.GREEN) {
        problems.add(
            String.format(
                "%s is %s on the reference (a bug cannot name a test that starts JVMs): %s",
                outcome.test(), outcome.colour(), outcome.why()));
      }
    }
  }

  /** The results of one test on all variants of a bug. */
  private final class Row {
    private final List<Outcome> outcomes = new ArrayList<>();
    private long millis;

    void add(Bug bug, Outcome outcome) {
      outcomes.add(outcome);
      millis += outcome.millis();
      if (outcome.colour() != Colour.RED) {
        problems.add(
            String.format(
                "%s (%s): %s is %s %s",
                bug.id(), bug.title(), outcome.test(), colour(outcome), outcome.why()));
        return;
      }
      String report = outcome.grade().why();
      unclear
          .flaw(outcome.test(), report)
          .ifPresent(
              flaw ->
                  problems.add(
                      "%s: the report of %s %s. Use Expectations.expect.\n%s"
                          .formatted(bug.id(), outcome.test(), flaw, report)));
    }

    void print(Bug bug, String test) {
      long red = outcomes.stream().filter(o -> o.colour() == Colour.RED).count();
      String colour =
          outcomes.size() == 1 ? colour(outcomes.get(0)) : "red " + red + "/" + outcomes.size();
      String why = outcomes.get(0).why();
      table.println(
          String.format(
              Locale.ROOT,
              "%-32s %-6s %6.2f s  %s  %s",
              bug.id(),
              colour,
              millis / 1000.0,
              test,
              why.substring(0, Math.min(60, why.length()))));
    }

    private String colour(Outcome outcome) {
      return outcome.colour().name().toLowerCase(Locale.ROOT);
    }
  }
}
