package io.raftlessons.course.play;

class ElectionPlayTest extends PlaySuite {
  @Override
  protected LessonPlay play() {
    return new ElectionPlay();
  }
}
