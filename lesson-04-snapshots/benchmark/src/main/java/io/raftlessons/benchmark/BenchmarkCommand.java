package io.raftlessons.benchmark;

import java.io.IOException;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The program that the script {@code run} starts. */
@Command(
    name = "run",
    sortOptions = false,
    abbreviateSynopsis = true,
    showDefaultValues = true,
    description =
        "Measures this Raft, other Raft libraries and the limit of the machine, each as three processes, and prints tables in Markdown.",
    footer = {
      "%nTo record a profile of each replica:",
      "  run --engines grpc --jvm-option=-XX:StartFlightRecording=filename={name}.jfr"
    })
public final class BenchmarkCommand implements Callable<Integer> {
  private static final Set<String> MEMORY_FILE_SYSTEMS = Set.of("tmpfs", "ramfs");
  private static final int INTERRUPTED = 130;

  @Mixin private Options options = new Options();

  private BenchmarkCommand() {}

  /** Exits with 0 if all measurements succeeded, 1 if one failed, and 2 if an option is wrong. */
  public static void main(String[] args) {
    System.exit(
        new CommandLine(new BenchmarkCommand())
            .setCaseInsensitiveEnumValuesAllowed(true)
            .execute(args));
  }

  @Override
  public Integer call() throws InterruptedException {
    try {
      options.validate();
    } catch (IllegalArgumentException e) {
      System.err.println("error: " + e.getMessage());
      return CommandLine.ExitCode.USAGE;
    }
    try (Workspace workspace = new Workspace(options.directory)) {
      Runtime.getRuntime().addShutdownHook(new Thread(() -> closeOnExit(workspace)));
      return compare(workspace);
    } catch (CancellationException e) {
      return INTERRUPTED;
    } catch (IOException e) {
      System.err.println(
          "error: cannot use " + options.directory + ": " + e + ". Choose another --directory.");
      return CommandLine.ExitCode.SOFTWARE;
    }
  }

  private int compare(Workspace workspace) throws IOException, InterruptedException {
    String fileSystem = workspace.fileSystem();
    if (MEMORY_FILE_SYSTEMS.contains(fileSystem)) {
      System.err.println(
          "warning: "
              + options.directory
              + " is on "
              + fileSystem
              + ", where fsync does nothing. Choose a --directory on a disk.");
    }
    if (!CpuSample.seesOtherProcesses()) {
      System.err.println(
          "warning: this system does not show the load of other processes. Close other programs.");
    }
    Comparison comparison = new Comparison(options, workspace);
    comparison.run();

    System.out.println();
    System.out.println(comparison.table().toMarkdown());
    System.out.printf(
        Locale.ROOT,
        "Median (range) of %d %s. %d cores, %s, %s, Java %s.%n",
        options.rounds,
        options.rounds == 1 ? "round" : "rounds",
        Runtime.getRuntime().availableProcessors(),
        System.getProperty("os.name"),
        fileSystem,
        System.getProperty("java.version"));
    if (comparison.failures().isEmpty()) {
      return CommandLine.ExitCode.OK;
    }
    System.out.println(
        "\nThese rounds failed. The tables lack their figures from the failure on:\n");
    comparison.failures().forEach(failure -> System.out.println("* " + failure));
    return CommandLine.ExitCode.SOFTWARE;
  }

  private void closeOnExit(Workspace workspace) {
    try {
      workspace.close();
    } catch (IOException e) {
      System.err.println("error: cannot delete the data in " + options.directory + ": " + e);
    }
  }
}
