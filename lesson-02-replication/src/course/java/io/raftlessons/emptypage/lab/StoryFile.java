package io.raftlessons.emptypage.lab;

import io.raftlessons.course.TextFile;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Story;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A story as a script. Its title names the stage, because each stage has other rules. */
record StoryFile(String name) {
  void write(Goal goal, Story story) throws IOException {
    List<String> lines = new ArrayList<>(List.of(title(goal)));
    lines.addAll(story.script());
    Path path = Path.of(name);
    Files.createDirectories(path.toAbsolutePath().resolveSibling(""));
    TextFile.writeLines(path, lines);
  }

  List<String> lines() throws IOException {
    return TextFile.readLines(Path.of(name));
  }

  void delete() throws IOException {
    Files.deleteIfExists(Path.of(name));
  }

  /** Returns the stage of the story; empty if the file does not exist or is another script. */
  Optional<Goal> goal() throws IOException {
    String text = new File(name).isFile() ? TextFile.readString(Path.of(name)) : "";
    return Stream.of(Goal.values())
        .filter(Goal::hasRaft)
        .filter(goal -> text.startsWith(title(goal)))
        .findFirst();
  }

  private static String title(Goal goal) {
    return "# " + StoryPlay.title(goal);
  }
}
