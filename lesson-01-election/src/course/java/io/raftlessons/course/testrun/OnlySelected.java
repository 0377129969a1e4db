package io.raftlessons.course.testrun;

import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.launcher.PostDiscoveryFilter;

/**
 * Restricts the grading to the lessons that the command line selects. For example, {@code -Pgrade
 * -pl lesson-02-replication -am} also builds lesson 1, but grades only lesson 2. The system
 * property {@code raft.selected} contains the value of {@code -pl}. Without {@code -pl}, every
 * lesson is graded.
 */
public final class OnlySelected implements PostDiscoveryFilter {
  @Override
  public FilterResult apply(TestDescriptor test) {
    // Only the test JVMs get this property. Maven's own JVM must find all test classes.
    String module = System.getProperty("raft.module");
    return FilterResult.includedIf(module == null || isSelected(module, selected()));
  }

  private static String selected() {
    return System.getProperty("raft.selected", "");
  }

  /**
   * Returns whether a lesson is selected.
   *
   * @param selected the names of the selected lessons, as "of [names]"; if it contains no names,
   *     all lessons are selected
   */
  static boolean isSelected(String lesson, String selected) {
    return !selected.contains("lesson-") || selected.contains(lesson);
  }
}
