package io.raftlessons.runtime;

import java.io.IOException;

/**
 * Tells whether a server has started on a copy of its stores. A copy may lack votes and entries
 * that the original has acknowledged.
 *
 * @hidden
 */
@Internal
public interface CopyMark {
  /** The mark of stores that have none, and never count as a copy. */
  CopyMark NONE = new CopyMark() {};

  /** Returns whether the stores were a copy when the server started. */
  default boolean isCopy() {
    return false;
  }

  /** Returns whether the stores had no mark when the server started. */
  default boolean isMissing() {
    return true;
  }

  /**
   * Durably makes these stores the original, and all that were copied from them copies. This method
   * blocks.
   */
  default void renew() throws IOException {}

  /** Returns the setting that turns the mark off, for a warning. */
  default String setting() {
    return "";
  }
}
