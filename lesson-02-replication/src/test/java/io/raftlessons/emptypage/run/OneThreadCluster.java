package io.raftlessons.emptypage.run;

import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.store.Store.Request;
import io.raftlessons.runtime.Disk;
import io.raftlessons.wire.Envelope;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Runs {@link StoreServer}s on one thread, with disks and a network in memory. */
final class OneThreadCluster {
  /** The reports of all servers, each after the name of its server. */
  final List<String> reports = new ArrayList<>();

  /** The number of the server that neither sends nor receives; -1 if all are connected. */
  int isolated = -1;

  private final Program program;
  private final Implementation classes;
  private final Map<Integer, StoreServer> servers = new TreeMap<>();
  private final Map<Integer, Disk> disks = new HashMap<>();
  private final ArrayDeque<Envelope> network = new ArrayDeque<>();
  private final Random random = new Random(1);
  private long millis;

  /** Starts three servers, and lets them elect a leader. */
  OneThreadCluster(Program program, Implementation classes) throws IOException {
    this.program = program;
    this.classes = classes;
    for (int me = 0; me < 3; me++) {
      start(me);
    }
    tick(100);
  }

  /** Starts a server, or restarts it from its disk. */
  void start(int me) throws IOException {
    StoreServer.Environment environment =
        new StoreServer.Environment(
            disks.computeIfAbsent(me, JournalTest::simulatedDisk),
            sent -> network.add(sent.build()),
            line -> reports.add(Servers.name(me) + " " + line),
            random,
            () -> ++millis,
            name -> servers.containsKey(Servers.number(name)),
            () -> 1);
    servers.put(me, new StoreServer(program, classes, me, environment));
  }

  void kill(int number) {
    servers.remove(number);
  }

  StoreServer server(int number) {
    return Objects.requireNonNull(servers.get(number));
  }

  int leader() {
    return servers.keySet().stream()
        .filter(number -> number != isolated && server(number).leaderTerm() != 0)
        .findFirst()
        .orElseThrow();
  }

  int follower() {
    return (leader() + 1) % 3;
  }

  void tick(int ticks) {
    for (int i = 0; i < ticks; i++) {
      for (StoreServer server : servers.values()) {
        server.tickRaft();
        server.tickService();
      }
      while (!network.isEmpty()) {
        Envelope next = network.remove();
        int to = Servers.number(next.getTo());
        if (servers.containsKey(to)
            && to != isolated
            && Servers.number(next.getFrom()) != isolated) {
          server(to).receive(next);
        }
      }
    }
  }

  /** Sends a request that names no client. */
  CompletableFuture<Answer> request(int server, String method, String key, String value) {
    return request(server, new Request(HttpApi.NO_CLIENT, 0, method, key, value));
  }

  /** Sends a request, and lets up to two seconds pass until it is answered. */
  CompletableFuture<Answer> request(int server, Request request) {
    return request(server, request, CallOptions.NONE);
  }

  CompletableFuture<Answer> request(int server, Request request, CallOptions options) {
    CompletableFuture<Answer> answer = new CompletableFuture<>();
    server(server).submit(request, options, answer);
    for (int i = 0; i < 200 && !answer.isDone(); i++) {
      tick(1);
    }
    return answer;
  }
}
