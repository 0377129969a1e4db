package io.raftlessons.cluster.partition;

import io.raftlessons.cluster.state.ClusterMachine.Content;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Downloads the snapshots of other nodes. */
public interface SnapshotFetcher {
  /**
   * How much of a snapshot has arrived.
   *
   * @param totalBytes the size of the snapshot; 0 until the other node has sent it
   */
  record Progress(long bytes, long totalBytes) {
    static final Progress NONE = new Progress(0, 0);

    boolean isComplete() {
      return totalBytes > 0 && bytes == totalBytes;
    }
  }

  /**
   * Downloads the newest snapshot of a node. Cancelling the future ends the download.
   *
   * @param progress is called on any thread when more bytes have arrived
   * @return a future that may complete on any thread
   */
  CompletableFuture<Content> newest(String node, Consumer<Progress> progress);
}
