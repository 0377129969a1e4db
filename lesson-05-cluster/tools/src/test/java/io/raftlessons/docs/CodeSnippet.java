package io.raftlessons.docs;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.exercise.Assignment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Generates the block below {@code <!-- code FILE#MEMBER from="text" to="text" skip="text"
 * until="text" mark="text" max="15" -->}: lines of a file of the repository.
 *
 * <p>{@code FILE} is a path from the root or from the {@code io/raftlessons} of a lesson. A page
 * can show a method that a student writes only if a line begins with {@link #SOLUTION_WARNING}.
 *
 * <p>The block starts at the first line that contains the text {@code from}, and ends at the next
 * line that contains {@code to}. The lines from {@code skip} to the one before {@code until} become
 * an ellipsis. The first line with each text of {@code mark} is marked as new; {@code |} separates
 * the texts.
 */
final class CodeSnippet {
  private static final String SOLUTION_WARNING = "**This page shows solutions**";
  private static final int MAX_LINES = 15;

  private final Path root;

  CodeSnippet(Path root) {
    this.root = root;
  }

  /** Returns the code block with its first and last line. */
  List<String> generate(Directive directive, Page page) throws IOException {
    String name = directive.word(0, "FILE");
    String file = name.replaceAll("#.*", "");
    Path path = find(root, file);
    List<String> lines = lines(path, name);
    if (page.lines().stream().noneMatch(line -> line.startsWith(SOLUTION_WARNING))) {
      checkNoSolution(path, lines);
    }
    String shown = root.relativize(path).toString().replace('\\', '/');
    List<String> block = new ArrayList<>();
    block.add("```" + language(file));
    block.add((file.endsWith(".java") || file.endsWith(".proto") ? "// " : "# ") + shorten(shown));
    block.addAll(excerpt(name, lines, directive, MAX_LINES));
    block.add("```");
    return block;
  }

  /** Returns the lines that the options of a directive select, with their marks. */
  static List<String> excerpt(String name, List<String> all, Directive directive, int defaultMax) {
    List<String> lines = new ArrayList<>(all);
    cut(lines, directive);
    String text = String.join("\n", lines).stripIndent();
    lines = new ArrayList<>(text.lines().toList());
    mark(lines, directive.values().getOrDefault("mark", ""));
    int max = directive.number("max", defaultMax);
    if (lines.size() > max) {
      throw new DocsException(
          name + " is " + lines.size() + " lines long: shorten it with from and to, or set max");
    }
    return lines;
  }

  /** Finds a file by its path from the root or from a lesson's {@code io/raftlessons}. */
  static Path find(Path root, String file) throws IOException {
    Path direct = root.resolve(file);
    if (Files.isRegularFile(direct)) {
      return direct;
    }
    return Lesson.all().stream()
        .flatMap(lesson -> lesson.sourceRoots().stream())
        .map(sources -> sources.resolve("io/raftlessons").resolve(file))
        .filter(Files::isRegularFile)
        .findFirst()
        .orElseThrow(() -> new DocsException("no such file: " + file));
  }

  private static List<String> lines(Path path, String name) throws IOException {
    int hash = name.indexOf('#');
    if (hash < 0) {
      return Files.readAllLines(path);
    }
    try {
      JavaSource source = JavaSource.of(path);
      JavaSource.Lines member = source.member(name.substring(hash + 1));
      return source.lines().subList(member.first() - 1, member.last());
    } catch (DocsException e) {
      throw new DocsException(name + ": " + e.getMessage());
    }
  }

  private static void checkNoSolution(Path file, List<String> lines) throws IOException {
    for (Lesson lesson : Lesson.all()) {
      for (Assignment exercise : Assignment.of(lesson)) {
        if (exercise.isSolvedIn(file, lines)) {
          throw new DocsException("a page must not show the solution of exercise " + exercise.id());
        }
      }
    }
  }

  private static void cut(List<String> lines, Directive directive) {
    String from = directive.values().get("from");
    if (from != null) {
      lines.subList(0, lineWith(lines, from, 0)).clear();
    }
    String to = directive.values().get("to");
    if (to != null) {
      lines.subList(lineWith(lines, to, from == null ? 0 : 1) + 1, lines.size()).clear();
    }
    String skip = directive.values().get("skip");
    if (skip != null) {
      int first = lineWith(lines, skip, 0);
      String until = directive.values().get("until");
      int end = until == null ? lines.size() - 1 : lineWith(lines, until, first + 1);
      String indent = lines.get(first).replaceAll("\\S.*", "");
      lines.subList(first, end).clear();
      lines.add(first, indent + "// ...");
    }
  }

  private static int lineWith(List<String> lines, String text, int start) {
    for (int i = start; i < lines.size(); i++) {
      if (lines.get(i).contains(text)) {
        return i;
      }
    }
    throw new DocsException("no line with \"" + text + "\"");
  }

  private static void mark(List<String> lines, String texts) {
    for (String text : texts.isEmpty() ? List.<String>of() : List.of(texts.split("\\|"))) {
      int at = lineWith(lines, text.strip(), 0);
      lines.set(at, lines.get(at) + "  // new");
    }
  }

  private static String language(String file) {
    String suffix = file.substring(file.lastIndexOf('.') + 1);
    return switch (suffix) {
      case "java" -> "java";
      case "proto" -> "protobuf";
      case "xml" -> "xml";
      default -> "text";
    };
  }

  private static String shorten(String path) {
    return path.replaceFirst("lesson-\\d\\d-\\w+/src/\\w+/java/io/raftlessons/", "");
  }
}
