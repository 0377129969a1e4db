package io.raftlessons.course.bugs;

import io.raftlessons.course.testrun.Outcome;
import io.raftlessons.course.testrun.Outcome.Colour;
import io.raftlessons.runtime.GarbageCollector;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs tests in a {@link ZooWorker}. If a test does not end in time, this class kills the worker
 * and starts a new one for the remaining tests. Only one thread may use an instance.
 */
public final class ZooJvm implements AutoCloseable {
  private static final SecureRandom NONCES = new SecureRandom();
  private static final List<String> SMALL_AND_QUICK =
      List.of(
          "-Xms0", // cancels an initial heap in JAVA_TOOL_OPTIONS, which may exceed -Xmx
          "-Xmx512m",
          GarbageCollector.option(),
          "-XX:TieredStopAtLevel=1",
          "-XX:+IgnoreUnrecognizedVMOptions",
          "-XX:+UseTransparentHugePages",
          "-Xlog:pagesize=off",
          "-ea");

  /** How many times its time limit a test may take if it gets too little processor time. */
  private static final int PATIENCE = 3;

  /** The exit code of a process that a signal has ended is this number plus the signal. */
  private static final int SIGNALS = 128;

  private final Path directory;
  private final Duration limit;
  private final List<String> command;
  private final Redirect errors;
  private @Nullable Worker worker;

  /**
   * Creates a JVM for bugs of the reference.
   *
   * @param directory the working directory of the tests
   * @param limit the time limit for a single test
   * @param options further options for Java
   */
  public ZooJvm(Path directory, Duration limit, String... options) {
    this(
        directory,
        limit,
        List.of(),
        Stream.concat(SMALL_AND_QUICK.stream(), Stream.of(options)).toList(),
        Redirect.INHERIT);
  }

  /**
   * Creates a JVM with special settings.
   *
   * @param wrapper the command that runs Java; empty if Java is run directly
   * @param options the options for Java
   * @param errors the destination of the standard error
   */
  public ZooJvm(
      Path directory, Duration limit, List<String> wrapper, List<String> options, Redirect errors) {
    this.errors = errors;
    this.directory = directory;
    this.limit = limit;
    command = new ArrayList<>(wrapper);
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(options);
    command.addAll(
        List.of("-cp", System.getProperty("java.class.path"), ZooWorker.class.getName()));
  }

  /**
   * Returns the outcomes in the order of the tests. A test that exceeds the time limit has failed.
   */
  public List<Outcome> run(Map<String, byte[]> mutant, List<String> tests)
      throws IOException, InterruptedException {
    return run(mutant, tests, limit, Long.MAX_VALUE);
  }

  /** Returns the outcomes of the tests that end before a value of {@link System#nanoTime}. */
  public List<Outcome> run(Map<String, byte[]> mutant, List<String> tests, long deadline)
      throws IOException, InterruptedException {
    return run(mutant, tests, limit, deadline);
  }

  /**
   * Returns the outcomes in the order of the tests.
   *
   * @param limit the time limit for a single test
   * @param deadline a value of {@link System#nanoTime}. Tests that have not ended by this time have
   *     no outcome
   */
  public List<Outcome> run(
      Map<String, byte[]> mutant, List<String> tests, Duration limit, long deadline)
      throws IOException, InterruptedException {
    List<Outcome> outcomes = new ArrayList<>();
    while (outcomes.size() < tests.size() && left(limit, deadline) > 0) {
      Worker running = worker;
      if (running == null) {
        running = new Worker();
        worker = running;
      }
      running.send(mutant, tests.subList(outcomes.size(), tests.size()));
      while (outcomes.size() < tests.size()) {
        Outcome outcome = running.next(tests.get(outcomes.size()), limit, deadline);
        if (outcome == null) {
          close();
          return outcomes;
        }
        outcomes.add(outcome);
        if (running.isOver) {
          close();
          break;
        }
      }
    }
    return outcomes;
  }

  private static long left(Duration limit, long deadline) {
    return deadline == Long.MAX_VALUE
        ? limit.toNanos()
        : Math.min(limit.toNanos(), deadline - System.nanoTime());
  }

  @Override
  public void close() {
    if (worker != null) {
      worker.kill();
      worker = null;
    }
  }

  private final class Worker {
    static final Outcome ENDED = new Outcome("", Colour.BROKEN, 0, "");

    private final BlockingQueue<Outcome> answers = new LinkedBlockingQueue<>();
    private final long nonce = NONCES.nextLong();
    private final Process process;
    private final DataOutputStream jobs;
    private boolean isOver;

    Worker() throws IOException {
      process =
          new ProcessBuilder(command).directory(directory.toFile()).redirectError(errors).start();
      jobs = new DataOutputStream(new BufferedOutputStream(process.getOutputStream()));
      Thread reader = new Thread(this::readAnswers, "zoo-answers");
      reader.setDaemon(true);
      reader.start();
    }

    void send(Map<String, byte[]> mutant, List<String> tests) {
      try {
        new ZooJob(nonce, mutant, tests).write(jobs);
      } catch (IOException e) {
        answers.add(ENDED); // the worker ended before it received the job
      }
    }

    /**
     * Returns the outcome of a test. If the worker does not send one, returns an outcome with the
     * reason, or {@code null} if the deadline has passed. The deadline proves no fault of the test.
     *
     * @throws IOException if a signal has ended the worker, which is no fault of the test either
     */
    @Nullable Outcome next(String test, Duration limit, long deadline)
        throws IOException, InterruptedException {
      Outcome outcome = poll(limit, deadline);
      isOver = outcome == null || outcome == ENDED || !outcome.test().equals(test);
      if (outcome == null && left(limit, deadline) <= 0) {
        return null;
      }
      if (outcome == null) {
        String why = "the test did not end within " + limit.toSeconds() + " s";
        return new Outcome(test, Colour.RED, limit.toMillis(), why);
      }
      if (isOver && process.waitFor(1, TimeUnit.SECONDS) && isSignal(process.exitValue())) {
        throw new IOException(
            String.format(
                Locale.ROOT,
                "signal %d has ended the JVM of the tests. Check the free memory of this machine",
                process.exitValue() - SIGNALS));
      }
      return isOver
          ? new Outcome(test, Colour.BROKEN, 0, "the JVM ended during the test")
          : outcome;
    }

    /**
     * Returns the next outcome, or {@code null} if the test exceeded its limit. On a busy machine a
     * test gets little processor time. Such a test may take up to {@link #PATIENCE} times its
     * limit, until it has used the limit in processor time.
     */
    private @Nullable Outcome poll(Duration limit, long deadline) throws InterruptedException {
      Duration usedBefore = processorTime();
      Outcome outcome = answers.poll(left(limit, deadline), TimeUnit.NANOSECONDS);
      long latest = System.nanoTime() + limit.multipliedBy(PATIENCE - 1).toNanos();
      while (outcome == null && System.nanoTime() < Math.min(latest, deadline)) {
        Duration left = limit.minus(processorTime().minus(usedBefore));
        if (left.isNegative() || left.isZero()) {
          return null;
        }
        long wait = Math.min(left(left, deadline), latest - System.nanoTime());
        outcome = answers.poll(wait, TimeUnit.NANOSECONDS);
      }
      return outcome;
    }

    /** Returns what the JVM has used, including the processes of the sandbox around it. */
    private Duration processorTime() {
      return Stream.concat(Stream.of(process.toHandle()), process.descendants())
          .flatMap(handle -> handle.info().totalCpuDuration().stream())
          .reduce(Duration.ZERO, Duration::plus);
    }

    private void readAnswers() {
      try (DataInputStream in =
          new DataInputStream(new BufferedInputStream(process.getInputStream()))) {
        while (true) {
          answers.add(ZooJob.readOutcome(nonce, in));
        }
      } catch (IOException e) {
        answers.add(ENDED); // the worker has ended, or was killed
      }
    }

    void kill() {
      process.destroyForcibly().onExit().join();
    }
  }

  /** Returns whether an exit code stands for a signal. {@code System.exit(-1)} gives 255. */
  private static boolean isSignal(int exitCode) {
    return exitCode > SIGNALS && exitCode <= SIGNALS + 64;
  }
}
