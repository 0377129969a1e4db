package io.raftlessons.emptypage.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.play.PlayAnswers;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.lesson2.PlainRaft;
import io.raftlessons.script.CommandRun;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StoryPlayTest {
  /** The page would describe a first step without this label as a timeout. */
  @Test
  void firstStepOfAServerIsLabelledAsItsStart() {
    StoryPlay play = new StoryPlay(Implementation.of(PlainRaft::new), Goal.REPLICATION);
    PlayAnswers answers = new PlayAnswers((lesson, bug) -> Optional.of(play));

    assertThat(answers.answer(play.lesson() + " free\ncluster s0 s1 s2"))
        .contains("starts: term 0");
  }

  @Test
  void runningTimeTicksTheServersUntilACrashedLeaderIsReplaced() {
    StoryPlay play = new StoryPlay(Implementation.of(PlainRaft::new), Goal.REPLICATION);
    CommandRun run = new CommandRun(play.servers(), play.commands(), play.wording(), play.checks());
    play.opening().forEach(run::run);
    run.run("run 2000");
    String leader = run.situation().leader().orElseThrow().id();
    run.run("propose " + leader + " x");
    run.run("crash " + leader);
    run.run("run 2000");
    assertThat(run.situation().leader().orElseThrow().id()).isNotEqualTo(leader);
  }
}
