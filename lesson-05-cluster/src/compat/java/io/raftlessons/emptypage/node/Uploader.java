package io.raftlessons.emptypage.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.raftlessons.emptypage.archive.Archive;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import io.raftlessons.emptypage.storage.SavedState;
import java.util.concurrent.Executors;

/**
 * Publishes snapshots on a thread of its own, so Raft never waits for the bucket.
 *
 * @deprecated only copies of 0.10's {@code Main} use this class. See {@code io.raftlessons.kvstore}
 */
@Deprecated
final class Uploader {
  volatile Snapshot newest = SavedState.NO_SNAPSHOT; // only the main loop writes this field
  private int publishedIndex;

  Uploader(Archive archive) {
    var thread = Executors.newSingleThreadScheduledExecutor();
    var unused = thread.scheduleWithFixedDelay(() -> publish(archive), 1, 1, SECONDS);
  }

  private void publish(Archive archive) {
    Snapshot snapshot = newest;
    try {
      if (snapshot.index() > publishedIndex) {
        String text = new String(SavedState.encode(snapshot), UTF_8);
        archive.publish(new Archive.Snapshot(snapshot.index(), text));
        publishedIndex = snapshot.index();
        System.out.println("The bucket has the snapshot up to entry " + publishedIndex);
      }
    } catch (Throwable e) {
      // The executor would hide an uncaught failure, and cancel all later uploads.
      System.err.println("The upload has failed, and is repeated: " + e);
    }
  }
}
