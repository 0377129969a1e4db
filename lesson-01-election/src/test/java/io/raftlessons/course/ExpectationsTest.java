package io.raftlessons.course;

import static io.raftlessons.course.Expectations.expect;
import static io.raftlessons.course.Expectations.expectAtLeast;
import static io.raftlessons.course.Expectations.expectAtMost;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayDeque;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the verdicts and the messages of {@link Expectations}. */
class ExpectationsTest {
  @Test
  void failureNamesTheSituationAndBothValues() {
    assertThatThrownBy(() -> expect("s1 refused s2.", "Its vote", "s2", ""))
        .isInstanceOf(AssertionError.class)
        .hasMessage("s1 refused s2.\nIts vote is \"s2\", but should be empty.");
    assertThatThrownBy(() -> expect("s1 campaigned.", "Its term", 1L, 2))
        .hasMessage("s1 campaigned.\nIts term is 1, but should be 2.");
  }

  @Test
  void numberBeyondABoundFailsAndTheBoundItselfPasses() {
    expectAtLeast("s1 voted.", "Its term", 2, 2);
    expectAtMost("s1 voted.", "Its term", 2, 2);
    assertThatThrownBy(() -> expectAtLeast("s1 voted.", "Its term", 1, 2))
        .hasMessage("s1 voted.\nIts term is 1, but should be at least 2.");
    assertThatThrownBy(() -> expectAtMost("s1 voted.", "Its term", 3, 2))
        .hasMessage("s1 voted.\nIts term is 3, but should be at most 2.");
  }

  @Test
  void collectionsInAnotherOrderDiffer() {
    assertThatThrownBy(() -> expect("s1 got entries.", "Its log", List.of(2, 1), List.of(1, 2)))
        .hasMessage("s1 got entries.\nIts log is [2, 1], but should be [1, 2].");
  }

  @Test
  void equalValuesOfDifferentTypesPass() {
    assertThatCode(
            () -> {
              expect("s1 campaigned.", "Its term", 2L, 2);
              expect("s1 got an entry.", "Its log", new ArrayDeque<>(List.of(1)), List.of(1));
            })
        .doesNotThrowAnyException();
  }
}
