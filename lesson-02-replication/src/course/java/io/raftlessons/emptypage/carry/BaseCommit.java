package io.raftlessons.emptypage.carry;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlessons.course.UsageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The files as they were before an edit, in a commit of the repository at {@code root}. */
record BaseCommit(Path root, String name) {
  /** Returns the paths of all files in the commit, relative to {@code root}. */
  List<String> files() throws IOException {
    return List.of(git("ls-tree", "-r", "-z", "--name-only", name).split("\0"));
  }

  String read(String path) throws IOException {
    return git("show", name + ":./" + path);
  }

  private String git(String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of("git", "-C", root.toString()));
    command.addAll(List.of(arguments));
    Process git = new ProcessBuilder(command).start();
    String output = new String(git.getInputStream().readAllBytes(), UTF_8);
    String error = new String(git.getErrorStream().readAllBytes(), UTF_8).strip();
    if (git.onExit().join().exitValue() != 0) {
      throw new UsageException(
          "Git cannot read '%s' (%s). Work in a clone, and name one of its commits"
              .formatted(name, error));
    }
    return output;
  }
}
