package io.raftlessons.kvstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.replica.LocalHttpServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EscapingTest {
  @ParameterizedTest
  @ValueSource(strings = {"hello world", "a;b\n\0$1\\", "grün 漢字", "Zq7utf8x41z", "ZZz"})
  void valueSurvivesEverySplitIntoTwoAppends(String text) {
    for (int split = 0; split <= text.length(); split++) {
      String stored =
          Escaping.escapeValue(text.substring(0, split))
              + Escaping.escapeValue(text.substring(split));
      assertThat(stored).matches("[a-zA-Z0-9]+");
      assertThat(Escaping.unescapeValue(stored)).isEqualTo(text);
    }
  }

  @Test
  void longestValueSurvives() {
    String text = "😀".repeat(LocalHttpServer.MAX_VALUE_BYTES / 4);
    assertThat(Escaping.unescapeValue(Escaping.escapeValue(text))).isEqualTo(text);
  }

  @Test
  void keyThatLooksEscapedIsAnotherKey() {
    String escaped = Escaping.escapeKey("my-key");
    assertThat(Escaping.escapeKey(escaped)).matches("[a-zA-Z0-9]+").isNotEqualTo(escaped);
  }

  @Test
  void displayShowsTheTypedTextButNoControlCharacter() {
    String stored = Escaping.escapeKey("my-key") + " " + Escaping.escapeValue("grün\n\033[2J");
    assertThat(Escaping.display(stored)).isEqualTo("my-key grün%0A%1B[2J");
  }
}
