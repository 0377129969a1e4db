package io.raftlessons.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.core.Role;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests that a graceful shutdown always stops its server, and hands over once before that. */
class GracefulShutdownTest {
  private final ManualGroup group = ManualGroup.running(3);
  private final MembershipNode leader = group.leader();
  private final List<String> followers = group.followers();
  private final List<String> toldToCampaign = new ArrayList<>();

  GracefulShutdownTest() throws IOException {
    group.sent =
        message -> {
          if (message.hasTimeoutNow()) {
            toldToCampaign.add(message.getTo());
          }
          return message;
        };
    // The followers lack this entry, so a transfer cannot send TimeoutNow in its first turn.
    var unused = leader.barrier();
  }

  private void assertStopsAndHasSuccessor(CompletableFuture<?> stop) {
    assertThat(group.outcome(stop)).isEqualTo("null");
    assertThat(group.outcome(leader.barrier())).startsWith("Shutdown: ");
    group.run(10); // too short for an election timeout
    assertThat(group.nodes.values()).anyMatch(node -> node.state() == Role.LEADER);
  }

  @Test
  void serverStopsAlthoughItsCallerCancels() {
    followers.forEach(group::kill);
    leader.shutdownGracefully().cancel(true);
    group.run(1_000);
    assertThat(group.outcome(leader.barrier())).startsWith("Shutdown: ");
  }

  @Test
  void twoCallsShareOneTransfer() {
    leader.shutdownGracefully().cancel(true);
    assertStopsAndHasSuccessor(leader.shutdownGracefully());
    assertThat(toldToCampaign).hasSize(1);
  }

  @Test
  void shutdownAwaitsTransferOfProgram() {
    CompletableFuture<?> transfer = leader.leadershipTransferToServer(followers.get(1));
    CompletableFuture<?> stop = leader.shutdownGracefully();
    CompletableFuture<?> refused = leader.leadershipTransfer();
    assertStopsAndHasSuccessor(stop);
    assertThat(group.outcome(transfer)).isEqualTo("null");
    assertThat(group.outcome(refused)).startsWith("TransferInProgress: ");
    assertThat(toldToCampaign).containsExactly(followers.get(1));
  }

  @Test
  void leaderChoosesAnotherTargetIfTransferOfProgramTimesOut() {
    group.kill(followers.get(0));
    CompletableFuture<?> transfer = leader.leadershipTransferToServer(followers.get(0));
    CompletableFuture<?> stop = leader.shutdownGracefully();
    assertThat(group.outcome(transfer)).contains("did not take over");
    assertThat(group.outcome(stop)).isEqualTo("null");
    assertThat(toldToCampaign).containsExactly(followers.get(1));
  }

  @Test
  void leaderHandsOverAlthoughItsQueueOfCallsIsFull() {
    for (int i = 0; i < 20_000; i++) {
      var unused = leader.members();
    }
    assertStopsAndHasSuccessor(leader.shutdownGracefully());
  }

  @Test
  void shutdownDuringTransferCompletesGracefulShutdown() {
    followers.forEach(group::kill);
    CompletableFuture<?> stop = leader.shutdownGracefully();
    group.run(5);
    var unused = leader.shutdown();
    group.run(5);
    assertThat(stop).isCompleted();
  }
}
