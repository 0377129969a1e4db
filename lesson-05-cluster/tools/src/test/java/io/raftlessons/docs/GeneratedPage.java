package io.raftlessons.docs;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.PatternSyntaxException;

/** Generates the blocks below the directives of a page. */
final class GeneratedPage implements AutoCloseable {
  private final CodeSnippet code;
  private final SolutionDiff diff;
  private final Transcript transcript;
  private final Tables tables;

  GeneratedPage(Path root) {
    code = new CodeSnippet(root);
    diff = new SolutionDiff(root);
    transcript = new Transcript(root);
    tables = new Tables();
  }

  /**
   * Returns the lines of the page with all generated blocks up to date.
   *
   * @throws DocsException if a directive cannot be followed; the message names its line
   */
  List<String> lines(Page page) throws IOException {
    List<String> fresh = new ArrayList<>();
    List<String> lines = page.lines();
    String fence = "";
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i);
      fresh.add(line);
      String start = Page.fenceOf(line);
      if (!fence.isEmpty()) {
        fence = start.startsWith(fence) && line.strip().equals(start) ? "" : fence;
      } else if (!start.isEmpty()) {
        fence = start;
      } else if (Directive.is(line)) {
        int at = i + 1;
        i += oldBlock(lines.subList(at, lines.size()));
        fresh.addAll(block(page, new Page.Line(at, line), lines.subList(at, i + 1)));
      }
    }
    return fresh;
  }

  /** Returns the new block, or the old one if they differ only in the parts that may vary. */
  private List<String> block(Page page, Page.Line line, List<String> old) throws IOException {
    try {
      Directive directive = Directive.parse(line.text());
      String indent = line.text().substring(0, line.text().indexOf("<!--"));
      List<String> fresh =
          generate(page, directive).stream()
              .map(generated -> generated.isEmpty() ? "" : indent + generated)
              .toList();
      String varies = directive.values().getOrDefault("varies", "");
      return fixed(old, varies).equals(fixed(fresh, varies)) ? old : fresh;
    } catch (DocsException | PatternSyntaxException e) {
      throw new DocsException(page.at(line) + ": " + e.getMessage());
    }
  }

  private List<String> generate(Page page, Directive directive) throws IOException {
    return switch (directive.kind()) {
      case "code" -> code.generate(directive, page);
      case "diff" -> diff.generate(directive);
      case "run" -> transcript.generate(directive);
      case "step" -> StepListing.generate(directive);
      default -> tables.generate(directive, page.path());
    };
  }

  private static List<String> fixed(List<String> lines, String varies) {
    return lines.stream().map(line -> line.replaceAll(varies, "")).toList();
  }

  /** Returns the length of the code block or table at the start of these lines, or 0. */
  private static int oldBlock(List<String> lines) {
    if (lines.isEmpty()) {
      return 0;
    }
    String fence = Page.fenceOf(lines.get(0));
    int end = 0;
    if (fence.isEmpty()) {
      while (end < lines.size() && lines.get(end).strip().startsWith("|")) {
        end++;
      }
      return end;
    }
    do {
      end++;
      if (end == lines.size()) {
        throw new DocsException("the code block has no end: " + lines.get(0));
      }
    } while (!lines.get(end).strip().equals(fence));
    return end + 1;
  }

  @Override
  public void close() throws IOException {
    transcript.close();
  }
}
