package io.raftlessons.replication;

import io.raftlessons.runtime.Internal;
import java.io.IOException;

/**
 * Reports that a view has returned without closing its stream after the last write.
 *
 * @hidden
 */
@Internal
public final class UnclosedSnapshotException extends IOException {
  private static final long serialVersionUID = 1L;

  UnclosedSnapshotException() {
    super(
        "the view of the state machine has not closed its stream, so a snapshot may lack its end."
            + " In writeTo, open the outermost stream or Writer in a try-with-resources statement,"
            + " as in: try (var data = new DataOutputStream(new BufferedOutputStream(out))) { ... }."
            + " Each stream below it must pass close() on. Or return Snapshot.ofData or"
            + " Snapshot.ofText, which close the stream");
  }
}
