package io.raftlessons.docs;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Checks the sections of a page of a lesson. */
final class PageTemplate {
  enum Kind {
    /** A chapter of the recommended course in which no stage passes. */
    CHAPTER,
    /** A chapter of the recommended course that ends with a stage. */
    STAGE,
    /** A page of the second pass: one question, and its exercises. */
    EXERCISES,
    /** The README of a lesson, which lists the chapters. */
    OVERVIEW
  }

  private static final String LIST_ITEM = "[*-] .*";
  private static final String READING_HEADING = "## Read the code";
  private static final int READING_LINKS = 3;

  /** An item of a numbered list that begins with a link to a Java file. */
  private static final Pattern READING_ITEM =
      Pattern.compile("\\d\\. \\[[^\\]]+\\]\\([^)]+\\.java\\).*");

  private final Page page;
  private final Kind kind;

  PageTemplate(Page page, Kind kind) {
    this.page = page;
    this.kind = kind;
  }

  /** Returns a line for each problem. */
  List<String> problems() {
    List<String> problems = new ArrayList<>();
    if (kind != Kind.OVERVIEW) {
      sections(problems);
      goalsAndQuestions(problems);
    }
    if (kind == Kind.OVERVIEW && !endsWithReadingList()) {
      problems.add(
          String.format(
              "%s: the last section must be \"%s\", and begin with a numbered list of %d links to Java files",
              page.path(), READING_HEADING, READING_LINKS));
    }
    return problems;
  }

  /** Returns how the required headings begin, in their order. */
  private List<String> requiredSections() {
    return switch (kind) {
      case CHAPTER -> List.of("Questions", "Next");
      case STAGE -> List.of("Rules", "Your turn", "Break it", "Questions", "Next");
      case EXERCISES ->
          List.of(
              "What breaks today",
              "Two-minute run",
              "The idea in one picture",
              "Rules",
              "Your turn",
              "What production does");
      case OVERVIEW -> List.of();
    };
  }

  private void sections(List<String> problems) {
    List<String> headings =
        page.prose().stream()
            .map(Page.Line::text)
            .filter(line -> line.startsWith("## "))
            .map(line -> line.substring(3).strip().toLowerCase(Locale.ROOT))
            .toList();
    int next = 0;
    for (String section : requiredSections()) {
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

  private void goalsAndQuestions(List<String> problems) {
    List<String> lines = page.prose().stream().map(Page.Line::text).toList();
    long goals =
        lines.stream()
            .takeWhile(line -> !line.startsWith("## "))
            .dropWhile(line -> !line.startsWith("**Goals.**"))
            .dropWhile(line -> !line.matches(LIST_ITEM))
            .takeWhile(line -> !line.isBlank())
            .filter(line -> line.matches(LIST_ITEM))
            .count();
    if (goals < 2 || goals > 3) {
      problems.add(page.path() + ": begin with \"**Goals.**\" and a list of two or three goals");
    }
    long questions =
        lines.stream()
            .dropWhile(line -> !line.equals("## Questions"))
            .skip(1)
            .takeWhile(line -> !line.startsWith("## "))
            .filter(line -> line.contains("<details>"))
            .count();
    if (questions < 2) {
      problems.add(page.path() + ": no section \"Questions\" with at least two folded answers");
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
}
