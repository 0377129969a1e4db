package io.raftlessons.kvstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.replica.RaftReplica;
import io.raftlessons.kvstore.Membership.Action;
import io.raftlessons.kvstore.Membership.Result;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MembershipTest {
  private Duration tickLength = Duration.ofMillis(10);
  private TestCluster cluster;

  @Test
  void replacedLeaderDoesNotConfirmAVoterThatItsSuccessorHasRemoved() throws IOException {
    cluster = new TestCluster(tickLength);
    RaftReplica<Node> old = cluster.leader();
    cluster.servers.remove(old);
    cluster.tick(100);
    assertThat(change(Action.REMOVE, old.me())).isCompletedWithValue(Result.DONE);

    cluster.servers.clear();
    cluster.servers.add(old);
    assertThat(change(Action.ADD, old.me())).isCompletedWithValue(Result.NOT_LEADER);
  }

  @ParameterizedTest(name = "a tick takes {0} ms")
  @ValueSource(ints = {10, 50, 500})
  void leaderConfirmsItsOwnRemovalAndItsSuccessorConfirmsARetry(int tickMillis) throws IOException {
    tickLength = Duration.ofMillis(tickMillis);
    cluster = new TestCluster(tickLength);
    int first = cluster.leader().me();
    assertThat(change(Action.REMOVE, first)).isCompletedWithValue(Result.DONE);
    assertThat(change(Action.REMOVE, first)).isCompletedWithValue(Result.DONE);
    assertThat(cluster.leader().voters()).hasSize(2).doesNotContain(first);
  }

  private CompletableFuture<Result> change(Action action, int server) {
    CompletableFuture<Result> result = new CompletableFuture<>();
    int timeout = new Timeouts(tickLength).ticks();
    cluster.leader().machine().membership().change(action, server, timeout, result);
    cluster.tick(200);
    return result;
  }
}
