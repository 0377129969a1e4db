package io.raftlessons.script;

import io.raftlessons.course.play.LessonPlay;
import io.raftlessons.course.play.PlaySuite;

class ElectionPlayTest extends PlaySuite {
  @Override
  protected LessonPlay play() {
    return new ElectionPlay();
  }
}
