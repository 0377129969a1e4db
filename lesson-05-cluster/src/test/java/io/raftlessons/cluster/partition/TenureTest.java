package io.raftlessons.cluster.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.group.CallException;
import io.raftlessons.cluster.group.CallException.Outcome;
import io.raftlessons.cluster.log.Chain;
import io.raftlessons.cluster.log.Segment;
import io.raftlessons.cluster.router.VirtualLoop;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests what becomes of a leadership and its commands between two segments. */
class TenureTest {
  private static final long LONGEST_GAP = 1_000;

  private final VirtualLoop loop = new VirtualLoop();
  private final Tenure tenure = new Tenure("n1", loop, LONGEST_GAP, () -> {});
  private final CompletableFuture<byte[]> copied = new CompletableFuture<>();
  private final CompletableFuture<byte[]> lost = new CompletableFuture<>();
  private final CompletableFuture<byte[]> client = new CompletableFuture<>();

  @BeforeEach
  void endFirstSegmentWithUncommittedRecords() {
    open(1, 1);
    tenure.appended(1, client);
    tenure.appended(2, copied);
    tenure.appended(3, lost);
    tenure.deposed();
  }

  private static Chain chain(long version, String writer) {
    Segment last = new Segment("s", version, 1, writer, 1, new TreeMap<>(Map.of(writer, 1L)));
    return new Chain(version, List.of(last));
  }

  private void open(long version, long tail) {
    tenure.chainChanged(chain(version, "n1"));
    tenure.discardFrom(tail);
    tenure.leads(chain(version, "n1"));
  }

  private static Outcome outcome(CompletableFuture<byte[]> answer) {
    assertThat(answer).isCompletedExceptionally();
    return answer.handle((result, failure) -> CallException.outcomeOf(failure)).join();
  }

  @Test
  void j17NextSegmentOfTheSameLeaderContinuesTheTenure() {
    open(2, 3);
    loop.advance(2 * LONGEST_GAP);

    assertThat(tenure.first()).isEqualTo(chain(1, "n1"));
    assertThat(copied).isNotDone();
    assertThat(tenure.takeCaller(2)).isSameAs(copied);
    assertThat(outcome(lost)).isEqualTo(Outcome.NOT_DONE);
  }

  @Test
  void callerWaitsForTheNextSegmentInsteadOfRepeatingItsCommand() {
    assertThat(client).isNotDone();
    open(2, 3);
    assertThat(tenure.takeCaller(1)).isSameAs(client);
  }

  @Test
  void segmentOfAnotherNodeEndsTheTenure() {
    tenure.chainChanged(chain(2, "n2"));

    assertThat(tenure.first()).isNull();
    assertThat(outcome(lost)).isEqualTo(Outcome.PERHAPS_DONE);
  }

  @Test
  void tenureEndsIfNoSegmentOpensInTime() {
    loop.advance(LONGEST_GAP);

    assertThat(tenure.first()).isNull();
    assertThat(outcome(copied)).isEqualTo(Outcome.PERHAPS_DONE);
  }
}
