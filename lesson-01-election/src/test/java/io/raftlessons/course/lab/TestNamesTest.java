package io.raftlessons.course.lab;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TestNamesTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "VoteTest",
        "p.VoteTest",
        "VoteTest.java",
        "src/test/java/p/VoteTest.java",
        "**/Vote*",
        "VoteTest$Rules",
        "once",
        "VoteTest.once",
        "VoteTest#once()",
        "VoteTest#twice+once",
        "Other, VoteTest"
      })
  void usualFormOfANameSelectsTheTest(String name) {
    assertThat(TestNames.of(name).selects("p.VoteTest$Rules", "once")).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"Vote", "q.VoteTest", "VoteTest#twice", "twice", "*,!VoteTest", "[", ""})
  void otherNameDoesNotSelectTheTest(String name) {
    assertThat(TestNames.of(name).selects("p.VoteTest$Rules", "once")).isFalse();
  }
}
