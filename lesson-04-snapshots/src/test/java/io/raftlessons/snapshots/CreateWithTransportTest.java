package io.raftlessons.snapshots;

import static io.raftlessons.snapshots.TcpGroup.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.membership.Configurations;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.runtime.InmemTransport;
import io.raftlessons.runtime.Transport;
import io.raftlessons.snapshots.RaftBuilderTest.Count;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.PreVoteReply;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that {@link Raft#create} with a transport has the rules of a {@link RaftBuilder}. */
@Timeout(60)
class CreateWithTransportTest {
  /** A network in which b grants each pre-vote, and c is silent. */
  private static final class WithoutC implements Transport {
    final List<Envelope> sentToB = new CopyOnWriteArrayList<>();
    private volatile Consumer<Envelope> server = message -> {};

    @Override
    public void send(Envelope message) {
      if (message.getTo().equals("b")) {
        sentToB.add(message);
        PreVoteReply.Builder grant =
            PreVoteReply.newBuilder().setGranted(true).setRound(message.getPreVote().getRound());
        server.accept(
            Envelope.newBuilder()
                .setFrom("b")
                .setTo("a")
                .setTerm(message.getTerm())
                .setPreVoteReply(grant)
                .build());
      }
    }

    @Override
    public void handle(Consumer<Envelope> handler) {
      server = handler;
    }

    @Override
    public void close() {}
  }

  private static Raft create(StateMachine machine, Transport transport, String... founders)
      throws IOException {
    ManualCluster.Stores own = new ManualCluster.Stores();
    Raft.bootstrapCluster(
        own.stable, own.log, own.snapshots, Configurations.ofVoters(List.of(founders)));
    return Raft.create(
        RaftConfig.defaults("a"), machine, own.log, own.stable, own.snapshots, transport);
  }

  @Test
  void majorityOfFoundersBeginsNoElection() throws IOException {
    WithoutC network = new WithoutC();
    try (Raft _ = create(new Count(), network, "a", "b", "c")) {
      await().atMost(SOON).until(() -> network.sentToB.size() >= 2);
    }

    assertThat(network.sentToB).allMatch(Envelope::hasPreVote);
  }

  @Test
  void usedMachineIsRefused() throws IOException {
    Count machine = new Count();
    try (Transport transport = new InmemTransport("a")) {
      try (Raft raft = create(machine, transport, "a")) {
        raft.submit(new byte[0], SOON).join();
      }

      assertThatIllegalArgumentException()
          .isThrownBy(() -> create(machine, transport, "a"))
          .withMessageContaining("Create a new state machine");
    }
  }
}
