package io.raftlessons.replication.sim;

import io.raftlessons.replication.history.Operation;
import io.raftlessons.replication.history.Operation.Kind;
import io.raftlessons.replication.history.Operation.Status;
import java.util.function.UnaryOperator;

/**
 * A replacement of the whole state by another one. A history is checked for each key separately, so
 * the replacement appears as a put or a delete of every key. The outcome of a replacement is
 * unknown until {@link #done} or {@link #failed} is called.
 */
public final class Replacement {
  private final UnaryOperator<String> valueOf;
  private final long called;
  private long returned;
  private Status status = Status.UNKNOWN;

  Replacement(UnaryOperator<String> valueOf, long called) {
    this.valueOf = valueOf;
    this.called = called;
    returned = called;
  }

  /**
   * Notes that the replacement took effect, at the latest at this time of the simulation in
   * nanoseconds.
   */
  public void done(long now) {
    returned = now;
    status = Status.OK;
  }

  /** Notes that the replacement had no effect and never will have one. */
  public void failed(long now) {
    returned = now;
    status = Status.FAIL;
  }

  /**
   * Returns the operation that the replacement means for one key. A delete is recorded as a put of
   * "", because it is unknown whether the key had a value.
   */
  Operation of(String key) {
    String value = valueOf.apply(key);
    return new Operation("operator", Kind.PUT, key, "", value, "", called, returned, status);
  }
}
