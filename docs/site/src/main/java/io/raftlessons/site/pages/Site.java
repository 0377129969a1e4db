package io.raftlessons.site.pages;

import io.raftlessons.course.Lesson;
import io.raftlessons.emptypage.lab.RaftLesson;
import io.raftlessons.site.stories.StoryFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Writes the course as static files that work from a disk and from any web server. */
public final class Site {
  /** The page of the manual that describes the site. */
  static final String MANUAL_PAGE = "docs/learn/browser.md";

  /** The files that the templates link to. */
  private static final List<String> ALWAYS_LINKED =
      List.of(
          "README.md",
          "docs/README.md",
          "docs/learn/setup.md",
          "docs/learn/plain-raft.md",
          "docs/reference/solution-diffs.md",
          "docs/play.html",
          MANUAL_PAGE,
          "docs/play.svg");

  private Site() {}

  /**
   * Writes the site into a directory, and as a zip file beside it.
   *
   * @param built the directory with the compiled programs. A lesson whose program is missing there
   *     has only its text
   * @return the zip file
   */
  public static Path write(Path built, Path directory) throws IOException {
    List<Lesson> lessons = Lesson.all();
    Path root = lessons.get(0).directory().resolveSibling("");
    List<List<Markdown>> texts = new ArrayList<>();
    for (Lesson lesson : lessons) {
      texts.add(LessonPages.texts(root, lesson));
    }
    SiteFolder folder = new SiteFolder();
    Addresses addresses = new Addresses(root);
    List<Markdown> introductions = texts.stream().map(lesson -> lesson.get(0)).toList();
    Layout layout = new Layout(addresses, introductions);
    Programs programs = new Programs(built, folder);
    Diagrams diagrams = new Diagrams(folder);
    List<Workbench> workbenches = workbenches(lessons);

    List<Workbench> running = workbenches.stream().filter(programs::canRun).toList();
    if (!running.isEmpty()) {
      programs.addCompiler();
    }
    for (Workbench workbench : running) {
      programs.add(workbench);
      // Chapter 2 uses the play of chapter 4.
      if (workbench.play().isPresent() && !workbench.isElection()) {
        diagrams.addPlay(workbench.name(), workbench.play().get());
      }
    }

    folder.add(FrontPage.ADDRESS, new FrontPage(addresses, workbenches).html(layout, texts));
    LessonPages pages = new LessonPages(addresses, layout, programs, diagrams, folder);
    for (List<Markdown> lesson : texts) {
      pages.add(lesson, texts.stream().flatMap(List::stream).toList(), workbenches);
    }
    new BookPage(root, addresses).addTo(folder, layout, introductions);
    new WhyPage(addresses, new StoryFiles(built), folder)
        .add(new Markdown(root, WhyPage.PATH), layout);
    ALWAYS_LINKED.forEach(path -> addresses.href(FrontPage.ADDRESS, path, ""));
    LinkedFiles files = new LinkedFiles(root, workbenches, addresses, layout, diagrams, folder);
    for (Optional<String> path = addresses.nextLinked();
        path.isPresent();
        path = addresses.nextLinked()) {
      files.add(path.get());
    }
    SearchIndex.addTo(folder);
    JavadocPages.addTo(folder, root, lessons.subList(0, 4));
    Assets.addTo(folder);
    Licenses.addTo(folder, layout, root);

    folder.write(directory);
    String name = String.valueOf(directory.getFileName());
    Path zip = directory.resolveSibling(name + ".zip");
    folder.zip(zip, name);
    return zip;
  }

  /**
   * Returns the workbenches of lessons 1 to 4, and of all chapters with stages. The exercises of
   * lesson 5 have none, because they start processes.
   */
  static List<Workbench> workbenches(List<Lesson> lessons) throws IOException {
    List<Workbench> workbenches = new ArrayList<>();
    for (Lesson lesson : lessons.subList(0, 4)) {
      workbenches.add(Workbench.of(lesson));
    }
    workbenches.add(Workbench.ofElection(lessons.get(1)));
    for (RaftLesson chapter : RaftLesson.values()) {
      workbenches.add(Workbench.ofEmptyPage(lessons.get(chapter.number() - 1), chapter));
    }
    return workbenches;
  }
}
