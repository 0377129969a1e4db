package io.raftlessons.benchmark.engines.microraft;

import io.microraft.RaftConfig;
import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.statemachine.StateMachine;
import io.microraft.store.sqlite.RaftSqliteStore;
import io.raftlessons.benchmark.replica.Engine;
import io.raftlessons.benchmark.replica.Register;
import io.raftlessons.benchmark.replica.ReplicaConfig;
import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** MicroRaft with its store for SQLite, and with its default settings except for the batch size. */
public final class MicroRaftEngine implements Engine {
  static final String GROUP = "benchmark";

  /**
   * Largest number of entries in one message; the default is 1,000. The store writes a batch of 500
   * or more as text into one SQL statement, which SQLite refuses as too long if the entries have 4
   * KiB.
   */
  private static final int BATCH_ENTRIES = 490;

  private final RaftNode node;

  private MicroRaftEngine(RaftNode node) {
    this.node = node;
  }

  /** Starts a replica. */
  public static Engine start(ReplicaConfig config, Register register) throws IOException {
    List<RaftEndpoint> voters = new ArrayList<>();
    for (int replica = 0; replica < config.ports().size(); replica++) {
      voters.add(new Endpoint(replica));
    }
    File database = config.directory().resolve("raft.db").toFile();
    SocketTransport transport = new SocketTransport(config);
    RaftNode node =
        RaftNode.newBuilder()
            .setGroupId(GROUP)
            .setLocalEndpoint(voters.get(config.id()))
            .setInitialGroupMembers(voters)
            .setConfig(
                RaftConfig.newBuilder().setAppendEntriesRequestBatchSize(BATCH_ENTRIES).build())
            .setTransport(transport)
            .setStateMachine(new Machine(register))
            .setStore(RaftSqliteStore.create(database, ModelCodec.MODELS, new StoreSerializer()))
            .build();
    transport.listen(node::handle);
    node.start().join();
    return new MicroRaftEngine(node);
  }

  @Override
  public boolean isLeader() {
    return node.getLocalEndpoint().equals(node.getTerm().getLeaderEndpoint());
  }

  @Override
  public CompletableFuture<?> submit(byte[] command) {
    return node.replicate(command);
  }

  private record Machine(Register register) implements StateMachine {
    @Override
    public @Nullable Object runOperation(long index, Object operation) {
      return operation instanceof byte[] command ? register.apply(command) : null;
    }

    @Override
    public void takeSnapshot(long index, Consumer<Object> chunks) {
      chunks.accept(register.snapshot());
    }

    @Override
    public void installSnapshot(long index, List<Object> chunks) {
      register.restore((byte[]) chunks.get(0));
    }

    @Override
    public Object getNewTermOperation() {
      return ModelCodec.NEW_TERM;
    }
  }
}
