package io.raftlessons.course.bugs;

import io.raftlessons.course.compiler.MutantCompiler;
import io.raftlessons.course.compiler.MutantLoader;
import io.raftlessons.course.grading.SeparateScore;
import io.raftlessons.course.grading.SubmittedParts;
import io.raftlessons.course.testrun.Outcome;
import io.raftlessons.course.testrun.SimulatedRuns;
import io.raftlessons.course.testrun.TestRun;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * The main class of the JVM in which bugs run. Bugs need a separate JVM, because only the end of a
 * JVM reliably stops everything that a bug has started. The worker reads {@link ZooJob}s from its
 * input, and writes {@link Outcome}s to its output. The worker ends when its input ends, even if a
 * test is still running.
 */
final class ZooWorker {
  /**
   * Replaces the class path, so that tests cannot start other JVMs. Another JVM would run without
   * the bug.
   */
  private static final String NO_CLASS_PATH = "no-class-path-where-bugs-run";

  private ZooWorker() {}

  public static void main(String[] args) throws IOException {
    DataInputStream in = new DataInputStream(new BufferedInputStream(System.in));
    DataOutputStream out =
        new DataOutputStream(new BufferedOutputStream(new FileOutputStream(FileDescriptor.out)));
    discardOutput();
    System.setProperty(MutantCompiler.COMPILE_PATH, System.getProperty("java.class.path"));
    System.setProperty("java.class.path", NO_CLASS_PATH);
    ExecutorService runner = Executors.newSingleThreadExecutor();
    try {
      while (true) {
        ZooJob job = ZooJob.read(in);
        runner.execute(() -> run(job, out));
      }
    } catch (EOFException e) {
      Runtime.getRuntime().halt(0);
    }
  }

  /** Discards what the tests print and log, because failures are expected here. */
  private static void discardOutput() {
    PrintStream nowhere =
        new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
    System.setOut(nowhere);
    System.setErr(nowhere);
    System.setIn(InputStream.nullInputStream());
  }

  private static void run(ZooJob job, DataOutputStream out) {
    ClassLoader loader = new MutantLoader(job.mutant(), ZooWorker.class.getClassLoader());
    try {
      for (String test : job.tests()) {
        job.writeOutcome(outcome(test, loader), out);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(
          e); // the reader has gone, so the input ends, too, and the JVM with it
    }
  }

  private static Outcome outcome(String test, ClassLoader loader) {
    if (test.equals(SubmittedParts.CHECK)) {
      return SubmittedParts.check();
    }
    if (test.equals(SeparateScore.JOB)) {
      return SeparateScore.gradeHere();
    }
    return SimulatedRuns.isNamed(test) ? SimulatedRuns.of(test, loader) : TestRun.of(test, loader);
  }
}
