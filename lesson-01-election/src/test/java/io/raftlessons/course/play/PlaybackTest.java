package io.raftlessons.course.play;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.Json;
import io.raftlessons.course.play.Playback.Stop;
import io.raftlessons.script.Script;
import io.raftlessons.script.Situation;
import io.raftlessons.sim.BrokenParts;
import io.raftlessons.sim.Violation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that a play depends only on its lines, and what it says about wrong and broken steps. */
class PlaybackTest {
  private static final List<String> OPENING = List.of("without-pre-vote", "cluster n1 n2 n3");

  private final LessonPlay lesson = new ElectionPlay();

  private static List<String> lines(String... more) {
    List<String> lines = new ArrayList<>(OPENING);
    lines.addAll(List.of(more));
    return lines;
  }

  private Playback play(String... more) {
    return Playback.of(lesson, null, lines(more));
  }

  private String page(List<String> lines) {
    return Json.text(PlayJson.of(Playback.of(lesson, null, lines), lines));
  }

  /** Undo sends the lines without the last one. The page must then be the same as before. */
  @Test
  void sameLinesShowTheSamePage() {
    List<String> lines = lines("timeout n1", "timeout n2", "deliver n1 > n3", "deliver n3 > n1");
    List<String> pages = new ArrayList<>();
    for (int i = 0; i <= lines.size(); i++) {
      pages.add(page(lines.subList(0, i)));
    }
    assertThat(pages).doesNotHaveDuplicates();
    for (int i = lines.size(); i >= 0; i--) {
      assertThat(page(lines.subList(0, i))).isEqualTo(pages.get(i));
    }
  }

  @Test
  void otherCommandAfterTheSameStepsLeadsToAnotherLeader() {
    assertThat(play("timeout n1", "timeout n2", "deliver n1 > n3", "deliver n3 > n1").situation())
        .extracting(now -> now.leader().map(Situation.ServerState::id).orElse(""))
        .isEqualTo("n1");
    assertThat(play("timeout n1", "timeout n2", "deliver n2 > n3", "deliver n3 > n2").situation())
        .extracting(now -> now.leader().map(Situation.ServerState::id).orElse(""))
        .isEqualTo("n2");
  }

  @Test
  void wrongCommandStopsThePlayWithItsReason() {
    assertThat(play("deliver n1 > n2", "timeout n1").stop())
        .contains(new Stop(2, "no such message is in flight"));
    assertThat(play("go home").stop().orElseThrow().reason()).startsWith("unknown command go");
    assertThat(play("timeout").stop()).contains(new Stop(2, "usage: timeout SERVER"));
  }

  @Test
  void numberSelectsOneOfSeveralMessagesOfALink() {
    Playback played = play("timeout n1", "timeout n1", "timeout n1", "drop n1 > n2 2");
    assertThat(played.situation().messages())
        .filteredOn(message -> message.message().getTo().equals("n2"))
        .extracting(message -> message.place() + " t" + message.message().getTerm())
        .containsExactly("n1 > n2 1 t1", "n1 > n2 2 t3");
    assertThat(play("timeout n1", "deliver n1 > n2 2").stop())
        .contains(new Stop(3, "only 1 such messages are in flight"));
  }

  @Test
  void brokenRuleIsNamedWithItsSentenceAndEndsThePlay() {
    Playback played =
        Playback.of(
            new ElectionPlay(BrokenParts.ALONE),
            null,
            lines("timeout n1", "timeout n2", "timeout n3"));
    assertThat(played.broken())
        .contains(
            new BrokenRule(
                "ElectionSafety",
                "Figure 3, Election Safety",
                "A term has at most one leader.",
                "term 1 has two leaders: n1 and n2"));
    assertThat(played.traces()).hasSize(4);
  }

  @Test
  void copiedScriptCanBeParsedAndPlayed() {
    List<String> lines = lines("# n1 campaigns.", "timeout n1", "# It loses a message.", "heal");
    String text = "# Title\n" + ScriptText.of(lines, Playback.of(lesson, null, lines).traces());
    Script script = Script.parse("copied.script", text);
    assertThat(script.blocks()).hasSize(3);
    assertThat(script.blocks().get(1).expected()).contains("n1: election timeout");
    assertThat(PlayStart.of(script).lines()).containsAll(lines);
  }

  @Test
  void scriptOpensAtItsEnd() throws Exception {
    PlayStart start = PlayCommand.start(lesson, "split-vote");
    assertThat(start.title()).isEqualTo("A split vote and the next election");
    assertThat(Playback.of(lesson, null, start.lines()).situation().leader()).isPresent();
  }

  @Test
  void scriptOpensWhereTheServersDeviateFromIt() throws Exception {
    PlayStart start = PlayCommand.start(new ElectionPlay(BrokenParts.MANY_VOTES), "split-vote");
    assertThat(start.deviation()).contains("should refuse");
    assertThat(start.lines().get(start.deviatesAfter() - 1)).isEqualTo("deliver all");
  }

  /** The page shows the sentence of a rule, so the list must be complete. */
  @Test
  void everyRuleOfElectionsHasASentence() throws Exception {
    String checks =
        Files.readString(Path.of("src/main/java/io/raftlessons/sim/ElectionChecks.java"));
    assertThat(checks.split("new Violation\\(\\s*\"")).hasSizeGreaterThan(4);
    for (String part : checks.split("new Violation\\(\\s*\"")) {
      String name = part.substring(0, Math.max(0, part.indexOf('"')));
      if (name.matches("[A-Z]\\w+")) {
        assertThat(BrokenRule.of(new Violation(name, "seen")).sentence()).as(name).isNotEmpty();
      }
    }
  }
}
