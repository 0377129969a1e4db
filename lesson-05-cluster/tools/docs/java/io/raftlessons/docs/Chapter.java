package io.raftlessons.docs;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.StringTokenizer;
import java.util.regex.Pattern;

/** Checks the sections, the length and the wording of a page of a lesson. */
final class Chapter {
  /** The kinds of pages, with the number of words that each may have. */
  enum Kind {
    /** The only page of lesson 1. */
    LESSON_1(3_600),
    /** A chapter of lessons 2 to 5: one question, and usually one exercise. */
    CHAPTER(1_200),
    /** The README of lessons 2 to 5, which lists the chapters. */
    OVERVIEW(800);

    private final int maxWords;

    Kind(int maxWords) {
      this.maxWords = maxWords;
    }
  }

  /** How the headings of a chapter begin, in their order. */
  private static final List<String> SECTIONS =
      List.of(
          "What breaks today",
          "Two-minute run",
          "The idea in one picture",
          "Rules",
          "Your turn",
          "What production does");

  /** Words that tell a reader who is stuck that the matter is easy. */
  private static final Pattern NEVER =
      Pattern.compile(
          "\\b(simply|just|obviously|trivially|of course)\\b", Pattern.CASE_INSENSITIVE);

  /** The first line of a list that a student looks rules up in, in the place of the paper. */
  private static final String FIGURE_2 = "<details><summary>The rules of Figure 2</summary>";

  private static final String READING_HEADING = "## Read the code";
  private static final int READING_LINKS = 3;

  /** An item of a numbered list that begins with a link to a Java file. */
  private static final Pattern READING_ITEM =
      Pattern.compile("\\d\\. \\[[^\\]]+\\]\\([^)]+\\.java\\).*");

  private final Page page;
  private final Kind kind;

  Chapter(Page page, Kind kind) {
    this.page = page;
    this.kind = kind;
  }

  /** Returns a line for each problem. */
  List<String> problems() {
    List<String> problems = new ArrayList<>();
    if (kind != Kind.OVERVIEW) {
      sections(problems);
    }
    if (kind != Kind.CHAPTER && !endsWithReadingList()) {
      problems.add(
          String.format(
              "%s: the last section must be \"%s\", and begin with a numbered list of %d links to Java files",
              page.path(), READING_HEADING, READING_LINKS));
    }
    int words = words();
    if (words > kind.maxWords) {
      problems.add(
          String.format("%s: %d words; the limit is %d", page.path(), words, kind.maxWords));
    }
    for (Page.Line line : page.prose()) {
      if (NEVER.matcher(withoutCode(line.text())).find()) {
        problems.add(
            page.at(line) + ": explain it, and do not call it easy: " + line.text().strip());
      }
    }
    return problems;
  }

  private void sections(List<String> problems) {
    List<String> headings =
        page.prose().stream()
            .map(Page.Line::text)
            .filter(line -> line.startsWith("## "))
            .map(line -> line.substring(3).strip().toLowerCase(Locale.ROOT))
            .toList();
    int next = 0;
    for (String section : SECTIONS) {
      int at = next;
      while (at < headings.size()
          && !headings.get(at).startsWith(section.toLowerCase(Locale.ROOT))) {
        at++;
      }
      if (at < headings.size()) {
        next = at + 1;
      } else {
        problems.add(page.path() + ": no section \"" + section + "\" at its place");
      }
    }
  }

  private boolean endsWithReadingList() {
    List<String> lines = page.prose().stream().map(Page.Line::text).toList();
    int heading = lines.indexOf(READING_HEADING);
    List<String> section = lines.subList(heading + 1, lines.size());
    if (heading < 0 || section.stream().anyMatch(line -> line.startsWith("## "))) {
      return false;
    }
    List<String> items =
        section.stream()
            .dropWhile(String::isBlank)
            .takeWhile(line -> !line.isBlank())
            .filter(line -> !line.startsWith(" ")) // An indented line continues an item.
            .toList();
    return items.size() == READING_LINKS
        && items.stream().allMatch(READING_ITEM.asMatchPredicate());
  }

  /**
   * Returns the number of words. Those of tables and code count, those of directives and of the
   * folded rules of Figure 2 do not.
   */
  int words() {
    List<String> lines = new ArrayList<>(page.lines());
    int first = lines.indexOf(FIGURE_2);
    if (first >= 0) {
      List<String> rest = lines.subList(first, lines.size());
      rest.subList(0, rest.indexOf("</details>") + 1).clear();
    }
    return lines.stream()
        .filter(line -> !Directive.is(line))
        .mapToInt(line -> new StringTokenizer(line).countTokens())
        .sum();
  }

  private static String withoutCode(String line) {
    return line.replaceAll("`[^`]*`", "").replaceAll("\"[^\"]*\"", "");
  }
}
