package io.raftlessons.site.raft;

import io.raftlessons.course.UsageException;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.lab.RaftLesson;
import java.util.List;

/**
 * The arguments of {@code ./lab raft} with which the page asks for a grading.
 *
 * @param showsSteps whether an unfinished stage shows its next step in place of its story
 */
record GradeRequest(List<Goal> goals, boolean showsSteps) {
  private static final String STORY = "story";

  /**
   * Parses arguments such as "2" or "story 2". Without a number, they mean all stages.
   *
   * @throws UsageException if the lesson has no such stage
   */
  static GradeRequest parse(RaftLesson lesson, String arguments) {
    boolean wantsStory = arguments.startsWith(STORY);
    String stage = arguments.substring(wantsStory ? STORY.length() : 0).strip();
    List<Goal> goals = lesson.goals(stage);
    if (goals.isEmpty()) {
      throw new UsageException("there is no stage '" + stage + "'");
    }
    return new GradeRequest(goals, !wantsStory);
  }
}
