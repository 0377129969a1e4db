package io.raftlessons.cluster.s3;

import java.io.IOException;

/**
 * Thrown if a cluster must not use the snapshots at a destination: they belong to another cluster,
 * there is already a newer one, or the store ignores {@code If-None-Match}.
 */
public final class SnapshotRefusedException extends IOException {
  private static final long serialVersionUID = 1L;

  SnapshotRefusedException(String message) {
    super(message);
  }
}
