package io.raftlessons.membership.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.play.LessonPlay;
import io.raftlessons.course.play.PlaySuite;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("release")
class MembershipPlayTest extends PlaySuite {
  @Override
  protected LessonPlay play() {
    return new MembershipPlay();
  }

  /** The answer from before the restart arrives last, so the leader sends StorageRefused. */
  @Test
  void lateAnswerOfARestartedServerDoesNotStopTheLeader() throws Exception {
    List<String> lines = new ArrayList<>(play().opening());
    lines.addAll(List.of("heartbeat n1", "deliver n1 > n2", "crash n2", "restart n2"));
    lines.addAll(
        List.of("heartbeat n1", "deliver n1 > n2", "deliver n2 > n1 2", "deliver n2 > n1"));
    lines.add("heartbeat n1"); // is refused if n1 is down

    assertThat(rule(MembershipPlay.class, lines)).isEmpty();
  }
}
