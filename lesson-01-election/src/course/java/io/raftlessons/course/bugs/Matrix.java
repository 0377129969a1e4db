package io.raftlessons.course.bugs;

import io.raftlessons.course.BrokenBugException;
import io.raftlessons.course.Budget;
import io.raftlessons.course.Bug;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.testrun.Outcome;
import io.raftlessons.course.testrun.Outcome.Colour;
import io.raftlessons.course.testrun.SimulatedRuns;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;

/**
 * Runs every bug against all graded tests of its lesson and in the lesson's simulation, and prints
 * a row for each bug. The simulation tries one seed after the other within the bug's {@link
 * Budget}. The simulation does not shrink a failed run.
 */
public final class Matrix {
  /** Time limit for one test. */
  private static final Duration LIMIT = Duration.ofMinutes(2);

  /** Time limit for all seeds of one bug. */
  private static final Duration SIMULATION_LIMIT = Duration.ofMinutes(5);

  private final Lesson lesson;
  private final List<String> graded;
  private final Function<Bug, String> simulation;
  private final PrintStream table;
  private final List<String> problems = Collections.synchronizedList(new ArrayList<>());
  private final List<Row> rows = Collections.synchronizedList(new ArrayList<>());

  /**
   * The results of a bug.
   *
   * @param red the tests that failed
   * @param found how the simulation failed, or "" if it did not fail or did not run
   */
  private record Row(Bug bug, TreeSet<String> red, String found) {}

  /**
   * Creates the matrix of a lesson.
   *
   * @param simulation returns the class name of the {@code SimulationSuite} that must detect a bug
   */
  public Matrix(
      Lesson lesson, List<String> graded, Function<Bug, String> simulation, PrintStream table) {
    this.lesson = lesson;
    this.graded = List.copyOf(graded);
    this.simulation = simulation;
    this.table = table;
  }

  /**
   * Runs the bugs. Returns a line for each problem: a bug that none of its tests detects, a bug
   * that the simulation does not detect within its budget, and a test that fails on the reference.
   *
   * @throws BrokenBugException if a bug does not match its source or does not compile
   */
  public List<String> run(List<Bug> bugs) throws IOException, InterruptedException {
    if (bugs.isEmpty()) {
      return List.of();
    }
    Queue<Zoo.Job> jobs = new ConcurrentLinkedQueue<>();
    jobs.add((compiler, jvm) -> checkReference(bugs, jvm));
    bugs.forEach(bug -> jobs.add((compiler, jvm) -> run(bug, compiler.compile(lesson, bug), jvm)));
    Zoo.inSeveralJvms(jobs, lesson, LIMIT);
    if (bugs.size() > 1) {
      table.println(summary());
    }
    return List.copyOf(problems);
  }

  private void checkReference(List<Bug> bugs, ZooJvm jvm) throws IOException, InterruptedException {
    TreeSet<String> tests = new TreeSet<>(graded);
    bugs.forEach(bug -> tests.addAll(bug.expect()));
    List<Outcome> outcomes = new ArrayList<>(jvm.run(Map.of(), List.copyOf(tests)));
    Map<String, Integer> budgets = new TreeMap<>();
    for (Bug bug : bugs) {
      if (bug.budget().seeds() > 0) {
        budgets.merge(simulation.apply(bug), bug.budget().seeds(), Math::max);
      }
    }
    for (Map.Entry<String, Integer> budget : budgets.entrySet()) {
      outcomes.add(simulate(budget.getKey(), budget.getValue(), Map.of(), jvm));
    }
    for (Outcome outcome : outcomes) {
      if (outcome.colour() != Colour.GREEN) {
        problems.add(
            String.format(
                "%s is %s on the reference: %s", outcome.test(), outcome.colour(), outcome.why()));
      }
    }
  }

  private void run(Bug bug, Map<String, byte[]> mutant, ZooJvm jvm)
      throws IOException, InterruptedException {
    long start = System.nanoTime();
    TreeSet<String> tests = new TreeSet<>(graded);
    tests.addAll(bug.expect());
    TreeSet<String> red = new TreeSet<>();
    for (Outcome outcome : jvm.run(mutant, List.copyOf(tests))) {
      if (outcome.colour() == Colour.RED) {
        red.add(outcome.test());
      }
    }
    if (Collections.disjoint(red, bug.expect())) {
      problems.add(bug.id() + " (" + bug.title() + "): none of its tests detects it");
    }
    Row row = new Row(bug, red, found(bug, mutant, jvm));
    rows.add(row);
    table.println(
        String.format(
            Locale.ROOT,
            "%-24s %3d of %d red  %-50s %6.1f s",
            bug.id(),
            red.size(),
            tests.size(),
            row.found().isEmpty() ? notFound(bug.budget()) : row.found(),
            (System.nanoTime() - start) / 1e9));
  }

  private String found(Bug bug, Map<String, byte[]> mutant, ZooJvm jvm)
      throws IOException, InterruptedException {
    if (bug.budget().seeds() == 0) {
      return "";
    }
    Outcome outcome = simulate(simulation.apply(bug), bug.budget().seeds(), mutant, jvm);
    if (outcome.why().startsWith("seed ")) {
      return outcome.why(); // a run that did not end names no seed
    }
    problems.add(
        String.format(
            "%s (%s): %s %s", bug.id(), bug.title(), notFound(bug.budget()), outcome.why()));
    return "";
  }

  private static Outcome simulate(String suite, int seeds, Map<String, byte[]> mutant, ZooJvm jvm)
      throws IOException, InterruptedException {
    List<String> name = List.of(SimulatedRuns.name(suite, seeds));
    return jvm.run(mutant, name, SIMULATION_LIMIT, Long.MAX_VALUE).get(0);
  }

  private static String notFound(Budget budget) {
    return budget.seeds() == 0
        ? "not simulated, because " + budget.because()
        : "not found within " + budget.seeds() + " seeds";
  }

  private String summary() {
    List<Integer> red = rows.stream().map(row -> row.red().size()).sorted().toList();
    TreeSet<String> blind = new TreeSet<>(graded);
    rows.forEach(row -> blind.removeAll(row.red()));
    return String.format(
        Locale.ROOT,
        "%s: %d bugs, %d graded tests; %d failures in total, at least %d for each bug, median %d;"
            + " %d bugs found by the simulator; graded tests that detect no bug: %s",
        lesson.name(),
        rows.size(),
        graded.size(),
        red.stream().mapToInt(Integer::intValue).sum(),
        red.get(0),
        red.get(red.size() / 2),
        rows.stream().filter(row -> !row.found().isEmpty()).count(),
        blind);
  }
}
