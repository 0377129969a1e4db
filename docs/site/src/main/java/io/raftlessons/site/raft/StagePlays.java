package io.raftlessons.site.raft;

import io.raftlessons.course.play.LessonPlay;
import io.raftlessons.course.play.PlayAnswers;
import io.raftlessons.course.play.PlayStart;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.lab.StoryPlay;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The plays with the student's servers. Each stage has other rules, so the page names the stage as
 * if it were a lesson, such as {@code raft-2}.
 */
final class StagePlays {
  private final Implementation implementation;
  private final PlayAnswers answers = new PlayAnswers((name, bug) -> named(name));

  StagePlays(Implementation implementation) {
    this.implementation = implementation;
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
  Map<String, Object> free() {
    return data(Goal.REPLICATION, PlayStart.free(new StoryPlay(implementation, Goal.REPLICATION)));
  }

  private Map<String, Object> data(Goal goal, PlayStart start) {
    Map<String, Object> data = new LinkedHashMap<>(start.data(new StoryPlay(implementation, goal)));
    data.put("lesson", name(goal));
    return data;
  }

  private Optional<LessonPlay> named(String name) {
    return Stream.of(Goal.values())
        .filter(goal -> name(goal).equals(name))
        .findFirst()
        .map(goal -> new StoryPlay(implementation, goal));
  }

  private static String name(Goal goal) {
    return "raft-" + goal.number();
  }
}
