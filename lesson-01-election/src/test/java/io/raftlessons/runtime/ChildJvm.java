package io.raftlessons.runtime;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Builds the command for a second JVM with the Java and the class path of the test. */
public final class ChildJvm {
  private final List<String> options;

  public ChildJvm(String... options) {
    this.options = List.of(options);
  }

  /** Returns a process, not yet started, that runs the main method of a class. */
  public ProcessBuilder running(Class<?> main, String... arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(options);
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command);
  }
}
