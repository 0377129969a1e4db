package io.raftlessons.cluster.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class SettingsTest {
  @Test
  void settingNamesAreUniqueAndDefaultsAreValid() {
    TreeSet<String> names = new TreeSet<>();
    for (Setting<?> setting : Settings.ALL) {
      assertThat(names.add(setting.name())).as(setting.name()).isTrue();
      assertThat(names.add(setting.variable())).as(setting.variable()).isTrue();
      assertThat(setting.description()).endsWith(".");
      if (!setting.defaultValue().isEmpty()) {
        assertThat(setting.type().accepts().test(setting.defaultValue()))
            .as(setting.name())
            .isTrue();
      }
    }
  }

  @Test
  void suggestionIsTheNameWithTheFewestEdits() {
    assertThat(SettingsFile.distance("kitten", "sitting")).isEqualTo(3);
    assertThat(SettingsFile.distance("", "abc")).isEqualTo(3);
    assertThat(SettingsFile.distance("same", "same")).isZero();
    assertThat(SettingsFile.nearest("headp")).isEqualTo("heap");
    assertThat(SettingsFile.nearest("node2-admn-port")).isEqualTo("node2-admin-port");
  }
}
