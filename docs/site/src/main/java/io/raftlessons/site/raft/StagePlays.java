package io.raftlessons.site.raft;

import io.raftlessons.course.play.LessonPlay;
import io.raftlessons.course.play.PlayAnswers;
import io.raftlessons.course.play.PlayStart;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.lab.RaftLesson;
import io.raftlessons.emptypage.lab.StoryPlay;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The plays with the student's servers or with ours. Each stage has other rules, so the page names
 * the stage as if it were a lesson, such as {@code raft-2}.
 */
public final class StagePlays {
  private final Function<Goal, Implementation> servers;
  private final PlayAnswers answers = new PlayAnswers((name, bug) -> named(name));

  /** Creates the plays, given the servers of each stage. */
  StagePlays(Function<Goal, Implementation> servers) {
    this.servers = servers;
  }

  /** Returns the stage whose rules a play without a story has. */
  public static Goal freeStage(RaftLesson lesson) {
    return lesson == RaftLesson.FIGURE_2 ? Goal.REPLICATION : lesson.goals().get(0);
  }

  String answer(String request) {
    return answers.answer(request);
  }

  /** Runs the commands of a story. */
  void play(Goal goal, List<String> script) {
    answer(name(goal) + " free\n" + String.join("\n", script));
  }

  /** Returns the data with which the page opens a story. */
  Map<String, Object> start(Goal goal, List<String> script) {
    return data(goal, new PlayStart(StoryPlay.title(goal), script, -1));
  }

  /** Returns the data with which the page opens a new group of servers, without a story. */
  Map<String, Object> free(RaftLesson lesson) {
    Goal goal = freeStage(lesson);
    return data(goal, PlayStart.free(playOf(goal)));
  }

  private Map<String, Object> data(Goal goal, PlayStart start) {
    Map<String, Object> data = new LinkedHashMap<>(start.data(playOf(goal)));
    data.put("lesson", name(goal));
    return data;
  }

  private Optional<LessonPlay> named(String name) {
    return Stream.of(Goal.values())
        .filter(Goal::hasRaft)
        .filter(goal -> name(goal).equals(name))
        .findFirst()
        .map(this::playOf);
  }

  private LessonPlay playOf(Goal goal) {
    return new StoryPlay(servers.apply(goal), goal);
  }

  private static String name(Goal goal) {
    return "raft-" + goal.number();
  }
}
