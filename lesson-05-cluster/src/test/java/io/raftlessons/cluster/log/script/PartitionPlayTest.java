package io.raftlessons.cluster.log.script;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.course.play.LessonPlay;
import io.raftlessons.course.play.PlaySuite;
import io.raftlessons.script.CommandRun;
import io.raftlessons.script.ScriptException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("release")
class PartitionPlayTest extends PlaySuite {
  @Override
  protected LessonPlay play() {
    return new PartitionPlay();
  }

  @Test
  void commandThatRaftDoesNotHaveIsRefused() {
    for (String command : List.of("append raft x", "timeout raft", "lead raft", "open raft")) {
      CommandRun run =
          new CommandRun(play().servers(), play().commands(), play().wording(), play().checks());
      play().opening().forEach(run::run);
      assertThatThrownBy(() -> run.run(command))
          .as(command)
          .isInstanceOf(ScriptException.class)
          .hasMessageContaining("raft only stores the chain");
    }
  }
}
