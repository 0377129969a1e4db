package io.raftlessons.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.raftlessons.benchmark.replica.Load;
import io.raftlessons.benchmark.replica.LoadResult;
import io.raftlessons.benchmark.replica.ReplicaServer;
import io.raftlessons.benchmark.replica.ReplicaStatus;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** Sends requests to the {@link ReplicaServer} in another process. */
final class ReplicaProcess {
  /** Time that a replica gets to answer, in addition to the duration of a load, in seconds. */
  private static final int ANSWER_SECONDS = 60;

  private static final int KEPT_LINES = 20;

  private final String name;
  private final Process process;
  private final PrintStream requests;

  /** Answers that were not yet taken. An empty element means that the output has ended. */
  private final BlockingQueue<Optional<String>> answers = new LinkedBlockingQueue<>();

  /** The last lines of the output that are not answers, for error messages. */
  private final Queue<String> lastLines = new ConcurrentLinkedQueue<>();

  /** Starts to read the output of the process. With {@code verbose}, the output is also printed. */
  ReplicaProcess(String name, Process process, boolean verbose) {
    this.name = name;
    this.process = process;
    requests = new PrintStream(process.getOutputStream(), true, UTF_8);
    Thread reader = new Thread(() -> readOutput(verbose), name);
    reader.setDaemon(true);
    reader.start();
  }

  String name() {
    return name;
  }

  ReplicaStatus status() throws IOException, InterruptedException {
    return ReplicaStatus.parse(ask(ReplicaServer.STATUS, ANSWER_SECONDS));
  }

  double compilationSeconds() throws IOException, InterruptedException {
    return Long.parseLong(ask(ReplicaServer.COMPILATION, ANSWER_SECONDS)) / 1e3;
  }

  LoadResult run(Load load) throws IOException, InterruptedException {
    return LoadResult.parse(ask(load.toLine(), (long) load.totalSeconds() + ANSWER_SECONDS));
  }

  /** Returns the processor time that the process has used, or 0 if the system does not tell. */
  double cpuSeconds() {
    return process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos() / 1e9;
  }

  /** Asks the replica to exit normally, which lets a profiler write its file. */
  void requestExit() {
    requests.close();
  }

  void awaitExit() throws IOException, InterruptedException {
    if (!process.waitFor(ANSWER_SECONDS, SECONDS)) {
      throw failure("did not exit within " + ANSWER_SECONDS + " s");
    }
  }

  private String ask(String request, long seconds) throws IOException, InterruptedException {
    // println does not throw if the replica has ended. The queue of answers then shows the end.
    requests.println(request);
    Optional<String> answer = answers.poll(seconds, SECONDS);
    if (answer == null) {
      throw failure("did not answer within " + seconds + " s");
    }
    return answer.orElseThrow(() -> failure("has ended"));
  }

  private IOException failure(String problem) {
    String output =
        lastLines.isEmpty() ? "" : ".\nIts last output:\n" + String.join("\n", lastLines);
    return new IOException(name + " " + problem + output);
  }

  private void readOutput(boolean verbose) {
    try (BufferedReader output = process.inputReader(UTF_8)) {
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        if (line.startsWith(ReplicaServer.ANSWER)) {
          answers.add(Optional.of(line.substring(ReplicaServer.ANSWER.length())));
        } else if (verbose) {
          System.err.println(name + ": " + line);
        } else {
          keep(line);
        }
      }
    } catch (IOException e) {
      keep("The rest of the output is unreadable: " + e);
    }
    answers.add(Optional.empty());
  }

  private void keep(String line) {
    lastLines.add(line);
    if (lastLines.size() > KEPT_LINES) {
      lastLines.remove();
    }
  }
}
