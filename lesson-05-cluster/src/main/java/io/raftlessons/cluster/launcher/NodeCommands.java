package io.raftlessons.cluster.launcher;

import io.raftlessons.cluster.config.LocalFiles;
import io.raftlessons.cluster.control.ControlClient;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/** The commands for the nodes' processes, and for the data directory. */
final class NodeCommands extends BaseCommand {

  /** How long {@code down} waits for the launcher, which only closes files after the last node. */
  private static final int LAUNCHER_END_SECONDS = 10;

  @Command(description = "Kills a node with SIGKILL, as in a crash.")
  void kill(@Parameters(paramLabel = "N", description = NODE) int node) {
    launch("kill", node);
  }

  @Command(description = "Stops a node cleanly.")
  void stop(@Parameters(paramLabel = "N", description = NODE) int node) {
    ControlClient control = cluster().requireLauncher("stop");
    report(
        explainingDelay(
            "the node hands over its work and stops",
            () -> control.call("stop", requireNode(node))));
  }

  @Command(description = "Starts a node that was killed, was stopped or has ended by itself.")
  void start(@Parameters(paramLabel = "N", description = NODE) int node) {
    launch("start", node);
  }

  @Command(
      description =
          "Cuts a node off from the other nodes, but not from its clients. Needs 'cluster up --chaos'.")
  void isolate(@Parameters(paramLabel = "N", description = NODE) int node) {
    launch("isolate", node);
  }

  @Command(description = "Reconnects a node that was cut off with 'isolate'.")
  void heal(@Parameters(paramLabel = "N", description = NODE) int node) {
    launch("heal", node);
  }

  private void launch(String command, int node) {
    report(cluster().requireLauncher(command).call(command, requireNode(node), this::printWaiting));
  }

  @Command(description = "Prints the last lines of a node's output.")
  void logs(
      @Parameters(paramLabel = "N", description = NODE) int node,
      @Option(
              names = {"-f", "--follow"},
              description = "Keep printing new lines until Ctrl-C.")
          boolean follow,
      @Option(
              names = {"-n", "--lines"},
              paramLabel = "COUNT",
              defaultValue = "50",
              description = "The number of lines, 0 to 100000 (default ${DEFAULT-VALUE}).")
          int lines)
      throws IOException, InterruptedException {
    cluster().requireLauncher("logs");
    Path file = directory().log(requireNode(node));
    if (lines < 0 || lines > 100_000) {
      throw new CommandException("--lines must be from 0 to 100000, not " + lines);
    }
    if (!LocalFiles.exists(file)) {
      throw new CommandException("there is no log at " + file);
    }
    Files.newInputStream(file).close(); // Fails with the reason if 'tail' could not read the file.
    // With -F, 'tail' continues with the new file when the launcher has renamed the old one.
    Process tail =
        new ProcessBuilder("tail", follow ? "-Fn" : "-n", "" + lines, file.toString())
            // With -F, 'tail' does not end after an error, so its messages must appear at once.
            .redirectError(follow ? ProcessBuilder.Redirect.INHERIT : ProcessBuilder.Redirect.PIPE)
            .start();
    Runtime.getRuntime().addShutdownHook(new Thread(tail::destroy));
    BufferedReader output = tail.inputReader(StandardCharsets.UTF_8);
    for (String line = output.readLine(); line != null; line = output.readLine()) {
      out().println(line);
      if (out().checkError()) {
        return; // Nobody reads the output any more.
      }
    }
    int code = tail.waitFor();
    if (code > 0 && code < 128) { // From 128, a signal has ended it, such as that of Ctrl-C.
      String reasons =
          tail.errorReader().lines().map(line -> ": " + line).collect(Collectors.joining());
      throw new CommandException("'tail' failed with exit code " + code + reasons);
    }
  }

  @Command(
      description = {
        "Stops all nodes and the launcher, and waits until they have ended.",
        "First uploads the writes that S3 lacks, and exits with 1 if that fails."
      })
  int down() throws InterruptedException {
    ControlClient control = cluster().requireLauncher("down");
    long launcher = StatusReport.read(control.call("status", 0)).launcherPid();
    JsonNode answer =
        explainingDelay(
            "the nodes upload any writes that S3 lacks, and stop",
            () -> control.call("down", 0, reason -> out().printf("waiting: %s%n", reason).flush()));
    Optional<ProcessHandle> process = ProcessHandle.of(launcher);
    if (process.isPresent()) {
      try {
        process.get().onExit().get(LAUNCHER_END_SECONDS, TimeUnit.SECONDS);
      } catch (TimeoutException | ExecutionException e) {
        throw new CommandException(
            "the nodes are stopped, but the launcher (pid " + launcher + ") has not ended", e);
      }
    }
    report(answer);
    return answer.path(ControlRequests.UPLOAD_FAILED).asBoolean(false)
        ? ExitCode.SOFTWARE
        : ExitCode.OK;
  }

  @Command(
      description = {
        "Deletes the data directory of a cluster that is not running.",
        "This includes the S3 store that 'cluster up' runs, with all its snapshots. Other S3 stores"
            + " and backup files are not deleted."
      })
  void wipe(@Option(names = "--yes", description = DO_NOT_ASK) boolean yes) throws IOException {
    ClusterDirectory directory = directory();
    directory.requireCluster();
    Closeable lock = directory.lock();
    try {
      directory.requireOwn();
      String question =
          "Delete all data of the cluster in %s%s%s?"
              .formatted(
                  directory.root(),
                  directory.hasNodesSetAside() ? ", including the nodes in " + SetAside.PARENT : "",
                  directory.hasS3Store() ? ", and all snapshots in its S3 store" : "");
      if (!yes && !confirmed(question)) {
        throw new CommandException("nothing was deleted");
      }
      List<String> left = directory.wipe();
      out().println("deleted the cluster's data in " + directory.root());
      if (!left.isEmpty()) {
        out()
            .println(
                "these files do not belong to the cluster and were kept: "
                    + String.join(", ", left));
      }
    } finally {
      lock.close();
    }
  }
}
