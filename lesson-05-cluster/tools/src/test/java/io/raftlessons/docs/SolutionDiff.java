package io.raftlessons.docs;

import io.raftlessons.course.TextFile;
import io.raftlessons.course.steps.LineDiff;
import io.raftlessons.emptypage.lab.RaftLesson;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Generates the block below {@code <!-- diff 3 -->}: what the {@code PlainRaft} of this lesson adds
 * to that of the lesson before. Below {@code <!-- diff 2 tuned -->}, the block has what the {@code
 * TunedRaft} of this lesson changes in its {@code PlainRaft}.
 */
final class SolutionDiff {
  private final Path root;

  SolutionDiff(Path root) {
    this.root = root;
  }

  List<String> generate(Directive directive) throws IOException {
    String number = directive.word(0, "a lesson");
    boolean tuned = directive.words().contains("tuned");
    if (!number.matches(tuned ? "[25]" : "[345]")) {
      throw new DocsException(
          "lesson " + number + " has no diff. Name lesson " + (tuned ? "2 or 5" : "3, 4 or 5"));
    }
    RaftLesson lesson = RaftLesson.numbered(Integer.parseInt(number));
    List<String> block = new ArrayList<>(List.of("```diff"));
    LineDiff.changes(
            withoutImports(tuned ? lesson : lesson.previous(), "PlainRaft.java"),
            withoutImports(lesson, tuned ? "TunedRaft.java" : "PlainRaft.java"))
        .forEach(line -> block.add(line.stripTrailing()));
    block.add("```");
    return block;
  }

  private String withoutImports(RaftLesson lesson, String file) throws IOException {
    Path sources = root.resolve(lesson.solutionDirectory());
    String source = TextFile.readString(sources.resolve(file));
    return source.substring(source.indexOf("/**"));
  }
}
