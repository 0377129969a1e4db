package io.raftlessons.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.config.Reads;
import io.raftlessons.cluster.group.CallException;
import io.raftlessons.cluster.group.CallException.Outcome;
import io.raftlessons.cluster.group.Group;
import io.raftlessons.core.ManualHost;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Role;
import io.raftlessons.membership.Configurations;
import io.raftlessons.membership.MembershipNode;
import io.raftlessons.replication.InmemLogStore;
import io.raftlessons.replication.LogStore;
import io.raftlessons.replication.keyvalue.KeyValueMachine;
import io.raftlessons.runtime.InmemStableStore;
import io.raftlessons.runtime.StableStore;
import io.raftlessons.snapshots.InmemSnapshotStore;
import io.raftlessons.snapshots.Raft;
import io.raftlessons.snapshots.SnapshotConfig;
import io.raftlessons.wire.AppendEntries;
import io.raftlessons.wire.AppendEntriesReply;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.Forward;
import io.raftlessons.wire.ForwardReply;
import io.raftlessons.wire.PreVoteReply;
import io.raftlessons.wire.RequestVoteReply;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests what a node may conclude from the leader's answers to forwarded calls. */
class RaftMemberTest {
  private static final long TIMEOUT = 2_000_000_000L;
  private static final byte[] CALL = {1, 2, 3};

  private final ManualHost host = new ManualHost(new Random(1));
  private Raft node;
  private Group group;

  @BeforeEach
  void followsN2() throws IOException {
    begin();
    from("n2", 1, Envelope.newBuilder().setAppendEntries(AppendEntries.getDefaultInstance()));
    assertThat(node.leader()).contains("n2");
  }

  private void begin() throws IOException {
    SharedTransport transport = new SharedTransport(host.transport());
    StableStore stable = new InmemStableStore();
    LogStore log = new InmemLogStore();
    MembershipNode.bootstrapCluster(
        stable, log, Configurations.ofVoters(List.of("n1", "n2", "n3")));
    KeyValueMachine machine = new KeyValueMachine();
    node =
        Raft.create(
            Raft.Setup.reference(RaftConfig.defaults("n1"), SnapshotConfig.defaults()),
            machine,
            log,
            stable,
            new InmemSnapshotStore(() -> 1, 2),
            transport.on(host));
    group = new RaftMember(node, machine).group(host.loop("group"), transport, 0, 100);
  }

  private void from(String sender, long term, Envelope.Builder message) {
    host.settle();
    host.deliver(message.setFrom(sender).setTo("n1").setTerm(term).build());
    host.settle();
  }

  private void answer(String sender, ForwardReply.Outcome outcome) {
    ForwardReply reply =
        ForwardReply.newBuilder()
            .setRequestId(forwarded().getRequestId())
            .setOutcome(outcome)
            .build();
    from(sender, 1, Envelope.newBuilder().setForwardReply(reply));
  }

  private Forward forwarded() {
    host.settle();
    return host.sent.get(host.sent.size() - 1).getForward();
  }

  private static Outcome outcome(CompletableFuture<byte[]> call) {
    assertThat(call).isCompletedExceptionally();
    return call.handle((result, failure) -> ((CallException) failure).outcome()).getNow(null);
  }

  /**
   * The network may have duplicated the message, and n2 may have appended the copy as the leader.
   */
  @Test
  void refusedCommandMayStillHaveBeenAppended() {
    CompletableFuture<byte[]> command = group.append(CALL, TIMEOUT);
    assertThat(forwarded().getCommand().toByteArray()).isEqualTo(CALL);
    answer("n2", ForwardReply.Outcome.NOT_LEADER);
    assertThat(outcome(command)).isEqualTo(Outcome.PERHAPS_DONE);
    CompletableFuture<byte[]> another = group.append(CALL, TIMEOUT);
    answer("n2", ForwardReply.Outcome.BUSY);
    assertThat(outcome(another)).isEqualTo(Outcome.PERHAPS_DONE);
  }

  @Test
  void refusedQueryHasCertainlyChangedNothing() {
    CompletableFuture<byte[]> query = group.read(CALL, Reads.LEADER, TIMEOUT);
    assertThat(forwarded().getQuery().toByteArray()).isEqualTo(CALL);
    answer("n2", ForwardReply.Outcome.NOT_LEADER);
    assertThat(outcome(query)).isEqualTo(Outcome.NOT_DONE);
    CompletableFuture<byte[]> another = group.read(CALL, Reads.LEADER, TIMEOUT);
    answer("n2", ForwardReply.Outcome.BUSY);
    assertThat(outcome(another)).isEqualTo(Outcome.BUSY);
    CompletableFuture<byte[]> lost = group.read(CALL, Reads.LEADER, TIMEOUT);
    answer("n2", ForwardReply.Outcome.UNKNOWN);
    assertThat(outcome(lost)).isEqualTo(Outcome.NOT_DONE);
  }

  /**
   * Makes n1 the leader of term 2. n2 has the whole log, which is the configuration; n3 is down.
   */
  private void leadsTerm2() {
    host.advance(700);
    host.settle();
    long round = host.sent.get(host.sent.size() - 1).getPreVote().getRound();
    PreVoteReply.Builder preVote = PreVoteReply.newBuilder().setGranted(true).setRound(round);
    from("n2", 2, Envelope.newBuilder().setPreVoteReply(preVote));
    from(
        "n2",
        2,
        Envelope.newBuilder().setRequestVoteReply(RequestVoteReply.newBuilder().setGranted(true)));
    assertThat(node.state()).isEqualTo(Role.LEADER);
    AppendEntriesReply.Builder stored =
        AppendEntriesReply.newBuilder().setSuccess(true).setPrevLogIndex(1).setCount(1);
    from("n2", 2, Envelope.newBuilder().setAppendEntriesReply(stored));
  }

  @Test
  void leaderThatTransfersLeadershipAppendsNoCommands() {
    leadsTerm2();
    node.leadershipTransfer();
    CompletableFuture<byte[]> command = group.append(CALL, TIMEOUT);
    host.settle();
    assertThat(outcome(command)).isEqualTo(Outcome.NOT_DONE);
    from("n3", 2, Envelope.newBuilder().setForward(Forward.newBuilder().setRequestId(1)));
    ForwardReply refusal = host.sent.get(host.sent.size() - 1).getForwardReply();
    assertThat(refusal.getOutcome()).isEqualTo(ForwardReply.Outcome.NOT_LEADER);
  }

  private void pass(long millis) {
    host.advance(millis);
    host.loop("group").execute(() -> {}); // The loop checks its timers only when it runs a task.
    host.settle();
  }

  /**
   * Delivers a message of a later term. The message ends n2's leadership, but names no new leader.
   */
  private void knowsNoLeader() {
    from("n3", 5, Envelope.newBuilder().setAppendEntriesReply(AppendEntriesReply.newBuilder()));
    assertThat(node.leader()).isEmpty();
  }

  @Test
  void callWaitsBrieflyForANewLeader() {
    knowsNoLeader();
    CompletableFuture<byte[]> command = group.append(CALL, TIMEOUT);
    host.settle();
    host.advance(150);
    from("n3", 5, Envelope.newBuilder().setAppendEntries(AppendEntries.getDefaultInstance()));
    assertThat(command).isNotDone();
    assertThat(forwarded().getCommand().toByteArray()).isEqualTo(CALL);
    assertThat(host.sent.get(host.sent.size() - 1).getTo()).isEqualTo("n3");
  }

  @Test
  void callWithoutALeaderFailsAsNotAppendedBeforeItsDeadline() {
    knowsNoLeader();
    CompletableFuture<byte[]> command = group.append(CALL, TIMEOUT);
    CompletableFuture<byte[]> inHaste = group.append(CALL, 100_000_000);
    host.settle();
    pass(60);
    assertThat(outcome(inHaste)).isEqualTo(Outcome.NOT_DONE);
    assertThat(command).isNotDone();
    pass(150);
    assertThat(outcome(command)).isEqualTo(Outcome.NOT_DONE);
  }

  @Test
  void answerFromAnotherServerThanTheLeaderIsIgnored() {
    CompletableFuture<byte[]> command = group.append(CALL, TIMEOUT);
    answer("n3", ForwardReply.Outcome.NOT_LEADER);
    assertThat(command).isNotDone();
    answer("n2", ForwardReply.Outcome.APPLIED);
    assertThat(command.getNow(CALL)).isEmpty();
  }

  @Test
  void callToAReplacedLeaderHasAnUnknownOutcome() {
    CompletableFuture<byte[]> command = group.append(CALL, TIMEOUT);
    from("n3", 2, Envelope.newBuilder().setAppendEntries(AppendEntries.getDefaultInstance()));
    assertThat(outcome(command)).isEqualTo(Outcome.PERHAPS_DONE);
  }
}
