package io.raftlessons.cluster.launcher;

import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.Settings;
import io.raftlessons.cluster.node.NodeMain;
import io.raftlessons.runtime.Reasons;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node of the cluster as its launcher sees it. The node's process ends when the pipe to its
 * standard input is closed, so it ends at the latest when its launcher dies. Thread-safe.
 */
final class LocalNode {
  /** The {@link #endReason} of a process that was asked to stop, until something else ends it. */
  private static final String STOPPED = "stopped";

  private static final int MAX_LINE_CHARS = 8192;
  private static final int LAST_LINES = 20;

  /** How long the output of an ended process may stay open. */
  private static final long OUTPUT_SECONDS = 1;

  private static final Logger LOG = LoggerFactory.getLogger(LocalNode.class);

  private final ClusterConfig config;
  private final int number;
  private final RotatingLog log;
  private final Launcher.Console console;

  private final Deque<String> lastLines = new ArrayDeque<>();

  /** The last process of the node; null if it was never started. */
  private volatile @Nullable Process process;

  /** Why this launcher has ended the last process; "" if it has not. */
  private volatile String endReason = "";

  private volatile boolean isolated;

  /** The last step of its stop that the last process has reported; "" if there is none. */
  private volatile String stopStep = "";

  /** Completes when the node confirms the last {@link #drain}. */
  private volatile CompletableFuture<Boolean> draining = new CompletableFuture<>();

  /** Completes when the node has finished the last {@link #drain}, or has ended. */
  private volatile CompletableFuture<Boolean> drained = new CompletableFuture<>();

  /** Completes with the node's answer to {@link #upload}. */
  private volatile CompletableFuture<String> uploaded = new CompletableFuture<>();

  /** Completes with the node's answer to {@link #explainStart}. */
  private volatile CompletableFuture<String> step = new CompletableFuture<>();

  /** Completes when the end of the last process was reported. */
  private volatile CompletableFuture<?> reported = CompletableFuture.completedFuture(null);

  LocalNode(ClusterConfig config, int number, RotatingLog log, Launcher.Console console) {
    this.config = config;
    this.number = number;
    this.log = log;
    this.console = console;
  }

  int number() {
    return number;
  }

  String name() {
    return ClusterConfig.nodeName(number);
  }

  boolean running() {
    Process current = process;
    return current != null && current.isAlive();
  }

  /** Returns the id of the last process; 0 if the node was never started. */
  long pid() {
    Process current = process;
    return current == null ? 0 : current.pid();
  }

  /** Returns the reason why the node has ended; "" if it is running or was never started. */
  String end() {
    Process current = process;
    if (current == null || current.isAlive()) {
      return "";
    }
    return endReason.isEmpty() ? "ended by itself, exit code " + current.exitValue() : endReason;
  }

  /** Returns whether the process still runs although this launcher has asked it to end. */
  boolean stopping() {
    return running() && !endReason.isEmpty();
  }

  /** Returns whether the last process has ended without being asked to. */
  boolean endedByItself() {
    return !end().isEmpty() && endReason.isEmpty();
  }

  List<String> lastLines() {
    synchronized (lastLines) {
      return new ArrayList<>(lastLines);
    }
  }

  /**
   * Starts the node's process. Does not wait until the node answers.
   *
   * @param nodes how many nodes share this machine, including this one
   * @param bootstrap whether the node writes the first configuration if it has no data
   * @param parts the student's parts that the node uses
   * @param classes the archive that the node uses or helps to create
   * @param ended called when the process has ended, for any reason
   * @param waiting receives the reason if the start has to wait for a port
   */
  void start(
      int nodes,
      boolean bootstrap,
      StudentParts parts,
      ClassArchive classes,
      Consumer<LocalNode> ended,
      Consumer<String> waiting) {
    CompletableFuture<?> before = lastReport();
    before.join(); // Otherwise, the report would describe the new process.
    PortCheck.requireFree(config, number, waiting);
    spawn(before, NodeCommand.node(config, number, nodes, bootstrap, parts, classes), ended);
  }

  /** Returns {@link #reported} of a node that is not running. */
  private synchronized CompletableFuture<?> lastReport() {
    if (running()) {
      throw new CommandException(name() + " is already running (pid " + pid() + ")");
    }
    return reported;
  }

  /**
   * @param before the value of {@link #reported} for which the caller has waited
   */
  private synchronized void spawn(
      CompletableFuture<?> before, ProcessBuilder command, Consumer<LocalNode> ended) {
    if (!lastReport().equals(before)) {
      throw new CommandException("another command has just started " + name());
    }
    synchronized (lastLines) {
      lastLines.clear();
    }
    try {
      Process started = command.redirectErrorStream(true).start();
      endReason = "";
      isolated = false;
      stopStep = "";
      process = started;
      CompletableFuture<?> output =
          CompletableFuture.runAsync(() -> read(started), task -> daemon(task, name() + "-output"));
      reported =
          started
              .onExit()
              // Do not wait longer: a child process of the node could keep the pipe open.
              // Without the copy, the timeout would make a late thread skip the node's output.
              .thenCompose(
                  end -> output.copy().completeOnTimeout(null, OUTPUT_SECONDS, TimeUnit.SECONDS))
              // The report blocks while the terminal is stopped. It must not occupy the common
              // pool, which onExit needs.
              .thenRunAsync(() -> ended.accept(this), task -> daemon(task, name() + "-end"));
    } catch (IOException e) {
      throw new CommandException("cannot start " + name() + ": " + Reasons.of(e), e);
    }
  }

  static void daemon(Runnable task, String name) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    thread.start();
  }

  private void read(Process from) {
    BoundedLines lines = new BoundedLines(from.getInputStream(), MAX_LINE_CHARS);
    try {
      for (String line = lines.next(); line != null; line = lines.next()) {
        switch (line) {
          case NodeMain.DRAINING -> draining.complete(true);
          case NodeMain.DRAINED -> drained.complete(true);
          default -> {
            if (line.startsWith(NodeMain.STEP)) {
              step.complete(line.substring(NodeMain.STEP.length()));
            } else if (line.startsWith(NodeMain.UPLOAD_ENDED)) {
              uploaded.complete(line.substring(NodeMain.UPLOAD_ENDED.length()));
            } else if (line.startsWith(NodeMain.STOP_STEP)) {
              stopStep = line.substring(NodeMain.STOP_STEP.length());
            } else {
              write(line);
            }
          }
        }
      }
    } catch (IOException e) {
      LOG.debug("output of process {} ended", from.pid(), e);
    }
    drained.complete(false);
    uploaded.complete(unconfirmedUpload());
  }

  private void write(String line) {
    synchronized (lastLines) {
      lastLines.add(line);
      if (lastLines.size() > LAST_LINES) {
        lastLines.remove();
      }
    }
    try {
      log.line(line);
    } catch (IOException e) {
      // Report this to the user only. A full disk for logs must not stop the node.
      console.output(name(), "(cannot write its log file: " + Reasons.of(e) + ")");
    }
    console.output(name(), line);
  }

  /**
   * Returns the time after which a node counts as hung if it has not answered a line on its
   * standard input. A node on a busy machine may need seconds.
   */
  private Duration answerLimit() {
    return config.get(Settings.STOP_TIMEOUT).dividedBy(4);
  }

  /**
   * Makes a node that is not ready log the stacks of its threads.
   *
   * @return a future of a sentence that names the node and the step of its start
   */
  CompletableFuture<String> explainStart() {
    CompletableFuture<String> answer = new CompletableFuture<>();
    step = answer;
    Process current = process;
    if (current != null) {
      writeTo(current, NodeMain.EXPLAIN);
    }
    return answer
        .completeOnTimeout(
            "not answering its launcher, so its JVM is still starting or is paused",
            answerLimit().toMillis(),
            TimeUnit.MILLISECONDS)
        .thenApply(now -> name() + " is " + now);
  }

  /**
   * Lets the node's running handlers finish their steps, and begins no others until its restart.
   *
   * @return a future that completes when no handler runs, or when the node seems to hang
   */
  CompletableFuture<?> drain() {
    CompletableFuture<Boolean> confirmed = new CompletableFuture<>();
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    draining = confirmed;
    drained = done;
    Process current = process;
    if (current != null) {
      writeTo(current, NodeMain.DRAIN);
    }
    return confirmed
        .completeOnTimeout(false, answerLimit().toMillis(), TimeUnit.MILLISECONDS)
        .thenCompose(answers -> answers ? done : confirmed);
  }

  /** Returns whether the node runs and has answered the last {@link #drain}. */
  boolean hasConfirmedDrain() {
    return running() && draining.getNow(false);
  }

  /**
   * Brings the last writes of the cluster to the archive, within {@code stop-timeout}.
   *
   * @return a future with a warning for the user; with "" if the archive has all writes
   */
  CompletableFuture<String> upload() {
    CompletableFuture<String> done = new CompletableFuture<>();
    uploaded = done;
    Process current = process;
    if (current != null) {
      writeTo(current, NodeMain.UPLOAD);
    }
    Duration limit = config.get(Settings.STOP_TIMEOUT).plus(answerLimit());
    return done.completeOnTimeout(unconfirmedUpload(), limit.toMillis(), TimeUnit.MILLISECONDS);
  }

  private String unconfirmedUpload() {
    return name() + " has not confirmed the last upload. 'cluster snapshots' shows what S3 has";
  }

  /**
   * Stops the node cleanly, or kills it if it takes longer than the timeout. Returns how it ended.
   *
   * @param command {@link NodeMain#STOP} or {@link NodeMain#STOP_WITH_ALL}
   */
  String stop(String command, Duration timeout) {
    Process current = noteExitReason(STOPPED);
    writeTo(current, command);
    boolean stopped =
        current
            .onExit()
            .thenApply(end -> true)
            .completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS)
            .join();
    if (!stopped) {
      String step = stopStep;
      String late =
          String.format(
              Locale.ROOT,
              "did not stop within %d ms and was killed %s",
              timeout.toMillis(),
              step.isEmpty() ? "before it had begun to stop" : "while " + step);
      noteEnd(current, late);
      current.destroyForcibly();
      write("launcher: " + name() + " " + late);
      current.onExit().join();
    } else if (current.exitValue() != 0 && endReason.equals(STOPPED)) {
      noteEnd(
          current,
          String.format(
              Locale.ROOT,
              "ended with exit code %d; 'cluster logs %d' shows why",
              current.exitValue(),
              number));
    }
    String reason = endReason;
    return reason.isEmpty() ? STOPPED : reason; // Another command may have started it again.
  }

  /** Kills the node with SIGKILL, also while another command waits for it to stop. */
  void kill() {
    noteExitReason("killed").destroyForcibly().onExit().join();
  }

  /** Notes why the running process is about to end, and returns that process. */
  private synchronized Process noteExitReason(String reason) {
    Process current = required();
    endReason = reason;
    return current;
  }

  private synchronized void noteEnd(Process ending, String reason) {
    if (ending.equals(process)) {
      endReason = reason;
    }
  }

  /** Kills the node with SIGKILL at once. Waits neither for its end nor for other calls. */
  void destroy() {
    Process current = process;
    if (current != null) {
      current.destroyForcibly();
    }
  }

  /** Cuts the node off from the other nodes, or ends that. Returns a message for the user. */
  String isolate(boolean cutOff) {
    writeTo(required(), cutOff ? NodeMain.ISOLATE : NodeMain.HEAL);
    isolated = cutOff;
    return cutOff
        ? String.format(
            Locale.ROOT,
            "%s is cut off from the other nodes until 'cluster heal %d'",
            name(),
            number)
        : name() + " is connected to the other nodes";
  }

  /** Returns whether the node runs and is cut off from the others. */
  boolean isolated() {
    return isolated && running();
  }

  /** Tells the node to let other nodes lead what it leads. */
  void handOver() {
    writeTo(required(), NodeMain.HAND_OVER);
  }

  /** Writes a line to the standard input of the node. */
  private void writeTo(Process current, String line) {
    try {
      OutputStream in = current.getOutputStream();
      in.write((line + "\n").getBytes(StandardCharsets.UTF_8));
      in.flush();
    } catch (IOException e) {
      LOG.debug("{} has already ended", name(), e);
    }
  }

  private Process required() {
    Process current = process;
    if (current == null || !current.isAlive()) {
      throw new CommandException(name() + " is not running");
    }
    return current;
  }

  void closeLog() {
    try {
      log.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
