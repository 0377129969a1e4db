package io.raftlessons.cluster.node;

import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.grpc.Context;
import io.raftlessons.cluster.operator.NodeCalls;
import io.raftlessons.cluster.operator.OperatorClient;
import io.raftlessons.cluster.partition.SnapshotFetcher;
import io.raftlessons.cluster.state.ClusterMachine;
import io.raftlessons.cluster.state.ClusterMachine.Content;
import io.raftlessons.runtime.Reasons;
import io.raftlessons.snapshots.MetaJson;
import io.raftlessons.wire.SnapshotMeta;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Reads the snapshots of other nodes over the network, through a temporary file.
 *
 * @param cluster the fingerprint of the cluster
 * @param calls calls the nodes
 * @param scratch the directory for the temporary file
 * @param parser reads the complete file
 */
record OtherSnapshots(
    long cluster, Addresses addresses, NodeCalls calls, Path scratch, ClusterMachine.Reader parser)
    implements SnapshotFetcher {
  /** Finds the address of a member by its name. */
  interface Addresses {
    String of(String member) throws IOException;
  }

  @Override
  public CompletableFuture<Content> newest(String node, Consumer<Progress> progress) {
    CompletableFuture<Content> content = new CompletableFuture<>();
    // gRPC cancels the calls that were made in a context together with the context.
    Context.CancellableContext context = Context.ROOT.withCancellation();
    content.whenComplete((done, failure) -> context.cancel(null));
    Thread reader =
        new Thread(
            context.wrap(
                () -> {
                  try {
                    content.complete(read(addresses.of(node), progress));
                  } catch (IOException | RuntimeException e) {
                    content.completeExceptionally(e);
                  }
                }),
            "snapshot-of-" + node);
    reader.setDaemon(true);
    reader.start();
    return content;
  }

  private Content read(String from, Consumer<Progress> progress) throws IOException {
    OperatorClient client = new OperatorClient(cluster, List.of(from), calls);
    // The operating system deletes the file even if this process crashes.
    try (FileChannel file =
        FileChannel.open(
            Files.createTempFile(scratch, "snapshot", ".tmp"), READ, WRITE, DELETE_ON_CLOSE)) {
      OutputStream out = Channels.newOutputStream(file);
      SnapshotMeta[] meta = {SnapshotMeta.getDefaultInstance()};
      client.readSnapshot(
          OperatorClient.NEWEST,
          piece -> {
            if (piece.hasMeta()) {
              meta[0] = decode(piece.getMeta().toByteArray(), from);
            }
            piece.getData().writeTo(out);
            progress.accept(new Progress(file.position(), meta[0].getSize()));
          });
      file.position(0);
      return parse(meta[0], Channels.newInputStream(file));
    }
  }

  private Content parse(SnapshotMeta meta, InputStream content) throws IOException {
    try {
      return parser.read(content);
    } catch (IOException | RuntimeException e) {
      throw new IOException(
          "snapshot %s at index %s is unreadable: %s. If its node runs a newer version, upgrade this node"
              .formatted(meta.getId(), meta.getIndex(), Reasons.of(e)),
          e);
    }
  }

  private static SnapshotMeta decode(byte[] meta, String from) throws IOException {
    try {
      return MetaJson.decode(from, meta);
    } catch (MetaJson.BrokenException e) {
      throw new IOException("the metadata of the snapshot is damaged: " + Reasons.of(e), e);
    }
  }
}
