package io.raftlessons.emptypage.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.check.Checker;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.check.Story;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that a stage from 4 on passes every right design. With {@code -Demptypage.gradings=N}, a
 * right design gets N times the seeds of one grading.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class VariantsContract {
  protected static final int GRADINGS = Integer.getInteger("emptypage.gradings", 1);

  protected final Goal goal;
  private final List<Variant> variants;
  private final Map<String, byte[]> classes;

  protected VariantsContract(RaftLesson lesson) throws IOException {
    goal = lesson.goals().get(0);
    variants = Variant.of(lesson);
    classes = Variant.compile(variants);
  }

  protected Stream<Variant> right() {
    return variants.stream().filter(variant -> variant.failedStage() == 0);
  }

  protected Stream<Variant> wrong() {
    return variants.stream().filter(variant -> variant.failedStage() > 0);
  }

  protected Stream<Variant> sampleOfRight() {
    return VariantSample.of(right());
  }

  protected Stream<Variant> sampleOfWrong() {
    return VariantSample.ofWrong(wrong());
  }

  protected Implementation load(String name) {
    return variants.stream()
        .filter(variant -> variant.name().equals(name))
        .findAny()
        .orElseThrow()
        .load(classes);
  }

  protected Implementation load(Variant variant) {
    return variant.load(classes);
  }

  protected static void assertPasses(Implementation implementation, Goal goal, int gradings) {
    for (long seed = 0; seed < (long) gradings * goal.walks(); seed += goal.walks()) {
      Optional<Story> story = Checker.check(implementation, goal, seed).story();
      assertThat(story.map(told -> String.join("\n", told.lines())))
          .as("stage %s from seed %s", goal.number(), seed)
          .isEmpty();
    }
  }

  @ParameterizedTest
  @MethodSource("sampleOfRight")
  protected void rightVariantGetsFullPoints(Variant variant) {
    assertPasses(variant.load(classes), goal, GRADINGS);
  }
}
