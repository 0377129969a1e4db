package io.raftlessons.book;

import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.lesson5.PlainRaft;
import io.raftlessons.emptypage.lesson5.PlainStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The ticket shop with a store on each server. */
abstract class StoreShop extends Shop {
  static final Implementation OURS = Implementation.of(PlainRaft::new).withStore(PlainStore::new);

  final ShopHistory history = new ShopHistory();

  /** The servers that run and reach each other. */
  final List<ShopServer> up = new ArrayList<>(List.of(s0, s1, s2));

  private final Map<Integer, StoreServer> stores = new HashMap<>();

  /** Starts three servers. Server s0 leads term 1, and all have applied its no-op. */
  void open(Implementation code) {
    Implementation.Constructor withStore =
        (id, servers, saved, snapshot, server) -> {
          stores.put(id, new StoreServer(code, id, saved, snapshot, server));
          return stores.get(id).raft;
        };
    start(3, Implementation.of(withStore).guardedBy(code.guard()));
    elect(s0, 1, s1, s2);
    settle(s0);
  }

  StoreServer on(ShopServer server) {
    return stores.get(server.id);
  }

  /** Delivers the messages among the servers that are up. */
  void exchange() {
    talk(up.toArray(ShopServer[]::new));
  }

  /** Lets a leader commit its entries, and tell its followers of that. */
  void settle(ShopServer leader) {
    exchange();
    leader.heartbeat();
    exchange();
  }

  /** Takes s0 away, and lets s1 lead term 2. Server s0 still believes that it leads. */
  void replaceS0() {
    up.remove(s0);
    elect(s1, 2, s2);
    settle(s1);
  }

  /** Returns the guest list in a server's store, without asking Raft. */
  String guests(ShopServer server) {
    for (String part : on(server).store.snapshot().split(";")) {
      if (part.startsWith("guests ")) {
        return part.substring("guests ".length());
      }
    }
    return "";
  }
}
