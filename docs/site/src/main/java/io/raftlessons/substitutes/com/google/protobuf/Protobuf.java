package io.raftlessons.substitutes.com.google.protobuf;

import com.google.protobuf.GeneratedMessageLite;

/**
 * Replaces the access to messages without descriptors. The servers have no such messages, and TeaVM
 * cannot compile that code.
 */
public final class Protobuf {
  private Protobuf() {}

  static Protobuf getInstance() {
    throw new UnsupportedOperationException();
  }

  <T extends GeneratedMessageLite<?, ?>> Schema<T> schemaFor(T message) {
    throw new UnsupportedOperationException();
  }
}
