package io.raftlessons.script;

import io.raftlessons.course.trace.LessonTraces;
import io.raftlessons.course.trace.TraceCommand;

/** The command {@code -Ptrace} for lesson 1. */
class ElectionTraceCommand extends TraceCommand {
  @Override
  protected LessonTraces traces() {
    return new ElectionTraces();
  }
}
