package io.raftlessons.course.story;

import io.raftlessons.wire.Envelope;
import org.jspecify.annotations.Nullable;

/**
 * A command that keeps its meaning when earlier commands are removed. A move names a message by its
 * contents, because the place of the message on its link may change.
 *
 * @param command a whole command, or only its name if there is a message
 * @param message the message that the command delivers or duplicates; null for other commands
 */
record Move(String command, @Nullable Envelope message) {
  Move(String command) {
    this(command, null);
  }
}
