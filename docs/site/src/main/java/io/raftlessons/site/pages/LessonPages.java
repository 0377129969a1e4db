package io.raftlessons.site.pages;

import io.raftlessons.course.Lesson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Writes the page of a lesson. Each chapter with stages has a page of its own. */
final class LessonPages {
  private static final String LESSON_WITH_TOUR = "lesson-05-cluster/";
  private static final String NEEDS_A_CLONE =
      """
      <p class="note">This lesson starts real processes, so its exercises and commands need a clone
      of the repository and a JDK (<a href="../docs/setup.html">setup</a>). You can read all
      chapters here, and the last three have an editor.</p>
      """;
  private static final String WITH_EDITOR =
      """
      <p class="note">You write your code in the editor of this page. You can skip the steps
      that need a clone of the repository.</p>
      """;
  private static final String NOT_BUILT =
      """
      <p class="note">This copy of the site was built without the programs that run these exercises.
      You can read the text here, and solve the exercises in a clone of the repository.</p>
      """;

  private final Addresses addresses;
  private final Layout layout;
  private final Programs programs;
  private final Diagrams diagrams;
  private final SiteFolder folder;

  LessonPages(
      Addresses addresses, Layout layout, Programs programs, Diagrams diagrams, SiteFolder folder) {
    this.addresses = addresses;
    this.layout = layout;
    this.programs = programs;
    this.diagrams = diagrams;
    this.folder = folder;
  }

  /** Returns the introduction of a lesson, and then its chapters. */
  static List<Markdown> texts(Path root, Lesson lesson) throws IOException {
    List<Markdown> texts = new ArrayList<>();
    texts.add(new Markdown(root, lesson.name() + "/README.md"));
    Path chapters = lesson.directory().resolve("chapters");
    if (Files.isDirectory(chapters)) {
      try (Stream<Path> files = Files.list(chapters)) {
        for (Path file : files.filter(f -> f.toString().endsWith(".md")).sorted().toList()) {
          texts.add(new Markdown(root, lesson.name() + "/chapters/" + file.getFileName()));
        }
      }
    }
    return texts;
  }

  /**
   * Adds the pages of a lesson.
   *
   * @param course the texts of all lessons in their order
   */
  void add(List<Markdown> lesson, List<Markdown> course, List<Workbench> workbenches)
      throws IOException {
    for (String address : lesson.stream().map(t -> Addresses.of(t.path())).distinct().toList()) {
      List<Markdown> shown =
          lesson.stream().filter(text -> Addresses.of(text.path()).equals(address)).toList();
      Optional<Workbench> planned =
          workbenches.stream().filter(w -> w.address().equals(address)).findFirst();
      Optional<Workbench> workbench = planned.filter(programs::canRun);
      String note =
          workbench.isPresent() ? WITH_EDITOR : planned.isPresent() ? NOT_BUILT : NEEDS_A_CLONE;
      StringBuilder main = new StringBuilder(chapterLinks(address, lesson));
      for (Markdown text : shown) {
        workbench.ifPresent(found -> new Commands(found).rewrite(text));
        planned.ifPresent(found -> found.markTasksIn(text));
        diagrams.addTracesNamedIn(text);
        String end = neighbours(address, course, text) + "</article>";
        boolean needsNote = workbench.isEmpty() || text.equals(shown.get(0));
        main.append(text.article(addresses, needsNote ? note : "").replace("</article>", end));
      }
      String title = shown.get(0).title();
      if (workbench.isPresent()) {
        String beside =
            workbench
                .get()
                .html(addresses, Diagrams.playsNamedIn(shown, workbench.get()), workbenches);
        folder.add(
            address,
            layout.page(
                address, title, "with-workbench", main.toString(), beside, Workbench.ASSETS));
      } else {
        folder.add(address, layout.page(address, title, "text", main.toString()));
      }
    }
  }

  private String chapterLinks(String address, List<Markdown> lesson) {
    if (lesson.size() == 1) {
      return "";
    }
    StringBuilder links = new StringBuilder("<nav class=\"chapters\" aria-label=\"Chapters\">\n");
    for (Markdown text : lesson) {
      links.append(
          "<a href=\"%s\">%s</a>\n"
              .formatted(addresses.href(address, text.path(), ""), Html.escape(text.shortTitle())));
    }
    if (lesson.get(0).path().startsWith(LESSON_WITH_TOUR)) {
      links.append(
          "<a href=\"%s\">Tour of the code</a>\n"
              .formatted(addresses.href(address, LESSON_WITH_TOUR + "tour.md", "")));
    }
    return links + "</nav>\n";
  }

  /**
   * Returns the links to the previous and the next text of the same track. The exercises end before
   * the course does, and lead to the chapters that follow them.
   */
  private String neighbours(String address, List<Markdown> course, Markdown text) {
    boolean exercises = Addresses.isInLessonPage(text.path());
    List<Markdown> track =
        new ArrayList<>(
            course.stream()
                .filter(each -> Addresses.isInLessonPage(each.path()) == exercises)
                .toList());
    track.addAll(course.subList(course.indexOf(track.get(track.size() - 1)) + 1, course.size()));
    int index = track.indexOf(text);
    return "<nav class=\"neighbours\" aria-label=\"Previous and next\">%s%s</nav>\n"
        .formatted(
            index == 0 ? "" : neighbour(address, track.get(index - 1), "prev", "Previous"),
            index == track.size() - 1
                ? ""
                : neighbour(address, track.get(index + 1), "next", "Next"));
  }

  private String neighbour(String address, Markdown text, String relation, String label) {
    return "<a rel=\"%s\" href=\"%s\"><small>%s</small> %s</a>"
        .formatted(
            relation, addresses.href(address, text.path(), ""), label, Html.escape(text.title()));
  }
}
