package io.raftlessons.benchmark.engines;

import io.raftlessons.benchmark.replica.Engine;
import io.raftlessons.benchmark.replica.Register;
import io.raftlessons.benchmark.replica.ReplicaConfig;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Role;
import io.raftlessons.membership.Configurations;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.runtime.GrpcOptions;
import io.raftlessons.runtime.GrpcTransport;
import io.raftlessons.runtime.NetworkTransport;
import io.raftlessons.runtime.TcpOptions;
import io.raftlessons.runtime.TcpTransport;
import io.raftlessons.snapshots.Raft;
import io.raftlessons.snapshots.RaftBuilder;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The Raft of the lessons, with its file stores and its default settings. */
public final class LessonsEngine implements Engine {
  private static final long CLUSTER = 1;

  private final Raft raft;
  private final boolean usesSubmit;

  private LessonsEngine(Raft raft, boolean usesSubmit) {
    this.raft = raft;
    this.usesSubmit = usesSubmit;
  }

  /** Returns the same replica with {@link Raft#submit}, which also works on a follower. */
  public Engine withSubmit() {
    return new LessonsEngine(raft, true);
  }

  /** Starts a replica that uses {@link GrpcTransport}. */
  public static LessonsEngine overGrpc(ReplicaConfig config, Register register) throws IOException {
    GrpcOptions options =
        GrpcOptions.builder(name(config.id()), CLUSTER)
            .bind(ReplicaConfig.HOST, config.port())
            .build();
    return start(config, register, new GrpcTransport(options));
  }

  /** Starts a replica that uses {@link TcpTransport}. */
  public static LessonsEngine overTcp(ReplicaConfig config, Register register) throws IOException {
    TcpOptions options =
        TcpOptions.builder(name(config.id()), CLUSTER)
            .bind(ReplicaConfig.HOST, config.port())
            .build();
    return start(config, register, new TcpTransport(options));
  }

  private static LessonsEngine start(
      ReplicaConfig config, Register register, NetworkTransport transport) throws IOException {
    List<String> voters = new ArrayList<>();
    for (int replica = 0; replica < config.ports().size(); replica++) {
      voters.add(name(replica));
      if (replica != config.id()) {
        transport.addPeer(name(replica), config.address(replica));
      }
    }
    RaftBuilder builder =
        Raft.builder(RaftConfig.builder(name(config.id())).cluster(CLUSTER).build())
            .transport(transport)
            .bootstrap(Configurations.ofVoters(voters));
    return new LessonsEngine(builder.open(config.directory(), new Machine(register)), false);
  }

  private static String name(int replica) {
    return "n" + replica;
  }

  @Override
  public boolean isLeader() {
    return raft.state() == Role.LEADER;
  }

  @Override
  public CompletableFuture<?> submit(byte[] command) {
    if (usesSubmit) {
      return raft.submit(command, Duration.ofMinutes(1));
    }
    // This form waits if the disk of the leader falls behind. The other one fails with Busy.
    return raft.apply(command, Duration.ZERO);
  }

  record Machine(Register register) implements StateMachine {
    @Override
    public List<byte[]> apply(List<Command> batch) {
      List<byte[]> results = new ArrayList<>(batch.size());
      for (Command command : batch) {
        long count = register.apply(command.data());
        results.add(ByteBuffer.allocate(Long.BYTES).putLong(count).array());
      }
      return results;
    }

    @Override
    public Snapshot snapshot() {
      byte[] state = register.snapshot();
      return Snapshot.frozen(Snapshot.ofData(out -> out.write(state)));
    }

    @Override
    public void restore(InputStream in) throws IOException {
      register.restore(in.readAllBytes());
    }
  }
}
