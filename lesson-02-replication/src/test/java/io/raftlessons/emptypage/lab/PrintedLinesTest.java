package io.raftlessons.emptypage.lab;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintStream;
import org.junit.jupiter.api.Test;

class PrintedLinesTest {
  private final PrintedLines lines = new PrintedLines();
  private final PrintStream out = new PrintStream(lines, true, UTF_8);

  @Test
  void manyLinesKeepTheirStartAndTheirEnd() {
    for (int i = 1; i <= 1_000; i++) {
      out.println(i);
    }

    assertThat(lines.take())
        .hasSize(31)
        .startsWith("1")
        .containsSequence("10", "... (970 more)", "981")
        .endsWith("1000");
    assertThat(lines.take()).isEmpty();
  }

  @Test
  void longLineWithoutAnEndIsCutBetweenTwoCharacters() {
    out.print("ğ".repeat(10_000));

    assertThat(lines.take()).containsExactly("ğ".repeat(160) + "...");
  }

  @Test
  void repeatedLinesAreCountedAndControlCharactersAreReplaced() {
    out.print("tick\r\ntick\n\nvote\rs1\n");

    assertThat(lines.take()).containsExactly("tick (2 times)", "vote s1");
  }
}
