package io.raftlessons.site.lesson.substitutes.io.raftlessons.course.play;

import io.raftlessons.course.play.LessonPlay;
import io.raftlessons.site.lesson.LessonCode;

/** Finds the play without a service loader, which would add the servers of all lessons. */
final class PlayCommandMethods {
  private PlayCommandMethods() {}

  public static LessonPlay lesson(String name) {
    return LessonCode.play();
  }
}
