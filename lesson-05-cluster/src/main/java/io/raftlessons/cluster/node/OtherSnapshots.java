package io.raftlessons.cluster.node;

import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.raftlessons.cluster.operator.NodeCalls;
import io.raftlessons.cluster.operator.OperatorClient;
import io.raftlessons.cluster.services.machine.ClusterMachine;
import io.raftlessons.cluster.services.machine.ClusterMachine.Content;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Reads the snapshots of other nodes over the network, through a temporary file.
 *
 * @param cluster the fingerprint of the cluster
 * @param calls calls the nodes
 * @param scratch the directory for the temporary file
 */
record OtherSnapshots(long cluster, Addresses addresses, NodeCalls calls, Path scratch) {
  /** Finds the address of a member by its name. */
  interface Addresses {
    String of(String member) throws IOException;
  }

  /** Reads the newest snapshot of a node. The future completes on any thread. */
  CompletableFuture<Content> newest(String node) {
    CompletableFuture<Content> content = new CompletableFuture<>();
    Thread reader =
        new Thread(
            () -> {
              try {
                content.complete(read(addresses.of(node)));
              } catch (IOException | RuntimeException e) {
                content.completeExceptionally(e);
              }
            },
            "snapshot-of-" + node);
    reader.setDaemon(true);
    reader.start();
    return content;
  }

  private Content read(String from) throws IOException {
    OperatorClient client = new OperatorClient(cluster, List.of(from), calls);
    // The operating system deletes the file even if this process crashes.
    try (FileChannel file =
        FileChannel.open(
            Files.createTempFile(scratch, "snapshot", ".tmp"), READ, WRITE, DELETE_ON_CLOSE)) {
      OutputStream out = Channels.newOutputStream(file);
      client.readSnapshot(OperatorClient.NEWEST, piece -> piece.getData().writeTo(out));
      file.position(0);
      return ClusterMachine.read(Channels.newInputStream(file));
    }
  }
}
