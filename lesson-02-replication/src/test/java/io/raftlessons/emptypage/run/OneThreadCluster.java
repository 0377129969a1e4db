package io.raftlessons.emptypage.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.ingress.Ingress;
import io.raftlessons.emptypage.snapshotfile.SnapshotFile;
import io.raftlessons.emptypage.storage.SavedState;
import io.raftlessons.emptypage.storage.Storage;
import io.raftlessons.emptypage.store.Store.Request;
import io.raftlessons.wire.plain.Wire.Packet;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Runs {@link LabServer}s on one thread, with disks and a network in memory. */
public final class OneThreadCluster {
  /** The reports of all servers, each after the name of its server. */
  final List<String> reports = new ArrayList<>();

  /** The number of the server that neither sends nor receives; -1 if all are connected. */
  public int isolated = -1;

  /** The size of all packets that did not arrive. */
  int lostBytes;

  /** Sees each packet that arrives. */
  public Consumer<Packet> observer = packet -> {};

  private final Program program;
  private final Implementation classes;
  private final Map<Integer, LabServer> servers = new TreeMap<>();
  private final Map<Integer, SavedState> disks = new HashMap<>();
  private final ArrayDeque<Map.Entry<Integer, Packet>> network = new ArrayDeque<>();
  private final Random random = new Random(1);
  private long millis;

  /** Starts three servers, and lets them elect a leader. */
  public OneThreadCluster(Program program, Implementation classes) throws IOException {
    this.program = program;
    this.classes = classes;
    for (int me = 0; me < 3; me++) {
      start(me);
    }
    tick(100);
  }

  /** Starts the nodes of lesson 5 with our Raft, our store and another ingress. */
  public static OneThreadCluster withIngress(Ingress.Factory ingress) throws Exception {
    Program program = new Program(5, true);
    Implementation ours = program.implementation();
    Implementation classes =
        new Implementation(
            ours.raft(), ours.store(), Optional.of(ingress), ours.archive(), ours.guard());
    return new OneThreadCluster(program, classes);
  }

  /** Starts a server, or restarts it from its disk. */
  public void start(int me) throws IOException {
    if (!disks.containsKey(me)) {
      NoFiles none = new NoFiles();
      disks.put(me, new SavedState(none, none));
    }
    LabServer.Environment environment =
        new LabServer.Environment(
            disks.get(me),
            (to, sent) -> network.add(Map.entry(to, sent)),
            line -> reports.add(Servers.name(me) + " " + line),
            random,
            () -> millis,
            name -> servers.containsKey(Servers.number(name)),
            () -> 1);
    servers.put(me, new LabServer(program, classes, me, environment));
  }

  /** Keeps nothing, because a restarted server gets the same {@link SavedState} again. */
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

  /** Lets ticks pass in which a server does not run, but keeps its memory. */
  public void pause(int number, int ticks) {
    LabServer server = servers.remove(number);
    tick(ticks);
    servers.put(number, server);
  }

  void kill(int number) {
    servers.remove(number);
  }

  public LabServer server(int number) {
    return Objects.requireNonNull(servers.get(number));
  }

  public int leader() {
    return servers.keySet().stream()
        .filter(number -> number != isolated && server(number).leaderTerm() != 0)
        .findFirst()
        .orElseThrow();
  }

  public int follower() {
    return (leader() + 1) % 3;
  }

  public void tick(int ticks) {
    for (int i = 0; i < ticks; i++) {
      millis += 10;
      for (LabServer server : servers.values()) {
        server.tickRaft();
        server.tickService();
        server.flush();
      }
      deliverPackets();
    }
  }

  /** Delivers the packets in the network, and those that they cause. No time passes. */
  public void deliverPackets() {
    while (!network.isEmpty()) {
      int to = network.element().getKey();
      Packet next = network.remove().getValue();
      if (servers.containsKey(to) && to != isolated && next.getFrom() != isolated) {
        observer.accept(next);
        server(to).receive(next);
        server(to).flush();
      } else {
        lostBytes += next.getSerializedSize();
      }
    }
  }

  /** Sends a request that names no client. */
  public CompletableFuture<Answer> request(int server, String method, String key, String value) {
    return request(server, new Request(HttpApi.NO_CLIENT, 0, method, key, value));
  }

  /** Sends a request, and lets up to two seconds pass until it is answered. */
  public CompletableFuture<Answer> request(int server, Request request) {
    return request(server, request, CallOptions.NONE);
  }

  public CompletableFuture<Answer> request(int server, Request request, CallOptions options) {
    CompletableFuture<Answer> answer = new CompletableFuture<>();
    server(server).submit(request, options, answer);
    for (int i = 0; i < 200 && !answer.isDone(); i++) {
      tick(1);
    }
    return answer;
  }

  /** Appends a word to the key "k", and returns the answer, which must come within two seconds. */
  public Answer append(int server, String word, String idempotencyKey) {
    Request request = new Request(HttpApi.NO_CLIENT, 0, "APPEND", "k", word);
    CallOptions options = new CallOptions(idempotencyKey, OptionalInt.empty());
    CompletableFuture<Answer> answer = request(server, request, options);
    assertThat(answer).isDone();
    return answer.join();
  }
}
