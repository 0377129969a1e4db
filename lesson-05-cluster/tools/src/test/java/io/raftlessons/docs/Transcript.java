package io.raftlessons.docs;

import io.raftlessons.course.Bug;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.TextFile;
import io.raftlessons.course.bugs.BugRun;
import io.raftlessons.course.compiler.MutantCompiler;
import io.raftlessons.course.testrun.TestOutput;
import io.raftlessons.script.Command;
import io.raftlessons.script.Script;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Generates the block below {@code <!-- run WHAT ... -->}: the output of a command. All commands
 * run in this JVM. All commands except {@code test} always print the same.
 *
 * <ul>
 *   <li>{@code script LESSON/NAME} with {@code blocks="2-3"}: these blocks of a scenario script,
 *       copied from the file. A test of the lesson checks the script.
 *   <li>{@code play LESSON setup="command; command" do="command; command"}: a script that is
 *       written in the page, on the servers of a lesson. Only the part in {@code do} is shown.
 *   <li>{@code bug ID PACKAGE.CLASS#METHOD}: how this test fails with this known bug.
 *   <li>{@code seed SCENARIO N}: the result of a simulated run. With {@code show="text|text"}, only
 *       the lines that contain one of these texts are shown.
 *   <li>{@code measure WHAT}: see {@link Measures}.
 *   <li>{@code test PACKAGE.CLASS#METHOD}: the output of this test. With {@code
 *       varies="text|text"}, a regular expression, the block stays as it is if only matching parts
 *       differ.
 * </ul>
 *
 * With {@code lines="8"}, only the first eight lines are shown, and an ellipsis follows.
 */
final class Transcript implements AutoCloseable {
  private static final int MAX_WIDTH = 110;

  private final Path root;
  private @Nullable MutantCompiler compiler;
  private final Map<String, Bug> bugs = new TreeMap<>();
  private final Map<String, Lesson> lessons = new LinkedHashMap<>();

  Transcript(Path root) {
    this.root = root;
  }

  /** Returns the code block with its first and last line. */
  List<String> generate(Directive directive) throws IOException {
    List<String> output =
        switch (directive.word(0, "what to run")) {
          case "script" -> script(directive);
          case "bug" -> bug(directive);
          case "play" ->
              Plays.play(
                  directive.word(1, "the lesson"),
                  directive.values().getOrDefault("setup", ""),
                  directive.values().getOrDefault("do", ""));
          case "measure" -> Measures.take(directive.word(1, "what"));
          case "seed" -> seed(directive);
          case "test" -> test(directive.word(1, "PACKAGE.CLASS#METHOD"));
          default -> throw new DocsException("there is no command " + directive.words());
        };
    int max = directive.number("lines", Integer.MAX_VALUE);
    List<String> block = new ArrayList<>();
    block.add(output.get(0).startsWith("$ ") ? "```console" : "```text");
    for (String line : output.subList(0, Math.min(max, output.size()))) {
      if (line.length() <= MAX_WIDTH) {
        block.add(line);
      } else if (line.startsWith("$ ")) {
        int end = line.lastIndexOf(' ', MAX_WIDTH - 2);
        block.add(line.substring(0, end) + " \\");
        block.add("    " + line.substring(end + 1));
      } else {
        block.add(line.substring(0, MAX_WIDTH - 3) + "...");
      }
    }
    if (output.size() > max) {
      block.add("...");
    }
    block.add("```");
    return block;
  }

  private List<String> script(Directive directive) throws IOException {
    String name = directive.word(1, "LESSON/NAME");
    int slash = name.indexOf('/');
    if (slash < 0) {
      throw new DocsException("expected LESSON/NAME, not " + name);
    }
    Path file =
        root.resolve(name.substring(0, slash))
            .resolve("src/test/scripts")
            .resolve(name.substring(slash + 1) + ".script");
    if (!Files.isRegularFile(file)) {
      throw new DocsException("no script " + name);
    }
    Script script = Script.parse(name, TextFile.readString(file));
    int[] range = range(directive.values().getOrDefault("blocks", ""), script.blocks().size());
    List<String> lines = new ArrayList<>();
    for (Script.Block block : script.blocks().subList(range[0] - 1, range[1])) {
      if (!lines.isEmpty()) {
        lines.add("");
      }
      block.commands().stream().map(Command::text).forEach(lines::add);
      lines.add("----");
      lines.addAll(block.expected());
    }
    return lines;
  }

  private static int[] range(String text, int last) {
    String[] ends = (text.isEmpty() ? "1-" + last : text).split("-");
    int from = Integer.parseInt(ends[0]);
    int to = Integer.parseInt(ends[ends.length - 1]);
    if (from < 1 || to < from || to > last) {
      throw new DocsException("blocks=\"" + text + "\": the script has " + last + " blocks");
    }
    return new int[] {from, to};
  }

  private List<String> bug(Directive directive) throws IOException {
    String id = directive.word(1, "the bug's id");
    String test = directive.word(2, "PACKAGE.CLASS#METHOD");
    readBugs();
    Bug bug = bugs.get(id);
    Lesson lesson = lessons.get(id);
    if (bug == null || lesson == null) {
      throw new DocsException("no bug " + id);
    }
    List<String> lines = new ArrayList<>();
    // Without the option, the command runs only the first test of the bug.
    lines.add("$ ./lab bug " + id + (bug.expect().indexOf(test) > 0 ? " --all" : ""));
    lines.add("RED    " + test);
    lines.addAll(failure(lesson, bug, test));
    return lines;
  }

  private List<String> failure(Lesson lesson, Bug bug, String test) throws IOException {
    if (compiler == null) {
      compiler = new MutantCompiler();
    }
    try {
      return Failure.lines(
          BugRun.failure(compiler, lesson, bug, test)
              .orElseThrow(() -> new DocsException(test + " passes on " + bug.id())));
    } catch (IllegalArgumentException e) {
      throw new DocsException(String.valueOf(e.getMessage()));
    }
  }

  private void readBugs() throws IOException {
    if (bugs.isEmpty()) {
      for (Lesson lesson : Lesson.all()) {
        for (Bug bug : lesson.publicBugs()) {
          bugs.put(bug.id(), bug);
          lessons.put(bug.id(), lesson);
        }
      }
    }
  }

  private static List<String> seed(Directive directive) {
    String scenario = directive.word(1, "the scenario");
    long seed = Long.parseLong(directive.word(2, "the seed"));
    List<String> show = List.of(directive.values().getOrDefault("show", "").split("\\|"));
    List<String> lines = new ArrayList<>();
    Seeds.run(scenario, seed).stream()
        .filter(line -> lines.isEmpty() || show.stream().anyMatch(line::contains))
        .forEach(lines::add);
    return lines;
  }

  private static List<String> test(String test) {
    List<String> lines;
    try {
      lines = TestOutput.lines(test);
    } catch (IllegalArgumentException e) {
      throw new DocsException(String.valueOf(e.getMessage()));
    }
    if (lines.isEmpty()) {
      throw new DocsException(test + " prints nothing");
    }
    return lines;
  }

  @Override
  public void close() throws IOException {
    if (compiler != null) {
      compiler.close();
    }
  }
}
