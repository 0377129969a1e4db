package io.raftlessons.site.lesson.build;

import io.raftlessons.site.javascript.PagePolicy;
import io.raftlessons.site.lesson.BrowserTests;
import io.raftlessons.site.lesson.CourseFiles;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Adds the resources of a grading to those of a play. */
public final class LessonPolicy extends PagePolicy {
  private static final List<String> TRACE_PAGE =
      List.of(
          "common.css",
          "diagram.css",
          "diagram.js",
          "legend.html",
          "logs.js",
          "model.js",
          "page.html",
          "page.js",
          "shortcuts.js");

  @Override
  public String[] supplyResources(Collection<? extends String> classes) {
    List<String> all = new ArrayList<>(List.of(super.supplyResources(classes)));
    all.addAll(List.of(CourseFiles.RESOURCE, BrowserTests.RESOURCE));
    TRACE_PAGE.forEach(name -> all.add("io/raftlessons/course/trace/" + name));
    // ExerciseMethod reads the signatures of the exercises from these class files.
    classes.stream()
        .filter(name -> name.matches("io\\.raftlessons\\.\\w+\\.Reference\\w+"))
        .forEach(name -> all.add(name.replace('.', '/') + ".class"));
    return all.toArray(String[]::new);
  }
}
