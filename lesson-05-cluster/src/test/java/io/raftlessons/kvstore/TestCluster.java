package io.raftlessons.kvstore;

import io.raftlessons.emptypage.lesson5.PlainIngress;
import io.raftlessons.emptypage.lesson5.PlainRaft;
import io.raftlessons.emptypage.lesson5.PlainStore;
import io.raftlessons.emptypage.replica.RaftReplica;
import io.raftlessons.emptypage.snapshotfile.SnapshotFile;
import io.raftlessons.emptypage.storage.SavedState;
import io.raftlessons.emptypage.storage.Storage;
import io.raftlessons.wire.plain.Wire.Packet;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/** Runs three servers with our classes in simulated time, without the wrappers of lab. */
final class TestCluster {
  /** The servers that get ticks and packets. A test pauses a server by removing it. */
  final List<RaftReplica<Node>> servers = new ArrayList<>();

  final List<SavedState> disks = new ArrayList<>();

  private final Duration tickLength;
  private final Random random = new Random(1);
  private long millis;

  /** Starts the servers, and lets them elect a leader. */
  TestCluster(Duration tickLength) throws IOException {
    this.tickLength = tickLength;
    for (int me = 0; me < 3; me++) {
      SavedState disk = new SavedState(new NoFiles(), new NoFiles());
      disks.add(disk);
      servers.add(
          new RaftReplica<>(me, disk, this::deliver, random, PlainRaft::new, this::newNode));
    }
    tick(100);
  }

  RaftReplica<Node> leader() {
    return servers.stream().filter(RaftReplica::isLeader).findFirst().orElseThrow();
  }

  void tick(int ticks) {
    for (int i = 0; i < ticks; i++) {
      millis += tickLength.toMillis();
      for (RaftReplica<Node> server : servers) {
        server.tick();
        server.machine().tick();
        server.compactIfDue();
        server.flush();
      }
    }
  }

  private Node newNode(RaftReplica<?> replica) {
    return new Node(
        new Forwarder(replica, PlainIngress::new, random, () -> millis),
        new StoreServer(replica, new Sessions(), PlainStore::new, () -> millis),
        new Membership(replica, random));
  }

  private void deliver(int to, Packet packet) {
    servers.stream().filter(server -> server.me() == to).forEach(server -> server.receive(packet));
  }

  /** Keeps nothing, because no server restarts. */
  private static final class NoFiles implements Storage, SnapshotFile {
    @Override
    public Optional<Stored> load() {
      return Optional.empty();
    }

    @Override
    public void save(Stored stored) {}

    @Override
    public Optional<byte[]> read() {
      return Optional.empty();
    }

    @Override
    public void write(byte[] bytes, Runnable shortenLog) {}
  }
}
