package io.raftlessons.cluster.launcher;

import com.google.protobuf.Message;
import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.raftlessons.cluster.admin.AdminServer;
import io.raftlessons.cluster.admin.ClusterView;
import io.raftlessons.cluster.admin.FakeNode;
import io.raftlessons.cluster.admin.MemberAdmin;
import io.raftlessons.cluster.admin.NodeMetrics;
import io.raftlessons.cluster.config.ClusterIdentity;
import io.raftlessons.cluster.config.StopLimits;
import io.raftlessons.cluster.http.HttpSecurity;
import io.raftlessons.cluster.operator.NodeCalls;
import io.raftlessons.cluster.operator.wire.AddServerRequest;
import io.raftlessons.cluster.operator.wire.Answer;
import io.raftlessons.cluster.operator.wire.AppliedLsns;
import io.raftlessons.cluster.operator.wire.ChangeServerRequest;
import io.raftlessons.cluster.operator.wire.Changed;
import io.raftlessons.cluster.operator.wire.Failed;
import io.raftlessons.cluster.operator.wire.HandedOver;
import io.raftlessons.cluster.operator.wire.Member;
import io.raftlessons.cluster.operator.wire.MemberList;
import io.raftlessons.cluster.operator.wire.NotLeader;
import io.raftlessons.cluster.operator.wire.OperatorGrpc;
import io.raftlessons.cluster.operator.wire.Question;
import io.raftlessons.cluster.partition.PartitionStatus;
import io.raftlessons.cluster.partition.PartitionStatus.Mode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * A launcher with two nodes, as commands see them. The test defines the node's answers to
 * operators. A change waits until there is an answer for it.
 */
final class ScriptedCluster implements AutoCloseable {
  private static final JsonMapper JSON = new JsonMapper();

  static final Answer NOBODY_LEADS =
      Answer.newBuilder().setNotLeader(NotLeader.getDefaultInstance()).build();

  /** The commands that the launcher received, except for {@code status}. */
  final List<String> launched = new CopyOnWriteArrayList<>();

  /** All requests for changes, including repeated ones. */
  final List<Message> asked = new CopyOnWriteArrayList<>();

  /** Number of requests to hand over the partitions. */
  final AtomicInteger handovers = new AtomicInteger();

  /** The time that the last of these requests has allowed, in seconds. */
  volatile long handoverSeconds;

  volatile Answer members = NOBODY_LEADS;

  /** The answer to the check of a removal. By default, the leader has no objection. */
  volatile Answer removalCheck = Answer.getDefaultInstance();

  /** The admin port of node 4, if it is not that of node 5. */
  volatile OptionalInt adminOfNode4 = OptionalInt.empty();

  /**
   * The last record that node 4 has applied, after {@link #letNode4Lag}. Node 1 has applied 100.
   */
  volatile long appliedByNode4;

  private final Queue<StreamObserver<Answer>> waiting = new ConcurrentLinkedQueue<>();
  private final Queue<Answer> script = new ConcurrentLinkedQueue<>();
  private final ControlServer launcher;
  private final Server node;

  private final NodeCalls calls =
      new NodeCalls(Optional.empty()) {
        @Override
        @SuppressWarnings("unchecked")
        public <Q extends Message, A extends Message> Iterator<A> call(
            String address, MethodDescriptor<Q, A> method, Q request, Duration limit) {
          if (!method.equals(OperatorGrpc.getAppliedMethod()) || address.startsWith("127.")) {
            return super.call(address, method, request, limit);
          }
          long lsn = address.equals("four") ? appliedByNode4 : 100;
          return (Iterator<A>)
              List.of(AppliedLsns.newBuilder().putByPartition(0, lsn).build()).iterator();
        }
      };

  /** The node as its admin API shows it. Its only partition is empty. */
  private final FakeNode view = new FakeNode();

  private final NodeMetrics metrics = new NodeMetrics(view);
  private final AdminServer admin;

  ScriptedCluster(ClusterDirectory directory) throws IOException {
    directory.create();
    launcher =
        new ControlServer(Duration.ofSeconds(5), (command, node, waiting) -> launch(command, node));
    launcher.file().write(directory.controlFile());
    node =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new Node())
            .build()
            .start();
    view.members =
        List.of(
            new ClusterView.Member("node-4", "127.0.0.1:" + node.getPort(), "nonvoter", Map.of()));
    setPartitionLeader(Optional.empty());
    admin =
        AdminServer.start(
            "127.0.0.1",
            0,
            HttpSecurity.NONE,
            view,
            metrics,
            new MemberAdmin(
                new ClusterIdentity("test", 7, true, 1),
                view,
                calls,
                new StopLimits(Duration.ofSeconds(1))));
  }

  private void setPartitionLeader(Optional<String> leader) {
    view.partitions =
        List.of(
            new PartitionStatus(
                0,
                Mode.LEADER,
                "active",
                leader,
                1,
                0,
                0,
                0,
                Optional.empty(),
                0,
                List.of(),
                0,
                0,
                0));
  }

  /** Lets node 4 lead the partition, in configuration 8 with these voters. */
  void letNode4Lead(String... voters) {
    setPartitionLeader(Optional.of("node-4"));
    MemberList.Builder list = MemberList.newBuilder().setConfigurationIndex(8);
    for (String voter : voters) {
      list.addMembers(
          Member.newBuilder()
              .setId(voter)
              .setVoter(true)
              .setAddress("127.0.0.1:" + node.getPort()));
    }
    members = Answer.newBuilder().setMembers(list).build();
  }

  /** Lets node 4 be a voter that has the whole Raft log, but only some of the records. */
  void letNode4Lag(long applied) {
    appliedByNode4 = applied;
    MemberList.Builder list = MemberList.newBuilder().setLeader("node-1");
    list.addMembersBuilder().setId("node-1").setAddress("one").setVoter(true).setMatch(7);
    list.addMembersBuilder().setId("node-4").setAddress("four").setVoter(true).setMatch(7);
    members = Answer.newBuilder().setMembers(list).build();
  }

  private ObjectNode launch(String command, int number) {
    if (!command.equals("status")) {
      launched.add(command + " " + number);
      return JSON.createObjectNode().put("message", "node-" + number + ": " + command);
    }
    ObjectNode status = JSON.createObjectNode().put("fingerprint", "7");
    var nodes = status.putArray("nodes");
    for (String name : List.of("node-4", "node-5")) {
      int port = name.equals("node-4") ? adminOfNode4.orElse(admin.port()) : admin.port();
      nodes
          .addObject()
          .put("node", name)
          .put("address", "127.0.0.1:" + node.getPort())
          .put("admin", "127.0.0.1:" + port)
          .put("state", "running");
    }
    return status;
  }

  private final class Node extends OperatorGrpc.OperatorImplBase {
    @Override
    public void members(Question question, StreamObserver<Answer> caller) {
      answer(caller, members);
    }

    @Override
    public void handOverPartitions(Question question, StreamObserver<HandedOver> caller) {
      handovers.incrementAndGet();
      handoverSeconds = Context.current().getDeadline().timeRemaining(TimeUnit.SECONDS);
      caller.onNext(HandedOver.getDefaultInstance());
      caller.onCompleted();
    }

    @Override
    public void addVoter(AddServerRequest request, StreamObserver<Answer> caller) {
      change(request, caller);
    }

    @Override
    public void addNonvoter(AddServerRequest request, StreamObserver<Answer> caller) {
      change(request, caller);
    }

    @Override
    public void demoteVoter(ChangeServerRequest request, StreamObserver<Answer> caller) {
      change(request, caller);
    }

    @Override
    public void removeServer(ChangeServerRequest request, StreamObserver<Answer> caller) {
      change(request, caller);
    }

    @Override
    public void checkRemoval(ChangeServerRequest request, StreamObserver<Answer> caller) {
      caller.onNext(removalCheck);
      caller.onCompleted();
    }

    @Override
    public void checkDemotion(ChangeServerRequest request, StreamObserver<Answer> caller) {
      caller.onNext(Answer.getDefaultInstance());
      caller.onCompleted();
    }

    private void change(Message request, StreamObserver<Answer> caller) {
      asked.add(request);
      waiting.add(caller);
      goOn();
    }
  }

  private static void answer(StreamObserver<Answer> caller, Answer answer) {
    if (answer.getKindCase() == Answer.KindCase.KIND_NOT_SET) {
      caller.onError(Status.UNAVAILABLE.withDescription("gone").asRuntimeException());
    } else {
      caller.onNext(answer);
      caller.onCompleted();
    }
  }

  private synchronized void goOn() {
    while (!waiting.isEmpty() && !script.isEmpty()) {
      answer(waiting.remove(), script.remove());
    }
  }

  /** Adds an answer for the next change. */
  ScriptedCluster thenSays(Answer.Builder next) {
    script.add(next.build());
    goOn();
    return this;
  }

  /** Lets the node disconnect instead of answering the next change. */
  ScriptedCluster thenIsGone() {
    return thenSays(Answer.newBuilder());
  }

  ScriptedCluster thenNobodyLeads() {
    return thenSays(NOBODY_LEADS.toBuilder());
  }

  static Answer.Builder changed(long index, boolean logged, Changed.Standing standing) {
    return Answer.newBuilder()
        .setChanged(Changed.newBuilder().setIndex(index).setLogged(logged).setStanding(standing));
  }

  static Answer.Builder failed(String why) {
    return Answer.newBuilder().setFailed(Failed.newBuilder().setWhy(why));
  }

  /**
   * Returns the answer of a leader that lost its leadership before the outcome of the change was
   * known.
   */
  static Answer.Builder leaderLost() {
    return Answer.newBuilder()
        .setFailed(
            Failed.newBuilder()
                .setWhy("leadership was lost")
                .setPassing(true)
                .setPerhapsMade(true));
  }

  /** Returns a list of members with node 4 at this position of the log. */
  static Answer membersWith(boolean voter, long match, long lag) {
    Member.Builder four =
        Member.newBuilder().setId("node-4").setVoter(voter).setMatch(match).setLag(lag);
    MemberList.Builder list =
        MemberList.newBuilder().setLeader("node-1").setTerm(3).setConfigurationIndex(8);
    return Answer.newBuilder().setMembers(list.addMembers(four)).build();
  }

  @Override
  public void close() throws IOException {
    admin.close();
    metrics.close();
    calls.close();
    node.shutdownNow();
    launcher.close();
  }
}
