package io.raftlessons.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.raftlessons.cluster.operator.NodeCalls;
import io.raftlessons.cluster.operator.wire.SnapshotPiece;
import io.raftlessons.cluster.state.ClusterMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OtherSnapshotsTest {
  @TempDir Path scratch;

  private List<Path> files() {
    try (Stream<Path> files = Files.list(scratch)) {
      return files.toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Sends a piece, and checks what a crash would leave behind then. */
  private final class CheckingCalls extends NodeCalls {
    CheckingCalls() {
      super(Optional.empty());
    }

    private int checks;

    @Override
    @SuppressWarnings("unchecked") // The only request is for a snapshot.
    public <Q extends Message, A extends Message> Iterator<A> call(
        String address, MethodDescriptor<Q, A> method, Q request, Duration limit) {
      SnapshotPiece piece =
          SnapshotPiece.newBuilder().setData(ByteString.copyFromUtf8("no snapshot")).build();
      return (Iterator<A>)
          Stream.of(piece, piece)
              .peek(
                  sent -> {
                    assertThat(files()).isEmpty();
                    checks++;
                  })
              .iterator();
    }
  }

  @Test
  void cancellingADownloadCancelsItsCall() {
    CompletableFuture<Context> call = new CompletableFuture<>();
    CompletableFuture<Void> testEnded = new CompletableFuture<>();
    NodeCalls hanging =
        new NodeCalls(Optional.empty()) {
          @Override
          public <Q extends Message, A extends Message> Iterator<A> call(
              String address, MethodDescriptor<Q, A> method, Q request, Duration limit) {
            call.complete(Context.current());
            testEnded.join();
            return Collections.emptyIterator();
          }
        };
    OtherSnapshots others =
        new OtherSnapshots(7, member -> "127.0.0.1:1", hanging, scratch, ClusterMachine::read);
    var download = others.newest("node-2", progress -> {});
    assertThat(call.join().isCancelled()).isFalse();
    download.cancel(false);
    assertThat(call.join().isCancelled()).isTrue();
    testEnded.complete(null);
  }

  @Test
  void temporaryFileDoesNotOutliveACrash() {
    CheckingCalls calls = new CheckingCalls();
    OtherSnapshots others =
        new OtherSnapshots(7, member -> "127.0.0.1:1", calls, scratch, ClusterMachine::read);
    assertThatThrownBy(() -> others.newest("node-2", progress -> {}).join())
        .hasRootCauseInstanceOf(IOException.class)
        .hasMessageContainingAll("at index", "upgrade this node");
    assertThat(calls.checks).isEqualTo(2);
    assertThat(files()).isEmpty();
  }
}
