package io.raftlessons.cluster.node;

import io.raftlessons.cluster.operator.OperatorClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Asks the leader for a snapshot and its upload, as {@code cluster snapshot} does. The leader may
 * be this node.
 *
 * @param cluster the fingerprint of the cluster
 */
record LeaderUploads(long cluster, Node node, NodeNetwork network) {
  /** Returns a future that completes when the archive has all writes that are confirmed by now. */
  CompletableFuture<?> request() {
    CompletableFuture<Void> done = new CompletableFuture<>();
    Daemons.start(
        () -> {
          try {
            upload();
            done.complete(null);
          } catch (IOException | InterruptedException | RuntimeException e) {
            done.completeExceptionally(e);
          }
        },
        "upload-request");
    return done;
  }

  private void upload() throws IOException, InterruptedException {
    String leader = node.raft().status().leader();
    List<String> addresses = new ArrayList<>();
    for (String member : node.members()) {
      addresses.add(member.equals(leader) ? 0 : addresses.size(), network.addresses.of(member));
    }
    String reason =
        new OperatorClient(cluster, addresses, network.calls).takeSnapshot().getNotArchived();
    if (!reason.isEmpty()) {
      throw new IOException(reason);
    }
  }
}
