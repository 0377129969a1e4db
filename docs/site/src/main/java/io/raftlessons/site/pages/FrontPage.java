package io.raftlessons.site.pages;

import io.raftlessons.course.Chapter;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The first page of the site, which lists the chapters and the exercises with their progress. */
final class FrontPage {
  static final String ADDRESS = "index.html";

  private final Addresses addresses;
  private final List<Workbench> workbenches;

  FrontPage(Addresses addresses, List<Workbench> workbenches) {
    this.addresses = addresses;
    this.workbenches = workbenches;
  }

  /**
   * Returns the page.
   *
   * @param lessons the texts of each lesson, as {@link LessonPages#texts} returns them
   */
  String html(Layout layout, List<List<Markdown>> lessons) {
    Map<String, String> parts = new TreeMap<>();
    parts.put("START", Addresses.of(Chapter.values()[0].path()));
    parts.put("COURSE", String.join("", lessons.stream().map(this::card).toList()));
    for (Workbench workbench : workbenches) {
      if (!workbench.program().equals(Workbench.EMPTY_PAGE)) {
        parts.put("LESSON_" + workbench.lesson().number(), workbench.taskLinks(ADDRESS));
      }
    }
    return layout.page(
        ADDRESS, "Learn Raft by writing it", "front", Html.filled("front.html", parts));
  }

  private String card(List<Markdown> lesson) {
    Markdown introduction = lesson.get(0);
    String subject = introduction.path().replaceAll("^lesson-\\d+-|/.*", "");
    StringBuilder html =
        new StringBuilder(
            "<section id=\"%s\">\n<h3>%s</h3>\n"
                .formatted(subject, link(introduction, introduction.title())));
    for (Markdown text : lesson.subList(1, lesson.size())) {
      if (!Addresses.isExerciseText(text.path())) {
        String question = text.title().substring(text.shortTitle().length());
        html.append(
            "<p>%s%s</p>\n".formatted(link(text, text.shortTitle()), Html.escape(question)));
        workbenches.forEach(workbench -> html.append(progress(workbench, text)));
      }
    }
    return html + "</section>\n";
  }

  private String link(Markdown text, String label) {
    return "<a href=\"%s\">%s</a>"
        .formatted(addresses.href(ADDRESS, text.path(), ""), Html.escape(label));
  }

  /** Returns the link to a chapter's stage. The score follows the last stage that it counts. */
  private static String progress(Workbench workbench, Markdown chapter) {
    List<Task> onPage =
        workbench.tasks().stream().filter(task -> task.isIn(workbench.address())).toList();
    List<Task> stages = onPage.stream().filter(task -> task.text().equals(chapter.path())).toList();
    if (stages.isEmpty()) {
      return "";
    }
    boolean hasScore = !workbench.isElection() && stages.contains(onPage.get(onPage.size() - 1));
    String score = " <span class=\"score\" data-score=\"%s\"></span>".formatted(workbench.name());
    return "<p class=\"chips\">%s%s</p>\n"
        .formatted(workbench.taskLinks(ADDRESS, stages), hasScore ? score : "");
  }
}
