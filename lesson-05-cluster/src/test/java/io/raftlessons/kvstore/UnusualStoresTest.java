package io.raftlessons.kvstore;

import static io.raftlessons.emptypage.network.Network.MAX_PACKET_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.lesson5.PlainStore;
import io.raftlessons.emptypage.run.Answer;
import io.raftlessons.emptypage.run.LabServer;
import io.raftlessons.emptypage.run.OneThreadCluster;
import io.raftlessons.emptypage.run.Program;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import io.raftlessons.emptypage.store.ShrinkableStore;
import io.raftlessons.emptypage.store.Store;
import io.raftlessons.emptypage.store.Store.StoreOutside;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs kvstore with stores that cannot forget, allow no gaps, propose late, or have old data. */
@Tag("variants")
class UnusualStoresTest {
  private static final int UNTIL_EXPIRY = 7_500; // in ticks

  private Function<StoreOutside, Store> newStore = KeepingStore::new;

  @Test
  void storeThatCannotForgetGainsNoSessionFromAQuietTimeOrARejection() throws Exception {
    OneThreadCluster cluster = start();
    cluster.append(0, "a", "");
    cluster.tick(UNTIL_EXPIRY);
    cluster.append(0, "b", "");
    assertThat(cluster.append(0, "x".repeat(1_500_000), "")).isEqualTo(LabNode.FULL);
    cluster.append(0, "c", "");
    assertThat(state(cluster)).endsWith("\nk abc;1000000000 4 abc;");
  }

  @Test
  void storeThatThrowsAtAGapGetsANewSessionOnlyAfterARejection() throws Exception {
    newStore = GaplessStore::new;
    OneThreadCluster cluster = start();
    cluster.append(0, "a", "");
    cluster.append(0, "b", "");
    assertThat(cluster.append(0, "x".repeat(1_500_000), "")).isEqualTo(LabNode.FULL);
    cluster.append(0, "c", "");
    cluster.append(0, "d", "");
    assertThat(state(cluster)).endsWith("\nk abcd;1000000000 2 ab;1000000001 2 abcd;");
  }

  @Test
  void storeWhoseAssertionFailsAtAGapStartsAndServes() throws Exception {
    newStore =
        outside ->
            new KeepingStore(outside) {
              @Override
              public void request(Request request) {
                if (request.number() > 2) {
                  throw new AssertionError("a number is missing before " + request);
                }
                super.request(request);
              }
            };
    assertThat(start().append(0, "a", "").text()).isEqualTo("a");
  }

  @Test
  void keysCountUntilTheStoreLearnsToForgetThem() throws Exception {
    OneThreadCluster cluster = start();
    cluster.append(0, "a", "order-17");
    cluster.tick(UNTIL_EXPIRY);
    assertThat(cluster.append(0, "a", "order-17").text()).isEqualTo("a");
    newStore = PlainStore::new;
    for (int server = 0; server < 3; server++) {
      cluster.start(server);
    }
    cluster.tick(UNTIL_EXPIRY);
    assertThat(state(cluster)).endsWith("\nk a;");
  }

  @Test
  @Tag("slow")
  @Tag("release")
  void storeThatProposesLateStopsGrowingWhenItIsFull() throws Exception {
    newStore = LateStore::new;
    OneThreadCluster cluster = start();
    for (int i = 0; i < 9; i++) {
      cluster.request(0, "PUT", "k" + i, "x".repeat(900_000));
      cluster.tick(5);
    }
    assertThat(state(cluster).length()).isBetween(900_000, MAX_PACKET_BYTES);
  }

  @Test
  void shrinkableStoreThatProposesLateIsStoppedWithAdvice() throws Exception {
    newStore = LateShrinkableStore::new;
    OneThreadCluster cluster = start();
    assertThatThrownBy(() -> cluster.append(0, "a", "")).hasMessageContaining("only in request");
  }

  @Test
  void deletionsInDataOfVersion010ShareOneCopyOfTheStore() throws Exception {
    AtomicInteger createdStores = new AtomicInteger();
    newStore =
        outside -> {
          createdStores.incrementAndGet();
          return new PlainStore(outside);
        };
    OneThreadCluster cluster = start();
    String values = "a 1;b 2;k " + "x".repeat(2_000_000) + ";";
    Snapshot old = new Snapshot(3, 9, Set.of(0, 1, 2), values);
    for (int server = 0; server < 3; server++) {
      cluster.server(server).disk().save(new Saved(9, 0, List.of()), old);
      cluster.start(server);
    }
    cluster.tick(200);

    createdStores.set(0);
    for (String key : List.of("a", "b", "k")) {
      assertThat(cluster.request(0, "PUT", key, "")).isCompletedWithValue(Answer.OK);
    }
    assertThat(cluster.append(0, "new", "").text()).as("the old length is gone").isEqualTo("new");
    assertThat(createdStores).hasValue(1);
  }

  private OneThreadCluster start() throws Exception {
    Program program = new Program(5, true);
    Implementation raft = Implementation.of(program.implementation().raft());
    return new OneThreadCluster(program, raft.withStore(outside -> newStore.apply(outside)));
  }

  private static String state(OneThreadCluster cluster) {
    LabServer leader = cluster.server(cluster.leader());
    leader.compact();
    return leader.disk().snapshot().state();
  }

  /** Our store without the methods of {@link ShrinkableStore}. */
  private static class KeepingStore implements Store {
    final PlainStore store;

    KeepingStore(StoreOutside outside) {
      store = new PlainStore(outside);
    }

    @Override
    public void request(Request request) {
      store.request(request);
    }

    @Override
    public void apply(String command) {
      store.apply(command);
    }

    @Override
    public String snapshot() {
      return store.snapshot();
    }

    @Override
    public void restore(String snapshot) {
      store.restore(snapshot);
    }
  }

  /** Throws if a client skips a number. */
  private static final class GaplessStore extends KeepingStore {
    private final Map<String, Integer> lastNumbers = new TreeMap<>();

    GaplessStore(StoreOutside outside) {
      super(outside);
    }

    @Override
    public void apply(String command) {
      String[] words = command.split(" ", -1);
      int number = Integer.parseInt(words[1]);
      if (number > lastNumbers.getOrDefault(words[0], 0) + 1) {
        throw new IllegalStateException("a number is missing before " + command);
      }
      lastNumbers.put(words[0], number);
      super.apply(command);
    }
  }

  /** Proposes a write only after a read has confirmed that its server leads. */
  private static class LateStore extends KeepingStore {
    private final StoreOutside outside;
    private final List<Request> waiting = new ArrayList<>();

    LateStore(StoreOutside outside) {
      super(outside);
      this.outside = outside;
    }

    @Override
    public void request(Request request) {
      waiting.add(request);
      outside.read(1);
    }

    @Override
    public void readable(int id) {
      waiting.forEach(store::request);
      waiting.clear();
    }
  }

  private static final class LateShrinkableStore extends LateStore implements ShrinkableStore {
    LateShrinkableStore(StoreOutside outside) {
      super(outside);
    }

    @Override
    public void removeSession(int client) {
      store.removeSession(client);
    }

    @Override
    public void removeKey(String key) {
      store.removeKey(key);
    }
  }
}
