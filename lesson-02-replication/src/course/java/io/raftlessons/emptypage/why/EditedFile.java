package io.raftlessons.emptypage.why;

import io.raftlessons.course.steps.LineDiff;
import io.raftlessons.emptypage.lab.Variant.Edit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Applies a variant's edits to a file for a reader. An edit ignores line breaks and comments, so
 * this class replaces only the tokens that differ, and keeps the layout of the others.
 */
final class EditedFile {
  private static final Pattern TOKEN =
      Pattern.compile("(?s)/\\*.*?\\*/|//[^\n]*|\"[^\"]*\"|\\w+|[-+=!<>&|]+|\\S");

  private final SolutionFile file;
  private final String original;
  private String text;

  /** The line of the first token that an edit has changed; 0 if no edit matches this file. */
  private int changedLine;

  EditedFile(SolutionFile file, List<Edit> edits) {
    this.file = file;
    original = String.join("\n", file.lines());
    text = original;
    edits.forEach(this::apply);
  }

  int changedLine() {
    return changedLine;
  }

  /** Returns the change in the format of {@link LineDiff#changes}, without gaps at its ends. */
  List<String> diff() {
    List<String> edited = new ArrayList<>();
    for (String line : text.lines().toList()) {
      edited.addAll(line.contains("\0") ? statements(line.replace("\0", "")) : List.of(line));
    }
    List<String> diff = LineDiff.changes(original, String.join("\n", edited));
    int from = diff.get(0).equals("...") ? 1 : 0;
    int to = diff.size() - (diff.get(diff.size() - 1).equals("...") ? 1 : 0);
    return List.copyOf(diff.subList(from, Math.max(from, to)));
  }

  /** Applies an edit if this file has its code. A NUL character flags each changed line. */
  private void apply(Edit edit) {
    List<MatchResult> all = tokens(text);
    List<String> old = words(tokens(edit.find()));
    int found = Collections.indexOfSubList(words(all), old);
    if (found < 0) {
      return;
    }
    List<MatchResult> next = tokens(edit.replace());
    int shared = Math.min(old.size(), next.size());
    int head = 0;
    while (head < shared && old.get(head).equals(next.get(head).group())) {
      head++;
    }
    int tail = 0;
    while (head + tail < shared
        && old.get(old.size() - 1 - tail).equals(next.get(next.size() - 1 - tail).group())) {
      tail++;
    }
    List<MatchResult> removed = all.subList(found + head, found + old.size() - tail);
    List<MatchResult> added = next.subList(head, next.size() - tail);
    String code =
        added.isEmpty()
            ? ""
            : edit.replace().substring(added.get(0).start(), added.get(added.size() - 1).end());
    int start = all.get(found + head).start();
    int end = removed.isEmpty() ? start : removed.get(removed.size() - 1).end();
    if (removed.isEmpty() && head > 0) {
      start = all.get(found + head - 1).end();
      end = start;
      code = edit.replace().substring(next.get(head - 1).end(), added.get(0).start()) + code;
    } else if (removed.isEmpty()) {
      code += " ";
    }
    if (changedLine == 0) {
      changedLine = text.substring(0, start).split("\n", -1).length;
    }
    text = text.substring(0, start) + code + "\0" + text.substring(end);
  }

  /** Breaks a changed line into one line for each statement, and drops a line without code. */
  private List<String> statements(String line) {
    List<String> lines = new ArrayList<>();
    int indent = line.length() - line.stripLeading().length();
    List<MatchResult> tokens = tokens(line);
    int parentheses = 0;
    int first = 0;
    for (int i = 0; i < tokens.size(); i++) {
      String word = tokens.get(i).group();
      parentheses += word.equals("(") ? 1 : word.equals(")") ? -1 : 0;
      boolean last = i == tokens.size() - 1;
      boolean ends = parentheses <= 0 && word.matches("[;{}]");
      if (last || (ends && !tokens.get(i + 1).group().matches("else|catch|[;)]"))) {
        String code = line.substring(tokens.get(first).start(), tokens.get(i).end());
        indent -= first > 0 && code.startsWith("}") && indent > 0 ? 2 : 0;
        lines.add(
            keepComment(" ".repeat(indent) + code.replaceAll("(?<=\\() +| +(?=[) ]|;$)", "")));
        indent += word.equals("{") ? 2 : 0;
        first = i + 1;
      }
    }
    return lines;
  }

  /** Returns the file's own line, with its comment, if the edit has left its code as it was. */
  private String keepComment(String code) {
    return file.lines().stream()
        .filter(line -> line.startsWith(code + " //") && !file.lines().contains(code))
        .findFirst()
        .orElse(code);
  }

  private static List<MatchResult> tokens(String code) {
    return TOKEN
        .matcher(code)
        .results()
        .filter(token -> !token.group().startsWith("//") && !token.group().startsWith("/*"))
        .filter(token -> !token.group().equals("\0"))
        .toList();
  }

  private static List<String> words(List<MatchResult> tokens) {
    return tokens.stream().map(MatchResult::group).toList();
  }
}
