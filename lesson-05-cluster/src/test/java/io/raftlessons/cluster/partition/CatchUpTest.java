package io.raftlessons.cluster.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.partition.CatchUpStatus.Snapshot;
import io.raftlessons.cluster.partition.SnapshotFetcher.Progress;
import io.raftlessons.cluster.router.VirtualLoop;
import io.raftlessons.cluster.state.ClusterMachine.Content;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class CatchUpTest {
  private static final long SECOND = 1_000_000_000;

  private record Download(CompletableFuture<Content> content, Consumer<Progress> progress) {}

  private final VirtualLoop loop = new VirtualLoop();
  private final List<Download> downloads = new ArrayList<>();
  private final CompletableFuture<Void> restored = new CompletableFuture<>();
  private Optional<Progress> fromLeader = Optional.empty();
  private final CatchUp catchUp =
      new CatchUp(loop, this::download, () -> fromLeader, () -> true, content -> restored);

  private CompletableFuture<Content> download(String node, Consumer<Progress> progress) {
    assertThat(downloads).as("downloads before %s", node).allMatch(one -> one.content().isDone());
    Download started = new Download(new CompletableFuture<>(), progress);
    downloads.add(started);
    return started.content();
  }

  private void pass(long nanos) {
    catchUp.check();
    loop.advance(nanos);
    catchUp.check();
  }

  @Test
  void downloadThatMakesProgressServesAllPartitionsHoweverLongItTakes() {
    catchUp.request(0, 5, "n1");
    for (int bytes = 1; bytes <= 100; bytes++) {
      downloads.get(0).progress().accept(new Progress(bytes, 1_000));
      pass(CatchUp.STALL_NANOS - SECOND);
      catchUp.request(bytes % 3, 5, "n2");
    }
    assertThat(downloads).singleElement().matches(one -> !one.content().isDone());
    assertThat(catchUp.status()).contains(new Snapshot("n1", 100, 1_000));
  }

  @Test
  void downloadThatStallsIsCancelledBeforeTheNextOneBegins() {
    catchUp.request(0, 5, "n1");
    downloads.get(0).progress().accept(new Progress(1, 1_000));
    pass(CatchUp.STALL_NANOS);
    assertThat(downloads.get(0).content()).isCancelled();
    catchUp.request(0, 5, "n2");
    pass(SECOND);
    assertThat(catchUp.status()).contains(new Snapshot("n2", 0, 0));
  }

  @Test
  void completeDownloadMayNeedLongToLoad() {
    catchUp.request(0, 5, "n1");
    downloads.get(0).progress().accept(new Progress(1_000, 1_000));
    pass(2 * CatchUp.STALL_NANOS);
    assertThat(downloads.get(0).content()).isNotDone();
  }

  @Test
  void nextRequestAfterAFailureStartsADownload() {
    catchUp.request(0, 5, "n1");
    downloads.get(0).content().completeExceptionally(new IOException("the node is down"));
    pass(SECOND);
    catchUp.request(1, 9, "n2");
    assertThat(downloads).hasSize(2);
  }

  @Test
  void afterASnapshotOnlyARepeatedRequestForTheSameRecordStartsAnother() {
    catchUp.request(0, 5, "n1");
    downloads.get(0).content().complete(null);
    pass(SECOND);
    catchUp.request(1, 5, "n1"); // The snapshot has arrived, but is not restored yet.
    catchUp.request(1, 5, "n1");
    restored.complete(null);
    pass(SECOND);
    catchUp.request(0, 80, "n2");
    catchUp.request(0, 90, "n2");
    assertThat(downloads).hasSize(1);
    assertThat(catchUp.isReceiving()).isFalse();
    catchUp.request(0, 90, "n1");
    assertThat(downloads).hasSize(2);
  }

  @Test
  void snapshotOfTheRaftLeaderReplacesADownload() {
    catchUp.request(0, 5, "n1");
    for (int bytes = 1; bytes <= 10; bytes++) {
      fromLeader = Optional.of(new Progress(bytes, 10));
      pass(CatchUp.STALL_NANOS - SECOND);
      catchUp.request(0, 5, "n1");
    }
    assertThat(catchUp.status()).contains(new Snapshot("the leader", 10, 10));
    fromLeader = Optional.empty();
    catchUp.request(0, 5, "n1");
    assertThat(downloads).singleElement().matches(one -> one.content().isCancelled());
  }

  @Test
  void stalledSnapshotOfTheRaftLeaderDoesNotPreventADownload() {
    fromLeader = Optional.of(new Progress(1, 10));
    pass(CatchUp.STALL_NANOS);
    catchUp.request(0, 5, "n1");
    pass(SECOND);
    assertThat(downloads).singleElement().matches(one -> !one.content().isDone());
  }
}
