package io.raftlessons.course.steps;

import static java.util.stream.Collectors.joining;

import io.raftlessons.course.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The source of one of our solutions, with the edits that take a step out of it. No edit depends on
 * the layout, because a student's editor may have reformatted the source.
 *
 * <p>If several {@link Member}s have the same name, {@code receive#2} means the second one.
 *
 * @param text one file, or several files one after the other
 */
public record SolutionText(String text) {
  private static final Pattern TOKEN = Pattern.compile("\\w+|\\S");

  /** Matches the space between two tokens, in which a comment may continue on a new line. */
  private static final String GAP = "(?:\\s*\n *(?://|\\*))??\\s*";

  private static final Pattern IMPORT = Pattern.compile("(?m)^import .*\\.(\\w+);\n");
  private static final Pattern FIRST_INDENTATION = Pattern.compile("(?m)^([ \t]+)private ");
  private static final Pattern INDENTATION = Pattern.compile("(?m)^[ \t]+");

  /** Reads files, and indents them by two spaces, as the code in the files of the steps is. */
  public static SolutionText read(List<Path> files) throws IOException {
    StringBuilder text = new StringBuilder();
    for (Path file : files) {
      String source = TextFile.readString(file).replaceAll("(?m)[ \t]+$", "").strip();
      text.append(withTwoSpaces(source)).append('\n');
    }
    return new SolutionText(text.toString());
  }

  private static String withTwoSpaces(String source) {
    Matcher first = FIRST_INDENTATION.matcher(source);
    String level = first.find() ? first.group(1) : "  ";
    return INDENTATION
        .matcher(source)
        .replaceAll(blanks -> blanks.group().replace(level, "  ").replace("\t", "    "));
  }

  /** Removes a member together with its comment. */
  SolutionText without(String name) {
    Member member = member(name);
    return replace(member.start(), member.end(), "");
  }

  /** Removes the statements of a method. */
  SolutionText withEmpty(String name) {
    Member method = member(name);
    return replace(method.body(), method.end(), "{}\n");
  }

  /** Replaces a member by its version in another solution. */
  SolutionText withMemberOf(SolutionText other, String name) {
    Member member = member(name);
    Member version = other.member(name);
    return replace(
        member.start(), member.end(), other.text.substring(version.start(), version.end()));
  }

  /** Replaces code that occurs exactly once. Blanks and line breaks need not match. */
  SolutionText with(String code, String replacement) {
    String tokens =
        TOKEN
            .matcher(code)
            .results()
            .map(token -> Pattern.quote(token.group()))
            .collect(joining(GAP));
    List<MatchResult> places = Pattern.compile(tokens).matcher(text).results().toList();
    if (places.size() != 1) {
      throw new IllegalArgumentException(
          "the solution must contain '" + code + "' once, and not " + places.size() + " times");
    }
    MatchResult place = places.get(0);
    String line = text.substring(text.lastIndexOf('\n', place.start()) + 1, place.start() + 1);
    String indentation = " ".repeat(line.length() - line.stripLeading().length());
    return replace(place.start(), place.end(), replacement.replace("\n", "\n" + indentation));
  }

  /** Returns the text of each file, without the imports that this file does not use. */
  public List<String> files() {
    return Stream.of(text.split("(?m)(?=^package )"))
        .map(SolutionText::withoutUnusedImports)
        .toList();
  }

  private static String withoutUnusedImports(String file) {
    String code = IMPORT.matcher(file).replaceAll("");
    List<String> words = List.of(code.split("\\W+"));
    return tidy(IMPORT.matcher(file).replaceAll(line -> words.contains(line.group(1)) ? "$0" : ""));
  }

  private Member member(String numberedName) {
    String[] parts = numberedName.split("#", 2);
    int position = parts.length == 1 ? 1 : Integer.parseInt(parts[1]);
    List<Member> named =
        Member.allIn(text).stream().filter(member -> member.name().equals(parts[0])).toList();
    if (named.size() < position) {
      throw new IllegalArgumentException("the solution has no member " + numberedName);
    }
    return named.get(position - 1);
  }

  private SolutionText replace(int start, int end, String replacement) {
    return new SolutionText(tidy(text.substring(0, start) + replacement + text.substring(end)));
  }

  /** Removes the blanks and the empty lines that an edit leaves behind. */
  private static String tidy(String edited) {
    return edited
        .replaceAll("(?m)^ +\n| +$", "")
        .replaceAll("\n{3,}", "\n\n")
        .replace("{\n\n", "{\n")
        .replace("\n\n}", "\n}");
  }
}
