package io.raftlessons.snapshots;

import io.raftlessons.runtime.Internal;

/**
 * Marks the snapshot stores of this project. A server neither reads their new snapshots back nor
 * repeats the check of {@link #open}, because both would read the whole state again.
 *
 * @hidden
 */
@Internal
public interface TrustedSnapshotStore extends SnapshotStore {}
