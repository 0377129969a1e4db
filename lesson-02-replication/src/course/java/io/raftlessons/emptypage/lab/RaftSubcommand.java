package io.raftlessons.emptypage.lab;

import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;

/**
 * A command {@code ./lab raft NAME} from a package that uses this one. The command is registered as
 * a service, so that the two packages form no cycle.
 */
public interface RaftSubcommand {
  /** Returns the registered command with a name, if there is one. */
  static Optional<RaftSubcommand> named(String name) {
    return ServiceLoader.load(RaftSubcommand.class).stream()
        .map(ServiceLoader.Provider::get)
        .filter(command -> command.name().equals(name))
        .findAny();
  }

  String name();

  /** Runs the command with the arguments after its name, and returns whether it succeeded. */
  boolean run(RaftLesson lesson, List<String> args, PrintStream out) throws IOException;
}
