package com.example;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Role;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.runtime.GrpcOptions;
import io.raftlessons.runtime.GrpcTransport;
import io.raftlessons.runtime.MapDbStableStore;
import io.raftlessons.snapshots.Raft;
import io.raftlessons.snapshots.RaftBuilder;
import io.raftlessons.wire.HardState;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/** The program that PackagingTest packages. It commits a command on two servers. */
public final class Main implements StateMachine {
  /** Takes "tcp" or "grpc-and-mapdb", and two free ports. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    boolean onlyTcp = arguments[0].equals("tcp");
    if (!onlyTcp) {
      try (var store = new MapDbStableStore(Path.of("state.db").toAbsolutePath())) {
        store.save(HardState.newBuilder().setCurrentTerm(1).build());
      }
    }
    try (Raft s1 = server("s1", arguments[1], onlyTcp).bootstrap().open(Path.of("s1"), new Main());
        Raft s2 = server("s2", arguments[2], onlyTcp).open(Path.of("s2"), new Main())) {
      awaitLeadership(s1);
      s1.addVoter("s2", "127.0.0.1:" + arguments[2], 0, Duration.ofSeconds(60)).join();
      s1.apply(new byte[0]).join();
      s1.snapshot().join();
      System.out.println("committed on two servers");
    }
  }

  private static RaftBuilder server(String id, String port, boolean onlyTcp) {
    RaftBuilder builder = Raft.builder(RaftConfig.hashicorpDefaults(id));
    if (onlyTcp) {
      return builder.listen("127.0.0.1:" + port);
    }
    var options = GrpcOptions.builder(id, 0).bind("127.0.0.1", Integer.parseInt(port));
    return builder.transport(new GrpcTransport(options.build()));
  }

  private static void awaitLeadership(Raft raft) throws InterruptedException {
    var leads = new CountDownLatch(1);
    raft.observe(
        status -> {
          if (status.role() == Role.LEADER) {
            leads.countDown();
          }
        });
    if (raft.state() != Role.LEADER) {
      leads.await();
    }
  }

  @Override
  public List<byte[]> apply(List<Command> batch) {
    return batch.stream().map(command -> new byte[0]).toList();
  }

  @Override
  public Snapshot snapshot() {
    return Snapshot.ofData(out -> {});
  }

  @Override
  public void restore(InputStream in) {}
}
