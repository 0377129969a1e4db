package io.raftlessons.runtime;

import org.jspecify.annotations.Nullable;

/**
 * The lowest version of the log's content that a transport accepts from its peers. No limit accepts
 * a version below that of {@link #DEFAULT}.
 *
 * @param why the reason that both servers log
 */
record VersionLimit(long lowest, String why) {
  /** Refuses the servers before version 0.17, whose messages this server could misread. */
  static final VersionLimit DEFAULT =
      new VersionLimit(
          9,
          "servers before version 0.17 cannot run together with those of version 0.20 or later."
              + " Stop all servers, upgrade them, and then start them again");

  /** Returns why a server of this version is refused; null if it is accepted. */
  @Nullable String refusalReason(long version) {
    if (version < DEFAULT.lowest) {
      return DEFAULT.why;
    }
    return version < lowest ? why : null;
  }
}
