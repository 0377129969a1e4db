package io.raftlessons.substitutes.io.raftlessons.replication;

import java.util.List;
import java.util.Optional;

/** Replaces a class that needs {@code StackWalker}, which TeaVM lacks. */
final class CallingBuffers {
  private CallingBuffers() {}

  static Optional<List<String>> find() {
    return Optional.empty();
  }
}
