package io.raftlessons.site.lesson.substitutes.io.raftlessons.course.grading;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.grading.GradedTest;
import io.raftlessons.site.lesson.BrowserTests;
import java.util.List;

/** Takes the graded tests from the list that the build has written. */
final class GradedTestsMethods {
  private GradedTestsMethods() {}

  public static List<GradedTest> of(Lesson lesson) {
    return BrowserTests.all();
  }
}
