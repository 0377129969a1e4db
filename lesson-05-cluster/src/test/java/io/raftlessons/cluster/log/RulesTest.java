package io.raftlessons.cluster.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.log.Rules.Rule;
import io.raftlessons.cluster.log.wire.Room;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RulesTest {
  private static List<Rule> listOf(Rules rules) {
    return Stream.of(Rule.values()).filter(rules::has).toList();
  }

  /** A rule that is added to a released level would change how its stored records replay. */
  @ParameterizedTest
  @CsvSource({
    "V0_4, 6",
    "V0_5, 11",
    "V0_6, 15",
    "V0_7, 18",
    "V0_8, 26",
    "V0_9, 30",
    "V0_17, 35",
    "V0_20, 38"
  })
  void releasedLevelKeepsItsNumberOfRules(RuleLevel level, int count) {
    assertThat(listOf(Rules.of(level))).hasSize(count);
  }

  @Test
  void recordOfThisReleaseHasEveryRule() {
    Room.Builder room = Room.newBuilder().setRetention(1).setQuorumTime(1);
    assertThat(listOf(Rules.of(RuleLevel.LATEST.writeTo(room).build())))
        .containsExactly(Rule.values());
  }

  @Test
  void recordWithoutARoomKeepsTheRulesThatItsLogHasReached() {
    Room none = Room.getDefaultInstance();
    assertThat(listOf(Rules.of(none, 1, false))).isEmpty();
    assertThat(listOf(Rules.of(none, 2, false))).isEqualTo(listOf(Rules.of(RuleLevel.V0_4)));
    assertThat(listOf(Rules.of(none, 2, true))).isEqualTo(listOf(Rules.of(RuleLevel.V0_5)));
    assertThat(listOf(Rules.of(none, 4, true))).contains(Rule.RETAINS_WORKFLOW_STATE);
  }
}
