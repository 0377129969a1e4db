package io.raftlessons.substitutes.com.google.protobuf;

/** The type that {@link Protobuf} returns. */
interface Schema<T> {
  void makeImmutable(T message);
}
