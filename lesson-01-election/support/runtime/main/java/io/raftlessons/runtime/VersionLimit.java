package io.raftlessons.runtime;

import org.jspecify.annotations.Nullable;

/**
 * The lowest version of the log's content that a transport accepts from its peers.
 *
 * @param why the reason that a refused server logs
 */
record VersionLimit(long lowest, String why) {
  static final VersionLimit NONE = new VersionLimit(0, "");

  /** Returns why a server of this version is refused; null if it is accepted. */
  @Nullable String refusalReason(long version) {
    return version < lowest ? why : null;
  }
}
