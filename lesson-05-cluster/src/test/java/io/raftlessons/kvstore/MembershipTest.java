package io.raftlessons.kvstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.lesson5.PlainIngress;
import io.raftlessons.emptypage.lesson5.PlainRaft;
import io.raftlessons.emptypage.lesson5.PlainStore;
import io.raftlessons.emptypage.replica.Replica;
import io.raftlessons.emptypage.snapshotfile.PlainSnapshotFile;
import io.raftlessons.emptypage.storage.PlainStorage;
import io.raftlessons.emptypage.storage.SavedState;
import io.raftlessons.kvstore.Membership.Action;
import io.raftlessons.kvstore.Membership.Result;
import io.raftlessons.sim.TestDisk;
import io.raftlessons.wire.plain.Wire.Packet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.mapdb.DBMaker;

class MembershipTest {
  private final List<Replica<Node>> servers = new ArrayList<>();
  private final Random random = new Random(1);
  private long millis;

  MembershipTest() throws IOException {
    for (int me = 0; me < 3; me++) {
      SavedState disk =
          new SavedState(
              new PlainStorage(DBMaker.heapDB().make()),
              new PlainSnapshotFile(new TestDisk(me).disk));
      servers.add(new Replica<>(me, disk, this::deliver, random, PlainRaft::new, this::newNode));
    }
    tick(100);
  }

  @Test
  void replacedLeaderDoesNotConfirmAVoterThatItsSuccessorHasRemoved() {
    Replica<Node> old = leader();
    servers.remove(old); // pauses the server
    tick(100);
    assertThat(change(leader(), Action.REMOVE, old.me())).isCompletedWithValue(Result.DONE);

    servers.clear();
    servers.add(old);
    assertThat(change(old, Action.ADD, old.me())).isCompletedWithValue(Result.NOT_LEADER);
  }

  @Test
  void leaderConfirmsItsOwnRemovalAndItsSuccessorConfirmsARetry() {
    int first = leader().me();
    assertThat(change(leader(), Action.REMOVE, first)).isCompletedWithValue(Result.DONE);
    assertThat(change(leader(), Action.REMOVE, first)).isCompletedWithValue(Result.DONE);
    assertThat(leader().voters()).hasSize(2).doesNotContain(first);
  }

  private CompletableFuture<Result> change(Replica<Node> at, Action action, int server) {
    CompletableFuture<Result> result = new CompletableFuture<>();
    at.machine().membership().change(action, server, result);
    tick(200);
    return result;
  }

  private Node newNode(Replica<?> replica) {
    return new Node(
        new Forwarder(replica, PlainIngress::new, random, () -> millis),
        new StoreServer(replica, new Sessions(), PlainStore::new, () -> millis),
        new Membership(replica, () -> millis));
  }

  private Replica<Node> leader() {
    return servers.stream().filter(Replica::isLeader).findFirst().orElseThrow();
  }

  private void deliver(int to, Packet packet) {
    servers.stream().filter(server -> server.me() == to).forEach(server -> server.receive(packet));
  }

  private void tick(int ticks) {
    for (int i = 0; i < ticks; i++) {
      millis += 10;
      for (Replica<Node> server : servers) {
        server.tick();
        server.machine().tick();
        server.flush();
      }
    }
  }
}
