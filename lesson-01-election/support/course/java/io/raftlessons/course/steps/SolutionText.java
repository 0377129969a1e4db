package io.raftlessons.course.steps;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The source of one of our solutions, with the edits that take a step out of it. The source must be
 * formatted, because this class finds the members by their indentation.
 *
 * <p>A member is a field, a method, a constructor or a nested type. If several members have the
 * same name, {@code receive#2} means the second one.
 *
 * @param text one file, or several files one after the other
 */
public record SolutionText(String text) {
  /** Matches comments and annotations, and then as group 1 a declaration with its body. */
  private static final Pattern MEMBER =
      Pattern.compile(
          "(?m)(?:^ {2}(?:[/@]| \\*).*\n)*+(^ {2}\\w.*\n(?:\n? {4}.*\n)*+(?: {2}}.*\n)?)");

  private static final Pattern NAME =
      Pattern.compile("(\\w+)(?:\\(|;| =| \\{| implements | extends )");
  private static final Pattern IMPORT = Pattern.compile("(?m)^import .*\\.(\\w+);\n");

  public SolutionText {
    text = text.replace("\r\n", "\n");
  }

  /** Removes a member together with its comment. */
  SolutionText without(String name) {
    return replace(member(name), "");
  }

  /** Removes the statements of a method. */
  SolutionText withEmpty(String name) {
    MatchResult method = member(name);
    int body = text.indexOf("{\n", method.start(1));
    return replace(method, text.substring(method.start(), body) + "{}\n");
  }

  /** Replaces a member by its version in another solution. */
  SolutionText withMemberOf(SolutionText other, String name) {
    return replace(member(name), other.member(name).group());
  }

  /** Replaces code that occurs exactly once. Line breaks and indentation need not match. */
  SolutionText with(String code, String replacement) {
    String words =
        Stream.of(code.strip().split("\\s+")).map(Pattern::quote).collect(joining("\\s+"));
    List<MatchResult> places = Pattern.compile(words).matcher(text).results().toList();
    if (places.size() != 1) {
      throw new IllegalArgumentException(
          "the solution must contain '" + code + "' once, and not " + places.size() + " times");
    }
    MatchResult place = places.get(0);
    String line = text.substring(text.lastIndexOf('\n', place.start()) + 1, place.start() + 1);
    String indentation = " ".repeat(line.length() - line.stripLeading().length());
    return replace(place, replacement.replace("\n", "\n" + indentation));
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

  private MatchResult member(String numberedName) {
    String[] parts = numberedName.split("#", 2);
    int position = parts.length == 1 ? 1 : Integer.parseInt(parts[1]);
    List<MatchResult> named = new ArrayList<>();
    for (MatchResult member : MEMBER.matcher(text).results().toList()) {
      Matcher name = NAME.matcher(member.group(1));
      if (name.find() && name.group(1).equals(parts[0])) {
        named.add(member);
      }
    }
    if (named.size() < position) {
      throw new IllegalArgumentException("the solution has no member " + numberedName);
    }
    return named.get(position - 1);
  }

  private SolutionText replace(MatchResult place, String replacement) {
    return new SolutionText(
        tidy(text.substring(0, place.start()) + replacement + text.substring(place.end())));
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
