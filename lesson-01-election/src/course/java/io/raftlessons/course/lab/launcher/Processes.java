package io.raftlessons.course.lab.launcher;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Starts the child processes of the launcher, and ends them when the launcher is stopped. */
final class Processes {
  private Processes() {}

  /** Returns a process of this JVM's Java that uses the terminal of the launcher. */
  static ProcessBuilder java(Path directory, List<String> args) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(OutputEncoding.options());
    command.addAll(args);
    return new ProcessBuilder(command).directory(directory.toFile()).inheritIO();
  }

  /** Runs a process to its end, and returns its exit code. */
  static int run(ProcessBuilder builder) throws IOException, InterruptedException {
    return start(builder).waitFor();
  }

  /** Starts a process that ends with this JVM, even if only this JVM receives the signal. */
  static Process start(ProcessBuilder builder) throws IOException {
    Process process = builder.start();
    Runtime.getRuntime().addShutdownHook(new Thread(process::destroy));
    return process;
  }
}
