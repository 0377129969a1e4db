package io.raftlessons.replication;

import static io.raftlessons.core.CoreFixture.hardState;
import static io.raftlessons.core.CoreFixture.message;
import static io.raftlessons.core.CoreFixture.servers;
import static io.raftlessons.core.CoreFixture.vote;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.core.ManualHost;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Role;
import io.raftlessons.core.StepObserver;
import io.raftlessons.course.HarmlessFailure;
import io.raftlessons.election.ElectionParts;
import io.raftlessons.runtime.StableStore;
import io.raftlessons.wire.AppendEntriesReply;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.HardState;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Server s1, whose loops the test runs by hand. The test also plays its peers. */
final class NodeFixture {
  /** Answers each command with its text in capitals, and throws at "boom". */
  static final class CapitalsMachine extends TestMachine {
    final List<String> applied = new ArrayList<>();

    @Override
    public List<byte[]> apply(List<Command> batch) {
      List<byte[]> results = new ArrayList<>();
      for (Command command : batch) {
        String text = new String(command.data(), StandardCharsets.UTF_8);
        if (text.equals("boom")) {
          throw new IllegalStateException("the machine is broken");
        }
        applied.add(text);
        results.add(bytes(text.toUpperCase(Locale.ROOT)));
      }
      return results;
    }
  }

  private static final class MemoryStable implements StableStore {
    private HardState state;

    MemoryStable(long term) {
      state = hardState(term, "");
    }

    @Override
    public HardState load() {
      return state;
    }

    @Override
    public void save(HardState next) {
      state = next;
    }

    @Override
    public void close() {}
  }

  final ManualHost host = new ManualHost(new SplittableRandom(1));
  final CapitalsMachine machine = new CapitalsMachine();
  final LogStore store;
  final ReplicationNode node;

  NodeFixture(int servers) throws IOException {
    this(servers, ReplicationConfig.defaults(), StepObserver.NONE, 0, new InmemLogStore());
  }

  NodeFixture(
      int servers, ReplicationConfig bounds, StepObserver observer, long term, LogStore store)
      throws IOException {
    this.store = store;
    RaftConfig config = RaftConfig.builder("s1").preVote(false).checkQuorum(false).build();
    ReplicationNode.Setup setup =
        new ReplicationNode.Setup(
            config,
            bounds,
            servers(servers),
            ElectionParts.ELECTION,
            ReplicationFixture.FACTORY,
            ReplicationFixture.READS,
            observer);
    node = ReplicationNode.start(setup, new MemoryStable(term), store, machine, host);
    host.settle();
  }

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /** Makes s1 the leader by the votes of s2 and s3. Its no-op is on its own disk. */
  NodeFixture lead() {
    while (node.state() == Role.FOLLOWER) {
      host.advance(1);
    }
    host.settle();
    host.deliver(vote("s2", term(), true));
    host.deliver(vote("s3", term(), true));
    host.settle();
    assertThat(node.state()).isEqualTo(Role.LEADER);
    return this;
  }

  /** Makes s1 the leader and commits its log by an answer of s2. */
  NodeFixture leadSettled() {
    lead();
    acknowledge(node.indexes().lastLogIndex());
    host.settle();
    return this;
  }

  long term() {
    return node.status().term();
  }

  /** Lets s2 acknowledge the log up to {@code index}. Runs only the raft loop. */
  void acknowledge(long index) {
    AppendEntriesReply reply =
        AppendEntriesReply.newBuilder().setSuccess(true).setPrevLogIndex(index).build();
    host.deliver(message("s2", term(), Envelope.newBuilder().setAppendEntriesReply(reply)));
  }

  /** Lets s2 acknowledge the whole log and the newest read round. Runs only the raft loop. */
  void answerRound() {
    long round = 0;
    for (Envelope sent : host.sent) {
      round = Math.max(round, sent.getAppendEntries().getReadRound());
    }
    AppendEntriesReply reply =
        AppendEntriesReply.newBuilder()
            .setSuccess(true)
            .setPrevLogIndex(node.indexes().lastLogIndex())
            .setReadRound(round)
            .build();
    host.deliver(message("s2", term(), Envelope.newBuilder().setAppendEntriesReply(reply)));
  }

  CompletableFuture<Applied> apply(String command) {
    return node.apply(bytes(command));
  }

  /** Returns the outcome of a call as text: "index RESULT", or the exception's name and message. */
  static String outcome(CompletableFuture<Applied> future) {
    return readOutcome(
        future.thenApply(
            applied ->
                applied.index() + " " + new String(applied.result(), StandardCharsets.UTF_8)));
  }

  /** Returns the outcome of a read as text: its result, or the exception's name and message. */
  static String readOutcome(CompletableFuture<?> future) {
    HarmlessFailure.throwIfSetUpFailed(
        !future.isDone(),
        "The server has what it needs to answer a client.\n"
            + "The client still waits, but should have its answer.");
    return future
        .handle(
            (result, thrown) -> {
              if (thrown == null) {
                return String.valueOf(result);
              }
              Throwable cause =
                  thrown instanceof CompletionException wrapped ? wrapped.getCause() : thrown;
              return requireNonNull(cause).getClass().getSimpleName() + ": " + cause.getMessage();
            })
        .getNow("");
  }
}
