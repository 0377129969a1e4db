package io.raftlessons.emptypage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.course.play.PlayAnswers;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.lab.StoryPlay;
import io.raftlessons.emptypage.lesson5.PlainRaft;
import io.raftlessons.emptypage.lesson5.PlainStore;
import io.raftlessons.script.CommandRun;
import io.raftlessons.script.ScriptException;
import io.raftlessons.script.Situation.ServerState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the commands of the stages 4 to 6 in the play. Only this lesson has servers for all. */
class StorePlayTest {
  private final StoryPlay play =
      new StoryPlay(Implementation.of(PlainRaft::new).withStore(PlainStore::new), Goal.STORE);
  private final CommandRun run =
      new CommandRun(play.servers(), play.commands(), play.wording(), play.checks());
  private final List<String> lines = new ArrayList<>();

  @BeforeEach
  void electS0() {
    play(play.opening().get(0), "timeout s0", "deliver all");
  }

  private void play(String... commands) {
    for (String command : commands) {
      lines.add(command);
      run.run(command);
    }
  }

  /** Returns the play so far as the page receives it. */
  private String page() {
    return new PlayAnswers((lesson, bug) -> Optional.of(play))
        .answer(play.lesson() + " free\n" + String.join("\n", lines));
  }

  private ServerState server(String id) {
    return run.situation().server(id);
  }

  @Test
  void eachServerShowsTheVotersOfItsOwnLog() {
    play("add s0 s3");

    assertThat(server("s0").fields())
        .containsEntry("voters", "s0 s1 s2 s3")
        .containsEntry("voterEntries", "2");
    assertThat(server("s3").field("voters")).isEqualTo("s0 s1 s2");
    assertThat(page()).contains("is asked to add s3", "Append 2:1 (voters s0 s1 s2 s3)");
  }

  @Test
  void newVoterShowsALogThatBeginsAfterTheInstalledSnapshot() {
    play("compact s0", "await-change s3", "heartbeat s0", "deliver all");

    assertThat(server("s3").field("log")).isEqualTo("[after 1:1 2:1]");
    assertThat(page()).contains("InstallSnapshot 1:1 (voters s0 s1 s2)", "restores the snapshot");
  }

  @Test
  void diagramShowsTheFieldsThatAReceiverChecksAndTheSavedSnapshot() {
    play("compact s0", "heartbeat s0", "deliver all");

    assertThat(page())
        .contains("RequestVote t1 lastLog=0:0", "Heartbeat t1 prevLog=1:1 commit=1")
        .contains("ok up to 1 t1", "writes the snapshot 1:1(s0 s1 s2) with the state");
  }

  @Test
  void listOfClientsShowsALostAnswerAndTheAnswerToTheRetry() {
    play("request-lost s0 c0 APPEND a v1", "deliver all", "retry s0 c0", "deliver all");
    play("request s0 c1 GET a", "deliver all");

    assertThat(page().replace("\\\"", "'"))
        .contains("c0 #1 APPEND a v1: sent to s0; s0 answers 'v1' (lost); sent to s0; s0 answers")
        .contains("c1 #1 GET a: sent to s0; s0 answers 'v1'")
        .contains("Probe round", "Am I still the leader?");
  }

  @Test
  void saveIsDescribedByWhatItChanges() {
    play("propose s0 x1", "timeout s1", "deliver s1 > s2", "timeout s2", "drop all");
    play("timeout s1", "deliver s1 <> s2", "deliver s1 > s0");

    assertThat(page())
        .contains("writes the entries [2:1]")
        .contains("a log without its old entries from 2, the entries [2:3]");
  }

  @Test
  @Tag("slow")
  @Tag("release")
  void randomPlaySkipsButtonsThatAreRefused() {
    for (int seed = 1; seed <= 5; seed++) {
      PlayAnswers answers = new PlayAnswers((lesson, bug) -> Optional.of(play));
      assertThat(answers.answer(play.lesson() + " seed\n" + seed)).contains("Random play " + seed);
    }
  }

  @Test
  void messagesInFlightAreTheSameAfterTimeHasPassed() {
    play("heartbeat s0");
    var before = run.situation().messages();

    play("await-answers", "await-snapshots");

    assertThat(run.situation().messages()).isNotEmpty().isEqualTo(before);
  }

  @Test
  void followerThatIgnoresACandidateStillShowsItsLeader() {
    play("timeout s2", "deliver s2 > s1");

    assertThat(server("s1").field("leader")).isEqualTo("s0");
  }

  @Test
  void calmWithoutAMajorityOfTheVotersSaysWhyNothingHappens() {
    play("calm s1 s2");

    assertThat(page()).contains("most of the voters s0 s1 s2 are down or unreachable");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "add s1 s3 | s1 is not the leader",
        "add s0 s9 | unknown server s9",
        "remove s0 s1; remove s0 s2 | fewer than two voters",
        "compact s4 | s4 has applied no entry",
        "compact s0 7 | Use its last applied index, 1",
        "request s0 x9 GET a | name a client by its id",
        "request s0 c1 GET a; request s0 c2 GET a; request s0 c3 GET a; request s0 c700 GET a; request s0 c0 GET a | 4 clients already wait",
        "send-snapshot s0 s1 | s0 has saved no snapshot",
        "term s0 200 | s0 is running",
        "crash s1; term s1 1 | the term must be from 2",
        "busy 5 c0 sleeps | expected writes, reads or crowd",
        "busy 0 c0 writes | the number of commands must be from 1",
        "request s0 c0 PUT a | expected GET KEY, PUT KEY VALUE",
        "request s0 c0 2 GET a | the next request of c0 has the number 1",
        "request s0 c0 GET a; request s0 c0 GET b | c0 #1 GET a has no answer yet",
        "retry s0 c0 | c0 has sent no request",
        "calm s0 s1 s2 s3 s4 | must be running and reachable"
      })
  void impossibleCommandIsRefusedWithItsReason(String commands, String reason) {
    assertThatThrownBy(() -> play(commands.split("; ")))
        .isInstanceOf(ScriptException.class)
        .hasMessageContaining(reason);
  }
}
