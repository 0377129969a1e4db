package io.raftlessons.course.play;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.election.ElectionParts;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Tests that {@link PlayAnswers} reuses the servers of a play, and that reuse changes no answer.
 */
class PlayAnswersTest {
  private static final String OPENING = "\nwithout-pre-vote\ncluster n1 n2 n3\n";

  private int startedServers;

  private final LessonPlay lesson =
      new ElectionPlay(
          (config, log, electorate, gate, random) -> {
            startedServers++;
            return ElectionParts.ELECTION.create(config, log, electorate, gate, random);
          });

  private final PlayAnswers answers = fresh();

  private PlayAnswers fresh() {
    return new PlayAnswers((name, bug) -> Optional.of(lesson));
  }

  private static String request(String scene, String lines) {
    return "lesson-01-election " + scene + OPENING + lines.replace("; ", "\n");
  }

  @Test
  void requestThatContinuesAPlayReusesItsServers() {
    answers.answer(request("live", "run 100"));
    answers.answer(request("live", "run 300"));
    answers.answer(request("live", "run 310; crash n3"));
    answers.answer(request("free", "run 310; crash n3"));
    assertThat(startedServers).isEqualTo(3);
    answers.answer(request("free E10", "run 310; crash n3"));
    assertThat(startedServers).isEqualTo(6);
  }

  @Test
  void answerDoesNotDependOnEarlierRequests() {
    for (String request :
        List.of(
            request("free", "run 300"),
            request("free", "run 200"),
            request("free", "run 250; crash n9"),
            request("free", "run 250; crash n3"),
            request("free", "run 260; crash n3"),
            request("0", "run 160"),
            request("0", "run 300"),
            request("0", "timeout n1"),
            request("free", "timeout n1"))) {
      assertThat(answers.answer(request)).as(request).isEqualTo(fresh().answer(request));
    }
  }

  /** A server that is cut off campaigns again and again, so the diagram always gets new events. */
  @Test
  void liveAnswerDoesNotGrowWithTheTime() {
    int early = answers.answer(request("live", "cut n1 <> *; run 5000")).length();
    assertThat(answers.answer(request("live", "cut n1 <> *; run 60000")))
        .hasSizeLessThan(early * 5 / 4);
  }

  @Test
  void diagramOmitsTheFirstStartsAfterAComment() {
    assertThat(answers.answer("lesson-01-election live\n# A story\ncluster a b c"))
        .contains("A story")
        .doesNotContain("starts");
  }

  @Test
  void scriptOmitsTheHeartbeatsOfARun() {
    assertThat(Playback.of(lesson, null, List.of("cluster n1 n2", "run 500", "run 500")).traces())
        .satisfies(traces -> assertThat(traces.get(1)).anyMatch(line -> line.contains("LEADER")))
        .satisfies(traces -> assertThat(traces.get(2)).isEmpty());
  }

  @Test
  void runWithoutTimeOrBeyondTheLimitIsRefused() {
    assertThat(answers.answer(request("free", "run 0"))).contains("at least 1 ms");
    assertThat(answers.answer(request("free", "run 1; run 600000"))).contains("at most 10 minutes");
  }
}
