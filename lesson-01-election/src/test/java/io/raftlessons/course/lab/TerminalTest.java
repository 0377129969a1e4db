package io.raftlessons.course.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class TerminalTest {
  @Test
  void terminalIsClearedOfAnOutdatedReport() {
    assertThat(Terminal.endOfOutdatedReport(true, Map.of("TERM", "xterm"))).endsWith("[2J");
  }

  @Test
  void pipeAndUnknownTerminalGetASentenceInPlaceOfEscapeSequences() {
    assertThat(Terminal.endOfOutdatedReport(false, Map.of("TERM", "xterm"))).contains("outdated");
    assertThat(Terminal.endOfOutdatedReport(true, Map.of())).contains("outdated");
  }
}
