package io.raftlessons.course.story;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ElectionStoriesTest extends StorySuite {
  @ParameterizedTest
  @CsvSource({"E10, at most one leader, 2", "E03, to disk before it answers, 5"})
  void commonMistakeHasAShortStory(String bug, String rule, int commands) throws Exception {
    assertStory(bug, rule, commands);
  }
}
