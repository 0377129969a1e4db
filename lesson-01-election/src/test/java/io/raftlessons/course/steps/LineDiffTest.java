package io.raftlessons.course.steps;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LineDiffTest {
  @Test
  void commonLinesAreKeptWhateverTheirLineEnds() {
    assertThat(LineDiff.of("a\r\nb\r\nc\r\nd", "b\nx\nd\ne"))
        .containsExactly("-a", " b", "-c", "+x", " d", "+e");
    assertThat(LineDiff.of("", "a")).containsExactly("+a");
  }

  @Test
  void linesFarFromAChangeBecomeOneGap() {
    assertThat(LineDiff.changes("1\n2\n3\n4\n5\n6", "1\n2\n3\n4\n5"))
        .containsExactly("...", " 3", " 4", " 5", "-6");
  }
}
