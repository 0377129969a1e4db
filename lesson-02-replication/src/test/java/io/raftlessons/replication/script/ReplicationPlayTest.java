package io.raftlessons.replication.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.Bug;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.play.LessonPlay;
import io.raftlessons.course.play.PlaySuite;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("release")
class ReplicationPlayTest extends PlaySuite {
  @Override
  protected LessonPlay play() {
    return new ReplicationPlay();
  }

  @Test
  void acknowledgedEntryThatACrashLosesBreaksARule() throws Exception {
    List<String> lines = new ArrayList<>(play().opening());
    lines.addAll(
        List.of(
            "elect n1",
            "deliver all",
            "slow n2",
            "propose n1 x1",
            "deliver n1 <> n2",
            "crash n2",
            "restart n2"));
    Bug early =
        Lesson.current().bugs().stream()
            .filter(bug -> bug.id().equals("R08"))
            .findFirst()
            .orElseThrow();

    assertThat(rule(ReplicationPlay.class, lines)).isEmpty();
    assertThat(ruleWithBug(early, lines)).contains("to disk before it answers");
  }

  @Test
  void replacedDiskMayLackAcknowledgedEntries() throws Exception {
    List<String> lines = new ArrayList<>(play().opening());
    lines.addAll(List.of("elect n1", "propose n1 x1", "deliver all", "log n2 1"));

    assertThat(rule(ReplicationPlay.class, lines)).isEmpty();
  }
}
