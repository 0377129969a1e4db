package io.raftlessons.course.play;

import org.junit.jupiter.api.Tag;

@Tag("slow")
@Tag("release")
class ElectionPlayTest extends PlaySuite {
  @Override
  protected LessonPlay play() {
    return new ElectionPlay();
  }
}
