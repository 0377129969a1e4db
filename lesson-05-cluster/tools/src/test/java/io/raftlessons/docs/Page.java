package io.raftlessons.docs;

import io.raftlessons.guards.CommittedFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * A Markdown file of the repository.
 *
 * @param path relative to the root of the repository
 */
record Page(Path path, List<String> lines) {
  /** A line of prose with its number, from 1. */
  record Line(int number, String text) {}

  /** Matches the path in a link to a file of the repository. */
  private static final Pattern LINKED = Pattern.compile("]\\(([\\w./-]+)[#)]");

  /**
   * Returns the pages of the manual, sorted by path: those that are committed, and those that a
   * reader reaches through links from the README. A user's own notes are neither.
   */
  static List<Page> all(Path root) throws IOException {
    Deque<Path> open = new ArrayDeque<>(List.of(Path.of("README.md")));
    CommittedFiles.in(root).orElse(List.of()).stream()
        .filter(file -> file.matches("(docs|lesson-[^/]+)/.*\\.md"))
        .forEach(file -> open.add(Path.of(file)));
    Map<Path, Page> pages = new TreeMap<>();
    while (!open.isEmpty()) {
      Path path = open.remove().normalize();
      Path file = root.resolve(path);
      if (Files.isDirectory(file)) {
        open.add(path.resolve("README.md"));
      } else if (!pages.containsKey(path) && isPage(path) && Files.exists(file)) {
        Page page = new Page(path, Files.readAllLines(file));
        pages.put(path, page);
        for (Line line : page.prose()) {
          LINKED
              .matcher(line.text())
              .results()
              .forEach(link -> open.add(path.resolveSibling(link.group(1))));
        }
      }
    }
    return List.copyOf(pages.values());
  }

  private static boolean isPage(Path path) {
    return path.toString().endsWith(".md") && !path.startsWith("..");
  }

  /** Returns the lines outside of code blocks and comments. */
  List<Line> prose() {
    List<Line> prose = new ArrayList<>();
    String fence = "";
    boolean comment = false;
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i);
      String start = fenceOf(line);
      if (!fence.isEmpty()) {
        if (start.startsWith(fence) && line.strip().equals(start)) {
          fence = "";
        }
      } else if (!start.isEmpty()) {
        fence = start;
      } else if (comment || line.strip().startsWith("<!--")) {
        comment = !line.contains("-->");
      } else {
        prose.add(new Line(i + 1, line));
      }
    }
    return prose;
  }

  /** Returns the backticks or tildes that start or end a code block in this line, or "". */
  static String fenceOf(String line) {
    String text = line.strip();
    for (char c : new char[] {'`', '~'}) {
      int length = 0;
      while (length < text.length() && text.charAt(length) == c) {
        length++;
      }
      if (length >= 3) {
        return text.substring(0, length);
      }
    }
    return "";
  }

  String at(Line line) {
    return path.toString().replace('\\', '/') + ":" + line.number();
  }
}
