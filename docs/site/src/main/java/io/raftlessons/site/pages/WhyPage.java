package io.raftlessons.site.pages;

import io.raftlessons.course.trace.TracePage;
import io.raftlessons.emptypage.cost.Cost;
import io.raftlessons.emptypage.why.Mark;
import io.raftlessons.emptypage.why.SolutionFile;
import io.raftlessons.emptypage.why.Step;
import io.raftlessons.emptypage.why.Walkthrough;
import io.raftlessons.site.stories.StoryFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Adds the page "Why is this line here?": our solutions with their marks, and the stories. */
final class WhyPage {
  /** The page of the manual whose text stands above the solutions. */
  static final String PATH = "docs/learn/why.md";

  /** The scripts and style sheets of only this page, in the order in which they run. */
  static final List<String> ASSETS = List.of("why.css", "story-player.js", "why.js");

  private static final String ADDRESS = Addresses.of(PATH);
  private static final List<String> TOPICS =
      List.of("Election", "The log", "Voters", "Snapshots", "A cluster");
  private static final String NOT_BUILT =
      "<p class=\"note\">This site was built without the stories and the costs.</p>\n";

  private final Addresses addresses;
  private final StoryFiles stories;
  private final SiteFolder folder;

  /** The names of the stories that are in the folder. */
  private final Set<String> added = new HashSet<>();

  WhyPage(Addresses addresses, StoryFiles stories, SiteFolder folder) {
    this.addresses = addresses;
    this.stories = stories;
    this.folder = folder;
  }

  void add(Markdown text, Layout layout) throws IOException {
    List<Step> steps = Walkthrough.read().steps();
    StringBuilder main = new StringBuilder(text.article(addresses, ""));
    main.append(Html.resource("templates/examples.html"));
    main.append("<nav class=\"step-links actions\" aria-label=\"Lessons\">\n");
    for (Step step : steps) {
      main.append(
          String.format(
              Locale.ROOT,
              "<a class=\"button\" href=\"#step-%d\">%1$d %s</a>\n",
              step.number(),
              topic(step)));
    }
    main.append("</nav>\n");
    for (Step step : steps) {
      main.append(section(step));
    }
    List<String> assets = Stream.concat(Layout.CODE_SCRIPTS.stream(), ASSETS.stream()).toList();
    String dialog = Html.resource("templates/story.html");
    folder.add(ADDRESS, layout.page(ADDRESS, text.title(), "why", "" + main, dialog, assets));
    folder.add(
        "frames/story.html", TracePage.filled(Html.resource("embedded/story.html"), Map.of()));
  }

  private static String topic(Step step) {
    return TOPICS.get(step.number() - 1);
  }

  private String section(Step step) throws IOException {
    StringBuilder html = new StringBuilder();
    // why.js shows the step that the address names. A layout of all steps would delay a story.
    html.append(
        String.format(
            Locale.ROOT,
            "<section class=\"step\" id=\"step-%d\"%s>\n",
            step.number(),
            step.number() == 1 ? "" : " hidden"));
    html.append(String.format(Locale.ROOT, "<h2>Lesson %d: %s</h2>\n", step.number(), topic(step)));
    html.append(Html.resource("templates/signs.html"));
    if (step.files().size() > 1) {
      html.append("<nav class=\"actions\" aria-label=\"Files\">\n");
      for (SolutionFile file : step.files()) {
        html.append("<a href=\"#%s\">%s</a>\n".formatted(anchor(step, file), file.name()));
      }
      html.append("</nav>\n");
    }
    for (SolutionFile file : step.files()) {
      html.append(solution(step, file));
    }
    if (step.number() < TOPICS.size()) {
      html.append(
          String.format(
              Locale.ROOT,
              "<p><a href=\"#step-%d\">Lesson %1$d: %s</a></p>\n",
              step.number() + 1,
              TOPICS.get(step.number())));
    }
    return html + "</section>\n";
  }

  private static String anchor(Step step, SolutionFile file) {
    return step.number() + "-" + file.name();
  }

  private String solution(Step step, SolutionFile file) throws IOException {
    int folded = lastFoldedLine(step, file);
    return Html.filled(
        "solution.html",
        Map.of(
            "ID", anchor(step, file),
            "HREF", addresses.href(ADDRESS, file.path(), ""),
            "NAME", file.name(),
            "FOLDED", Integer.toString(folded),
            "HEAD", lines(step, file, 1, folded),
            "LINES", lines(step, file, folded + 1, file.lines().size())));
  }

  /** Returns the number of the last empty line above the first mark of a file. */
  private static int lastFoldedLine(Step step, SolutionFile file) {
    return IntStream.rangeClosed(1, file.lines().size())
        .takeWhile(line -> step.marksAt(file, line).isEmpty())
        .filter(line -> file.lines().get(line - 1).isBlank())
        .max()
        .orElseThrow();
  }

  private String lines(Step step, SolutionFile file, int first, int last) throws IOException {
    StringBuilder html = new StringBuilder();
    for (int line = first; line <= last; line++) {
      html.append(line(step, file, line));
    }
    return html.toString();
  }

  private String line(Step step, SolutionFile file, int number) throws IOException {
    String code = "<code>" + Html.escape(file.lines().get(number - 1)) + "</code>";
    List<Mark> marks =
        step.marksAt(file, number).stream().sorted(Comparator.comparing(Mark::kind)).toList();
    if (marks.isEmpty()) {
      return String.format(
          Locale.ROOT, "<div class=\"line\" data-number=\"%d\">%s</div>\n", number, code);
    }
    Mark first = marks.get(0);
    boolean isNew = marks.stream().anyMatch(mark -> mark.step() == step.number());
    StringBuilder html = new StringBuilder();
    html.append(
        String.format(
            Locale.ROOT,
            "<details><summary class=\"line%s\" data-number=\"%d\" data-kind=\"%s\"><i class=\"sign\" title=\"%s\"></i>%s</summary>\n",
            isNew ? "" : " inherited",
            number,
            kind(first),
            heading(first),
            code));
    for (Mark mark : marks) {
      html.append(
          String.format(
              Locale.ROOT,
              "<div class=\"mark\" id=\"%d-%s\" data-kind=\"%s\" data-title=\"%s\">\n%s</div>\n",
              step.number(),
              mark.id(),
              kind(mark),
              String.format(
                  Locale.ROOT, "Lesson %d, %s, line %d", step.number(), file.name(), number),
              explanation(step, mark)));
    }
    return html + "</details>\n";
  }

  private static String kind(Mark mark) {
    return mark.kind().name().toLowerCase(Locale.ROOT);
  }

  private static String heading(Mark mark) {
    return switch (mark.kind()) {
      case RULE -> "A rule needs this line";
      case SPEED -> "This line only saves time";
      case REASON -> "The reason for this line";
    };
  }

  private String explanation(Step step, Mark mark) throws IOException {
    StringBuilder html = new StringBuilder();
    html.append("<p class=\"kind\">%s</p>\n".formatted(heading(mark)));
    if (!mark.diff().isEmpty()) {
      if (mark.step() != step.number()) {
        html.append(
            "<p class=\"soft\">We change the solution of lesson " + mark.step() + ":</p>\n");
      }
      html.append(
          "<pre><code class=\"language-diff\">%s</code></pre>\n"
              .formatted(Html.escape(String.join("\n", mark.diff()))));
    }
    String reason =
        "<div class=\"reason\"><p>%s</p>\n%s</div>\n"
            .formatted(Html.escape(mark.sentence()), realBugs(mark, false) + realBugs(mark, true));
    return html
        + switch (mark.kind()) {
          case RULE -> story(mark, reason);
          case SPEED -> reason + costs(mark);
          case REASON -> reason;
        };
  }

  /**
   * Returns a paragraph on the projects that had a mark's bug, or a similar one; "" if none had.
   */
  private static String realBugs(Mark mark, boolean onlySimilar) {
    List<String> links =
        mark.realBugs().stream()
            .filter(bug -> bug.onlySimilar() == onlySimilar)
            .map(
                bug ->
                    String.format(
                        Locale.ROOT,
                        "<a href=\"%s\">%s #%d</a>",
                        bug.url(),
                        bug.project(),
                        bug.issue()))
            .toList();
    return links.isEmpty()
        ? ""
        : "<p>%s had %s bug: %s.</p>\n"
            .formatted(
                links.size() == 1 ? "A real project" : "Real projects",
                onlySimilar ? "a similar" : "this",
                String.join(", ", links));
  }

  private String story(Mark rule, String reason) throws IOException {
    if (!Files.exists(stories.script(rule))) {
      return reason + NOT_BUILT;
    }
    String name = StoryFiles.name(rule);
    if (added.add(name)) {
      folder.add("stories/" + name + ".js", Files.readAllBytes(stories.script(rule)));
    }
    return Html.filled("guess.html", Map.of("STORY", name, "REASON", reason));
  }

  private String costs(Mark speed) throws IOException {
    if (!Files.exists(stories.figures(speed))) {
      return NOT_BUILT;
    }
    Cost cost = speed.cost().orElseThrow();
    List<String> figures = Files.readAllLines(stories.figures(speed));
    return Html.filled(
        "cost.html",
        Map.of(
            "TITLE", Html.escape(cost.title()),
            "WITH", Html.escape(figures.get(0)),
            "WITHOUT", Html.escape(figures.get(1))));
  }
}
