package io.raftlessons.emptypage.ingress.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.TrialVariantsContract;
import io.raftlessons.emptypage.check.Checker;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.check.Rule;
import io.raftlessons.emptypage.check.Story;
import io.raftlessons.emptypage.check.Verdict;
import io.raftlessons.emptypage.ingress.Ingress;
import io.raftlessons.emptypage.lab.RaftLesson;
import java.io.IOException;
import java.util.EnumSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the checker of stage 7 with the variants of {@code ingress.txt}. */
@Tag("slow")
@Tag("variants")
class IngressVariantsTest extends TrialVariantsContract {
  IngressVariantsTest() throws IOException {
    super(RaftLesson.INGRESS, EnumSet.range(Rule.ONE_OUTCOME, Rule.FEW_SESSIONS));
  }

  @Test
  void ingressWithOneSessionThatServesCallsInTurnGetsFullPoints() {
    assertPasses(Implementation.ofIngress(SerialIngress::new), Goal.INGRESS, GRADINGS);
  }

  @ParameterizedTest
  @CsvSource({
    "alwaysUnknown, 0, 0",
    "alwaysNotDone, 0, 0",
    "lastRefusalDecides, 12, 25",
    "assumesThreeServers, 25, 37",
    "retriesAtOnceAfterRefusal, 45, 45",
    "sessionForEachCall, 45, 45"
  })
  void pointsFollowTheSizeOfTheMistake(String name, int least, int most) {
    assertThat(grade(load(name)).points()).isBetween(least, most);
  }

  @Test
  void emptyIngressGetsNoPointsAndAStoryOfOneCall() {
    Ingress empty =
        new Ingress() {
          @Override
          public void call(Call call) {}

          @Override
          public void tick() {}

          @Override
          public void answered(Attempt attempt, String value) {}

          @Override
          public void refused(Attempt attempt, int leader) {}
        };

    Verdict verdict = grade(Implementation.ofIngress((me, servers, outside) -> empty));

    assertThat(verdict.points()).isZero();
    assertThat(verdict.story().orElseThrow().rule()).isEqualTo(Rule.ONE_OUTCOME);
    assertThat(verdict.story().orElseThrow().moves()).singleElement().asString().contains("call A");
  }

  @ParameterizedTest
  @CsvSource({"timeoutIsMissed, gets its outcome too late", "callsDoNotAge, has no outcome"})
  void storyTellsALateOutcomeFromAMissingOne(String name, String words) {
    assertThat(Checker.check(load(name), goal).story().orElseThrow().seen()).contains(words);
  }

  @Test
  void laterSeedsFindAMistakeInOtherRuns() {
    Implementation wrong = load("lastRefusalDecides");

    Story first = Checker.check(wrong, Goal.INGRESS, 10_000).story().orElseThrow();
    Story second = Checker.check(wrong, Goal.INGRESS, 20_000).story().orElseThrow();

    assertThat(second.rule()).isEqualTo(first.rule());
    assertThat(second.moves()).isNotEqualTo(first.moves());
  }
}
