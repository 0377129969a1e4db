package io.raftlessons.site.pages;

import io.raftlessons.course.Chapter;
import io.raftlessons.course.steps.ChapterStep;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.lab.OurSteps;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.commonmark.node.Heading;

/**
 * A step that leads to a stage, with its hints. {@code steps.js} shows the step's state.
 *
 * @param files our solution after the step as the student's files, by names such as MyRaft.java
 */
record StageStep(ChapterStep step, List<String> hints, Map<String, String> files) {
  static List<StageStep> of(Goal goal) throws IOException {
    List<StageStep> steps = new ArrayList<>();
    for (ChapterStep step : OurSteps.of(goal)) {
      steps.add(new StageStep(step, OurSteps.hints(step), OurSteps.studentFilesAfter(step)));
    }
    return steps;
  }

  /** Puts an anchor directly before the step's heading, if a text is the step's chapter. */
  void markIn(Markdown text) {
    if (text.path().equals(step.chapter().path())) {
      String start = "Step " + step.number() + ":";
      Heading heading =
          text.heading(start)
              .orElseThrow(
                  () ->
                      new IllegalStateException(
                          text.path() + " lacks the heading '" + start + "'"));
      text.insertBefore(heading, "<div id=\"%s\"></div>".formatted(step.id()));
    }
  }

  /** Returns the step as the scripts of the page with the given address need it. */
  Map<String, Object> data(String page) {
    Chapter chapter = step.chapter();
    String address = Addresses.of(chapter.path());
    String elsewhere = address.equals(page) ? "" : Addresses.up(page) + address;
    return new TreeMap<>(
        Map.of(
            "id",
            step.id(),
            "number",
            step.number(),
            "name",
            "Chapter " + chapter.number() + ", step " + step.number(),
            "title",
            step.title(),
            "chapter",
            chapter.number(),
            "subject",
            chapter.subject(),
            "article",
            Addresses.articleId(chapter.path()),
            "place",
            elsewhere + "#" + step.id(),
            "hints",
            hints,
            "files",
            new TreeMap<>(files)));
  }
}
