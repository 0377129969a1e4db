package monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.snapshots.Raft;
import io.raftlessons.testing.SimulatedGroup;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Causes faults, and reads the series that the alerts of docs/embed/monitoring.md use. */
class RaftMetersTest {
  private static final Duration SOON = Duration.ofSeconds(30);

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

  /** A state machine without a state, whose snapshots fail. */
  private static final class FailingSnapshots implements StateMachine {
    @Override
    public List<byte[]> apply(List<Command> batch) {
      return Collections.nCopies(batch.size(), new byte[0]);
    }

    @Override
    public Snapshot snapshot() {
      throw new IllegalStateException("no view");
    }

    @Override
    public void restore(InputStream snapshot) {
      throw new IllegalStateException("no snapshot exists");
    }
  }

  @Test
  void followerThatIsCutOffLosesContactAndLags() {
    List<String> ids = List.of("s1", "s2", "s3");
    var group = new SimulatedGroup<>(1, ids, _ -> new FailingSnapshots());
    ids.forEach(id -> new RaftMeters(group.raft(id)).bindTo(registry));
    String leader = group.leader();
    String follower = leader.equals("s1") ? "s2" : "s1";
    group.run(Duration.ofSeconds(1));
    assertThat(sample("raft_follower_lag", leader)).isZero();
    assertThat(sample("raft_last_contact_seconds", follower)).isLessThan(1);

    group.isolate(follower);
    group.await(group.raft(leader).submit(new byte[0], SOON));
    group.run(Duration.ofSeconds(11));

    assertThat(sample("raft_leader", leader)).isOne();
    assertThat(sample("raft_follower_lag", leader)).isOne();
    assertThat(sample("raft_last_contact_seconds", leader)).isZero();
    assertThat(sample("raft_last_contact_seconds", follower)).isBetween(11.0, 12.0);
    assertThat(sample("raft_pending_sync_seconds", leader)).isZero();
  }

  @Test
  void failedSnapshotAndHungQueryShowInAScrape(@TempDir Path directory) throws IOException {
    var builder = Raft.builder(RaftConfig.defaults("s1")).bootstrap();
    try (Raft raft = builder.open(directory, new FailingSnapshots())) {
      new RaftMeters(raft).bindTo(registry);
      raft.submit(new byte[0], SOON).join();

      assertThatThrownBy(raft.snapshot()::join).hasMessageContaining("no view");
      assertThat(sample("raft_snapshot_failures_total", "s1")).isOne();

      CompletableFuture<String> mayReturn = new CompletableFuture<>();
      raft.read(mayReturn::join);
      try {
        await().atMost(SOON).until(() -> sample("raft_machine_call_seconds", "s1") > 0.1);
      } finally {
        mayReturn.complete("done");
      }
    }
  }

  /** Returns the value of a series in the text that Prometheus gets. */
  private double sample(String name, String server) {
    String series = name + "{server=\"" + server + "\"} ";
    String line =
        registry.scrape().lines().filter(one -> one.startsWith(series)).findAny().orElseThrow();
    return Double.parseDouble(line.substring(series.length()));
  }
}
