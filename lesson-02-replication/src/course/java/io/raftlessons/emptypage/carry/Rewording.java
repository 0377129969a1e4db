package io.raftlessons.emptypage.carry;

import static java.util.stream.Collectors.joining;

import io.raftlessons.emptypage.lab.Variant;
import io.raftlessons.emptypage.lab.Variant.Edit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The replacement of one range of characters in a solution. Variants and tests quote pieces of the
 * solution's code, and this record makes the same replacement in those quotes.
 *
 * @param code the whole solution before the change, in the form of {@link Variant#oneLine}
 * @param start index of the first replaced character, which is never inside a word
 * @param end index of the character after the last replaced one, which is never inside a word
 * @param words the text that replaces the range
 */
record Rewording(String code, int start, int end, String words) {
  /** Returns the changes between two sources, in the order in which they must be applied. */
  static List<Rewording> between(String before, String after) {
    List<Rewording> all = new ArrayList<>();
    List<String> old = before.lines().toList();
    List<Hunk> hunks = new ArrayList<>();
    Hunk.between(before, after).forEach(hunk -> hunks.addAll(statements(hunk, old)));
    String code = Variant.oneLine(before);
    for (int count = 1; count <= hunks.size(); count++) {
      String next = Variant.oneLine(Hunk.apply(hunks.subList(0, count), before));
      if (!next.equals(code)) {
        all.add(of(code, next));
      }
      code = next;
    }
    return all;
  }

  /**
   * Splits a hunk into one hunk for each statement. Otherwise {@link #carry} would extend the quote
   * of one statement to all statements of the hunk.
   */
  private static List<Hunk> statements(Hunk hunk, List<String> old) {
    List<String> lines = hunk.lines();
    if (lines.size() != hunk.end() - hunk.start()) {
      return List.of(hunk);
    }
    List<Hunk> parts = new ArrayList<>();
    int from = 0;
    for (int to = 1; to <= lines.size(); to++) {
      if (to == lines.size()
          || (endsStatement(lines.get(to - 1)) && endsStatement(old.get(hunk.start() + to - 1)))) {
        parts.add(new Hunk(hunk.start() + from, hunk.start() + to, lines.subList(from, to)));
        from = to;
      }
    }
    return parts;
  }

  private static boolean endsStatement(String line) {
    return Variant.oneLine(line).matches(".*[;{]");
  }

  private static Rewording of(String old, String now) {
    int shorter = Math.min(old.length(), now.length());
    int head = 0;
    while (head < shorter && old.charAt(head) == now.charAt(head)) {
      head++;
    }
    while (splitsWord(old, head) || splitsWord(now, head)) {
      head--;
    }
    int oldEnd = old.length();
    int newEnd = now.length();
    while (Math.min(oldEnd, newEnd) > head && old.charAt(oldEnd - 1) == now.charAt(newEnd - 1)) {
      oldEnd--;
      newEnd--;
    }
    while (splitsWord(old, oldEnd) || splitsWord(now, newEnd)) {
      oldEnd++;
      newEnd++;
    }
    return new Rewording(old, head, oldEnd, now.substring(head, newEnd));
  }

  private static boolean splitsWord(String text, int at) {
    return at > 0
        && at < text.length()
        && Character.isJavaIdentifierPart(text.charAt(at - 1))
        && Character.isJavaIdentifierPart(text.charAt(at));
  }

  /** Returns whether a quote occurs once before this change, and no longer after it. */
  boolean breaks(String quote) {
    int at = code.indexOf(quote);
    return at >= 0 && at == code.lastIndexOf(quote) && !reworded(0, code.length()).contains(quote);
  }

  /**
   * Returns the updated text of a quote that this change {@linkplain #breaks breaks}; empty if the
   * replaced range reaches beyond the quote.
   */
  Optional<String> requote(String quote) {
    int from = code.indexOf(quote);
    int to = from + quote.length();
    return from <= start && end <= to
        ? Optional.of(reworded(from, to)).filter(text -> !text.isBlank())
        : Optional.empty();
  }

  /**
   * Returns a variant's edit for the changed solution. If the edit quotes only a part of the
   * replaced range, the returned edit quotes the whole range, so that the code of the variant keeps
   * its original meaning.
   */
  Edit carry(Edit edit) {
    if (!breaks(edit.find())) {
      return edit;
    }
    int quoteStart = code.indexOf(edit.find());
    int quoteEnd = quoteStart + edit.find().length();
    int from = Math.min(start, quoteStart);
    int to = Math.max(end, quoteEnd);
    if (words.isBlank() && (from < quoteStart || to > quoteEnd || reworded(from, to).isBlank())) {
      return edit; // The quoted code is deleted. Only a person can say what the variant means then.
    }
    String replace =
        code.substring(from, quoteStart) + edit.replace() + code.substring(quoteEnd, to);
    return new Edit(
        reworded(from, to).strip(),
        rewordIn(replace, from, to)
            .or(() -> rewordIn(replace, from, end))
            .or(() -> rewordIn(replace, start, to))
            .orElse(replace)
            .strip());
  }

  /**
   * Applies this rewording to a text that quotes {@code code.substring(from, to)}. Returns empty
   * unless the text contains that code exactly once.
   */
  private Optional<String> rewordIn(String text, int from, int to) {
    String old = code.substring(from, to);
    Matcher repeated =
        Pattern.compile(Stream.of(old.split(" ", -1)).map(Pattern::quote).collect(joining("\\s+")))
            .matcher(text);
    List<String> results =
        repeated
            .results()
            .filter(at -> !splitsWord(text, at.start()) && !splitsWord(text, at.end()))
            .map(
                at -> text.substring(0, at.start()) + reworded(from, to) + text.substring(at.end()))
            .toList();
    return results.size() == 1 && !old.isBlank() ? Optional.of(results.get(0)) : Optional.empty();
  }

  private String reworded(int from, int to) {
    return code.substring(from, start) + words + code.substring(end, to);
  }
}
