package io.raftlessons.course.exercise;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PatternCaseTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "case Vote v -> {}",
        "case Vote v: break;",
        "case final Vote v -> {}",
        "case Server.Vote v when v.term() > 0 -> {}",
        "case Vote(int term) -> {}"
      })
  void caseWithAPatternIsFoundInItsLine(String code) {
    PatternCase found = PatternCase.firstIn("switch (m) {\n" + code + "\n}").orElseThrow();
    assertThat(found.line()).isEqualTo(2);
    assertThat(found.type()).endsWith("Vote");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "case LEADER -> send();",
        "case LEADER, CANDIDATE: send();",
        "case Limits.MAX - 1: break;",
        "case (1): break;",
        "case LEADER send();",
        "case LEADER\n ticks--;",
        "// case Vote v -> {}",
        "print(\"case Vote v -> {}\");",
        "case"
      })
  void otherCodeHasNoPattern(String code) {
    assertThat(PatternCase.firstIn(code)).isEmpty();
  }
}
