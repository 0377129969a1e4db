package io.raftlessons.cluster.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.log.wire.Room;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RuleLevelTest {
  @ParameterizedTest
  @CsvSource({
    "V0_5, 0801",
    "V0_6, 08014001",
    "V0_7, 080140015801",
    "V0_8, 08016008",
    "V0_9, 08016009",
    "V0_17, 08016011",
    "V0_20, 08016014",
    "V0_21, 08016015"
  })
  void eachLevelHasTheBytesThatItsReleaseStores(RuleLevel level, String hex) throws Exception {
    byte[] stored = HexFormat.of().parseHex(hex);
    assertThat(level.writeTo(Room.newBuilder().setRetention(1)).build().toByteArray())
        .isEqualTo(stored);
    assertThat(RuleLevel.of(Room.parseFrom(stored))).isEqualTo(level);
  }

  @Test
  void recordWithoutARoomHasTheRulesOfVersion04() {
    assertThat(RuleLevel.of(Room.getDefaultInstance())).isEqualTo(RuleLevel.V0_4);
  }
}
