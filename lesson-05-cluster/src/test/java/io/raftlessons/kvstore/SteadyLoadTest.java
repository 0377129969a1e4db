package io.raftlessons.kvstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.ingress.Ingress.Call;
import io.raftlessons.emptypage.storage.SavedState;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("variants")
class SteadyLoadTest {
  /** Long ticks make the test cheap, because a server takes at most one snapshot in 20 ticks. */
  private static final Duration TICK = Duration.ofMillis(100);

  private static final int TICKS_PER_MINUTE = 600;
  private static final int PUTS_PER_TICK = 10;

  private static final String VALUE = "x".repeat(24);

  private final TestCluster cluster = new TestCluster(TICK);
  private int lastCall;

  SteadyLoadTest() throws IOException {}

  @Test
  void tenMinutesOf100KeyedPutsASecondMeetNoRefusalAndTheStateLevelsOff() {
    writeForMinutes(2);
    int earlySize = cluster.disks.get(0).snapshot().state().length();
    writeForMinutes(8);
    for (SavedState disk : cluster.disks) {
      assertThat(disk.snapshot().state().length()).isLessThan(earlySize + earlySize / 20);
      assertThat(disk.saved().log().size()).isLessThan(3_000);
    }
  }

  private void writeForMinutes(int minutes) {
    List<CompletableFuture<Outcome>> outcomes = new ArrayList<>();
    for (int tick = 0; tick < minutes * TICKS_PER_MINUTE; tick++) {
      for (int i = 0; i < PUTS_PER_TICK; i++) {
        outcomes.add(put());
      }
      cluster.tick(1);
    }
    cluster.tick(20);
    assertThat(outcomes.stream().map(each -> each.getNow(Outcome.UNKNOWN).kind()).distinct())
        .containsExactly(Outcome.Kind.DONE);
  }

  private CompletableFuture<Outcome> put() {
    int id = ++lastCall;
    String key = "key" + id % 100;
    String digest = HttpFront.digest("order-" + id, "PUT", key, VALUE);
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    Forwarder forwarder = cluster.servers.get(id % 3).machine().forwarder();
    forwarder.call(new Call(id, digest, "PUT", key, VALUE, 100), outcome);
    return outcome;
  }
}
