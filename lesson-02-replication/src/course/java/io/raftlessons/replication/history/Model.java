package io.raftlessons.replication.history;

import org.jspecify.annotations.Nullable;

/**
 * Describes how one key behaves if its operations are carried out one after the other. The methods
 * must be functions: the same arguments always give the same result.
 *
 * @param <S> the state of a key: immutable, and compared by {@code equals}
 */
public interface Model<S> {
  /** Returns the state of a key that was never written. */
  S initial();

  /**
   * Carries out one operation.
   *
   * @return the new state; null if the operation could not have got its recorded answer in the old
   *     state. The result is never null for an operation of unknown outcome, because it has no
   *     answer
   */
  @Nullable S step(S state, Operation operation);

  /**
   * Returns whether an answered operation leaves every state unchanged in which it can get this
   * answer.
   */
  boolean changesNothing(Operation answered);

  /**
   * Returns whether the operation, whatever its outcome, never makes the value of the key smaller.
   */
  default boolean onlyGrows(Operation operation) {
    return false;
  }

  /**
   * Returns whether an answered operation can still come at some time after this state. The search
   * uses this to skip orders that cannot succeed. The search asks only if {@link #onlyGrows} is
   * true for all operations of the key.
   *
   * @return false only if the operation certainly cannot come later
   */
  default boolean mayPrecede(S state, Operation answered) {
    return true;
  }
}
