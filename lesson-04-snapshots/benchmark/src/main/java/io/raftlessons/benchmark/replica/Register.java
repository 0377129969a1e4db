package io.raftlessons.benchmark.replica;

import java.nio.ByteBuffer;

/**
 * The state machine of all engines: the last command, the number of commands, and a hash of their
 * order. The methods are synchronized because the main thread reads the state that an engine's
 * thread writes.
 */
public final class Register {
  /** Number of bytes of a command that enter the hash. They include its sequence number. */
  private static final int HASHED_BYTES = 16;

  private byte[] value = new byte[0];
  private long count;
  private long hash;

  /** Applies a command and returns the number of commands that were applied so far. */
  public synchronized long apply(byte[] command) {
    value = command;
    for (int i = 0; i < Math.min(HASHED_BYTES, command.length); i++) {
      hash = 31 * hash + command[i];
    }
    hash = 31 * hash + command.length;
    return ++count;
  }

  /** Returns the whole state, for {@link #restore}. */
  public synchronized byte[] snapshot() {
    return ByteBuffer.allocate(2 * Long.BYTES + value.length)
        .putLong(count)
        .putLong(hash)
        .put(value)
        .array();
  }

  /** Replaces the state by the result of {@link #snapshot}. */
  public synchronized void restore(byte[] snapshot) {
    ByteBuffer buffer = ByteBuffer.wrap(snapshot);
    count = buffer.getLong();
    hash = buffer.getLong();
    value = new byte[buffer.remaining()];
    buffer.get(value);
  }

  synchronized ReplicaStatus status(boolean leader) {
    return new ReplicaStatus(leader, count, hash);
  }
}
