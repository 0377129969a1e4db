package io.raftlessons.emptypage.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.SerialIngress;
import io.raftlessons.emptypage.check.Checker;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.check.Rule;
import io.raftlessons.emptypage.check.Story;
import io.raftlessons.emptypage.check.Verdict;
import io.raftlessons.emptypage.ingress.Ingress;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that stage 7 passes every right design, and tells a short story for every bug. With {@code
 * -Demptypage.gradings=N}, a right design gets N times the seeds of one grading.
 */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class IngressVariantsTest {
  private final List<Variant> variants;
  private final Map<String, byte[]> classes;

  IngressVariantsTest() throws IOException {
    variants = Variant.of(RaftLesson.INGRESS);
    classes = Variant.compile(variants);
  }

  Stream<Variant> right() {
    return variants.stream().filter(variant -> variant.failedStage() == 0);
  }

  Stream<Variant> wrong() {
    return variants.stream().filter(variant -> variant.failedStage() > 0);
  }

  private Implementation load(String name) {
    return variants.stream()
        .filter(variant -> variant.name().equals(name))
        .findAny()
        .orElseThrow()
        .load(classes);
  }

  private static Verdict grade(Implementation implementation) {
    return Checker.grade(implementation, Goal.INGRESS, runs -> {});
  }

  private static Rule expectedRule(Variant variant) {
    return Rule.valueOf(variant.comment().replaceFirst("Breaks (\\w+)\\..*", "$1"));
  }

  @ParameterizedTest
  @MethodSource("right")
  void rightVariantGetsFullPoints(Variant variant) {
    LaterVariantsTest.assertPasses(variant.load(classes), Goal.INGRESS, LaterVariantsTest.GRADINGS);
  }

  @Test
  void ingressWithOneSessionThatServesCallsInTurnGetsFullPoints() {
    LaterVariantsTest.assertPasses(
        Implementation.ofIngress(SerialIngress::new), Goal.INGRESS, LaterVariantsTest.GRADINGS);
  }

  @ParameterizedTest
  @MethodSource("wrong")
  void knownBugBreaksItsRuleInAShortStory(Variant variant) {
    Verdict verdict = grade(variant.load(classes));

    Story story = verdict.story().orElseThrow();
    assertThat(story.rule()).as(String.join("\n", story.lines())).isEqualTo(expectedRule(variant));
    assertThat(verdict.passed()).isEqualTo(variant.onlyCostsTime());
    assertThat(story.moves()).hasSizeBetween(1, Story.MAX_MOVES);
  }

  @Test
  void eachRuleOfTheIngressIsBrokenByAVariant() {
    assertThat(wrong().map(IngressVariantsTest::expectedRule))
        .containsAll(EnumSet.range(Rule.ONE_OUTCOME, Rule.FEW_SESSIONS));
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

  @Test
  void laterSeedsFindAMistakeInOtherRuns() {
    Implementation wrong = load("lastRefusalDecides");

    Story first = Checker.check(wrong, Goal.INGRESS, 10_000).story().orElseThrow();
    Story second = Checker.check(wrong, Goal.INGRESS, 20_000).story().orElseThrow();

    assertThat(second.rule()).isEqualTo(first.rule());
    assertThat(second.moves()).isNotEqualTo(first.moves());
  }
}
