package io.raftlessons.cluster.archive;

import io.raftlessons.runtime.Reasons;
import java.io.IOException;

/** The destination has answered, and this cluster could restore no snapshot from it. */
public final class SnapshotsLostException extends IOException {
  private static final long serialVersionUID = 1L;

  public SnapshotsLostException(IOException cause) {
    super(Reasons.of(cause), cause);
  }
}
