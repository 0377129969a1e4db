package io.raftlessons.emptypage.carry;

import static java.util.regex.Matcher.quoteReplacement;
import static java.util.stream.Collectors.joining;

import io.raftlessons.emptypage.lab.Variant;
import io.raftlessons.emptypage.lab.Variant.Edit;
import io.raftlessons.emptypage.why.SolutionFile;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The change of one lesson's solution. Its methods update the texts that quote the solution. */
final class SolutionChange {
  private static final Pattern MARK = Pattern.compile("(?m)^at (\\w+): (.*)$");
  private static final Pattern STRING = Pattern.compile("\"((?:[^\"\\\\\n]|\\\\.)*+)\"");

  /**
   * Matches a string that looks like code, because it has a name and an operator or a bracket.
   * Other strings of a test may occur in the solution by chance, and must not change.
   */
  private static final Pattern CODE = Pattern.compile("(?=.*\\w{3}).*[=<>(;&|].*");

  private final SolutionFile before;
  private final SolutionFile after;
  private final List<Hunk> hunks;
  private final List<Rewording> rewordings;

  SolutionChange(String path, String before, String after) {
    this.before = new SolutionFile(path, before.lines().toList());
    this.after = new SolutionFile(path, after.lines().toList());
    hunks = Hunk.between(before, after);
    rewordings = Rewording.between(before, after);
  }

  /** Updates the text of a file of variants or marks. */
  String inVariants(String text) {
    String edited = Variant.EDIT.matcher(text).replaceAll(edit -> quoteReplacement(edit(edit)));
    return MARK.matcher(edited).replaceAll(mark -> quoteReplacement(mark(mark)));
  }

  private String edit(MatchResult lines) {
    Edit old =
        new Edit(
            Variant.oneLine(lines.group(1).replaceAll("(?m)^-", "")),
            lines.group(2).replaceAll("(?m)^\\+ ?", "").strip());
    Edit edit = old;
    for (Rewording rewording : rewordings) {
      edit = rewording.carry(edit);
    }
    return edit.equals(old)
        ? lines.group()
        : Stream.of(edit.replace().split("\n", -1))
            .map(line -> ("+ " + line).stripTrailing())
            .collect(joining("\n", "- " + edit.find() + "\n", "\n"));
  }

  /**
   * Returns the text of a mark. If the edit has replaced the marked line, the returned text quotes
   * the new line instead.
   */
  private String mark(MatchResult mark) {
    String method = mark.group(1);
    String code = mark.group(2);
    if (after.linesOf(method).anyMatch(line -> after.code(line).startsWith(code))) {
      return mark.group();
    }
    for (Hunk hunk : hunks) {
      if (hunk.lines().size() != hunk.end() - hunk.start()) {
        continue;
      }
      for (int line = hunk.start() + 1; line <= hunk.end(); line++) {
        if (before.method(line).equals(method) && before.code(line).startsWith(code)) {
          return "at " + method + ": " + Variant.oneLine(hunk.lines().get(line - hunk.start() - 1));
        }
      }
    }
    return mark.group();
  }

  /**
   * Updates the strings of a Java test that quote the solution.
   *
   * @param lost receives each string literal that no longer fits and has no new form
   */
  String inTest(String source, Consumer<String> lost) {
    return STRING.matcher(source).replaceAll(string -> quoteReplacement(literal(string, lost)));
  }

  private String literal(MatchResult string, Consumer<String> lost) {
    String quote = string.group(1);
    if (!CODE.matcher(quote).matches()) {
      return string.group();
    }
    for (Rewording rewording : rewordings) {
      if (rewording.breaks(quote)) {
        Optional<String> next = rewording.requote(quote);
        if (next.isEmpty()) {
          lost.accept(string.group());
          return string.group();
        }
        quote = next.get();
      }
    }
    if (quote.equals(string.group(1))) {
      return string.group();
    }
    // Unlike variants, most tests search the source with its line breaks.
    if (hasLineWith(before, string.group(1)) && !hasLineWith(after, quote)) {
      lost.accept(string.group());
      return string.group();
    }
    return '"' + quote.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }

  private static boolean hasLineWith(SolutionFile file, String quote) {
    return file.lines().stream().anyMatch(line -> line.contains(quote));
  }
}
