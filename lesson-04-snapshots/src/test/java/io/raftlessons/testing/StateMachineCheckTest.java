package io.raftlessons.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class StateMachineCheckTest {
  private static final String WAITING =
      "PLAIN|DATE_IN_SNAPSHOT|SHUFFLED_.*|COMPRESSED_.*|CLOCK_IN_SECONDS|EXPIRY_.*|COUNT_IN_A_BYTE";

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.MATCH_NONE, names = WAITING)
  void mistakeIsFoundWithAndWithoutAStateFunction(Design design) {
    expectVerdict(design);
  }

  @Tag("slow")
  @Tag("release")
  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = WAITING)
  void fullRunFindsLateMistakesAndAcceptsRightDesigns(Design design) {
    expectVerdict(design);
  }

  @Test
  void reportIsShrunkAndRepeatable() {
    var check = check(Design.SHALLOW_VIEW).state(Tally::state).seed(7);
    assertThatThrownBy(check::run)
        .hasMessageContainingAll("snapshot of index 1", "Commands (2)", "2: \"add item", "seed(7L)")
        .hasMessage(catchThrowable(check::run).getMessage());
  }

  @Test
  void failureLeavesLocaleAndTimeZoneAsTheyWere() {
    Region before = Region.current();
    assertThatThrownBy(check(Design.UPPER_CASE)::run).isInstanceOf(AssertionError.class);
    assertThat(Region.current()).isEqualTo(before);
  }

  @Test
  void stateWithoutEqualsIsRefusedInsteadOfBlamingTheMachine() {
    assertThatThrownBy(check(Design.PLAIN).state(tally -> tally)::run)
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("Tally, which has no equals");
  }

  private static void expectVerdict(Design design) {
    for (var check : List.of(check(design).seed(42), check(design).state(Tally::state))) {
      if (design.cause.isEmpty()) {
        check.run();
      } else {
        assertThatThrownBy(check::run)
            .isInstanceOf(AssertionError.class)
            .hasMessageContaining(design.cause);
      }
    }
  }

  private static StateMachineCheck<Tally> check(Design design) {
    return StateMachineCheck.of(() -> new Tally(design), Tally::command);
  }
}
