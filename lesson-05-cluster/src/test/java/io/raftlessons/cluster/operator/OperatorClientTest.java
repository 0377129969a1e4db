package io.raftlessons.cluster.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.raftlessons.cluster.operator.wire.IdentifyRequest;
import io.raftlessons.cluster.operator.wire.Identity;
import io.raftlessons.cluster.operator.wire.OperatorGrpc;
import io.raftlessons.cluster.operator.wire.ReadSnapshotRequest;
import io.raftlessons.cluster.operator.wire.SnapshotPiece;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class OperatorClientTest {
  private static final SnapshotPiece PIECE =
      SnapshotPiece.newBuilder().setData(ByteString.copyFromUtf8("data")).build();

  private final CountDownLatch cancelled = new CountDownLatch(1);
  private final NodeCalls calls = new NodeCalls(Optional.empty());
  private final CountDownLatch signsOfLife = new CountDownLatch(1);
  private Server node;

  @BeforeEach
  void startNode() throws IOException {
    node =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new EndlessSnapshot())
            .build()
            .start();
  }

  @AfterEach
  void stop() {
    calls.close();
    node.shutdownNow();
  }

  /** Has only the newest snapshot. Sends one piece, and waits for the caller to ask for more. */
  private final class EndlessSnapshot extends OperatorGrpc.OperatorImplBase {
    @Override
    public void readSnapshot(ReadSnapshotRequest request, StreamObserver<SnapshotPiece> caller) {
      if (!request.getId().equals(OperatorClient.NEWEST)) {
        caller.onError(Status.NOT_FOUND.asRuntimeException());
        return;
      }
      ((ServerCallStreamObserver<SnapshotPiece>) caller).setOnCancelHandler(cancelled::countDown);
      caller.onNext(PIECE);
    }

    @Override
    public void identify(IdentifyRequest request, StreamObserver<Identity> caller) {
      signsOfLife.countDown();
    }
  }

  private String address() {
    return "127.0.0.1:" + node.getPort();
  }

  /** Nodes reach each other without a proxy, too. */
  @Test
  void proxyOfTheJvmIsNotUsed() {
    ProxySelector before = ProxySelector.getDefault();
    InetSocketAddress nobody = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
    ProxySelector.setDefault(ProxySelector.of(nobody));
    try {
      OperatorClient client = new OperatorClient(0, List.of(address()), calls);
      assertThatThrownBy(client::takeSnapshot)
          .hasMessageContaining("TakeSnapshot is unimplemented");
    } finally {
      ProxySelector.setDefault(before);
    }
  }

  @Test
  void newestSnapshotIsReadIfTheNodeHasDeletedTheRequestedOne() {
    OperatorClient client = new OperatorClient(0, List.of(address()), calls);
    assertThatThrownBy(
            () ->
                client.readSnapshot(
                    "3-25-1",
                    piece -> {
                      throw new IOException("a piece has arrived");
                    }))
        .hasMessage("a piece has arrived");
  }

  @Test
  void downloadThatStallsFails() {
    OperatorClient client = new OperatorClient(0, List.of(address()), calls);
    assertThatThrownBy(
            () -> client.readSnapshot(OperatorClient.NEWEST, Duration.ofMillis(100), piece -> {}))
        .isInstanceOf(OperatorException.class)
        .hasMessageContaining("no data arrived for");
  }

  /** On a thin link, the node's pings arrive too late, so it needs other signs of life. */
  @Test
  void nodeHearsFromTheClientDuringADownload() {
    OperatorClient client = new OperatorClient(0, List.of(address()), calls);
    assertThatThrownBy(
            () ->
                client.readSnapshot(
                    OperatorClient.NEWEST,
                    piece -> {
                      await()
                          .atMost(Duration.ofSeconds(30))
                          .until(() -> signsOfLife.getCount() == 0);
                      throw new IOException("the node has heard from the client");
                    }))
        .hasMessage("the node has heard from the client");
  }

  /** A node sends only two snapshots at once, so an open call would block later backups. */
  @Test
  void callEndsIfTheSnapshotCannotBeStored() throws Exception {
    OperatorClient client = new OperatorClient(0, List.of(address()), calls);
    assertThatThrownBy(
            () ->
                client.readSnapshot(
                    OperatorClient.NEWEST,
                    piece -> {
                      throw new IOException("the disk is full");
                    }))
        .hasMessage("the disk is full");
    assertThat(cancelled.await(1, TimeUnit.MINUTES)).isTrue();
  }

  @Test
  @Tag("slow")
  @Tag("release")
  void signsOfLifeContinueAfterATimeWithoutAConnection() throws InterruptedException {
    CountDownLatch due = new CountDownLatch(2);
    CompletableFuture<Void> download =
        new CompletableFuture<>() {
          @Override
          public boolean isDone() {
            due.countDown();
            return super.isDone();
          }
        };
    calls.keepAlive(address(), download);
    try {
      assertThat(due.await(30, TimeUnit.SECONDS)).isTrue();
      calls.call(
          address(),
          OperatorGrpc.getReadSnapshotMethod(),
          ReadSnapshotRequest.getDefaultInstance(),
          Duration.ofMinutes(1));
      assertThat(signsOfLife.await(30, TimeUnit.SECONDS)).isTrue();
    } finally {
      download.complete(null);
    }
  }
}
