package io.raftlessons.snapshots;

import static io.raftlessons.membership.ReadLevel.LINEARIZABLE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Role;
import io.raftlessons.membership.Configurations;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.runtime.GrpcOptions;
import io.raftlessons.runtime.GrpcTransport;
import io.raftlessons.runtime.NetworkTransport;
import io.raftlessons.runtime.TcpOptions;
import io.raftlessons.runtime.TcpTransport;
import java.io.BufferedReader;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** A server that counts commands. It answers each line of its standard input with a number. */
final class CounterProcess {
  static final List<String> IDS = List.of("a", "b", "c");
  static final String ANSWER = "@answer ";

  private static final String HOST = "127.0.0.1";
  private static final long CLUSTER = 1;
  private static final int CALLS_IN_FLIGHT = 8;
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private static final class Counter implements StateMachine {
    private long count;

    @Override
    public List<byte[]> apply(List<Command> batch) {
      count += batch.size();
      return Collections.nCopies(batch.size(), new byte[0]);
    }

    @Override
    public Snapshot snapshot() {
      long copy = count;
      return Snapshot.ofData(out -> out.writeLong(copy));
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      count = new DataInputStream(snapshot).readLong();
    }
  }

  private final Raft raft;
  private final Counter counter;
  private final AtomicLong acknowledged = new AtomicLong();
  private List<CompletableFuture<Void>> writers = List.of();
  private volatile boolean writing;

  private CounterProcess(Raft raft, Counter counter) {
    this.raft = raft;
    this.counter = counter;
  }

  /** Takes the transport, the id, the directory, and the port of each server. */
  public static void main(String[] args) throws IOException {
    String id = args[1];
    List<Integer> ports = Stream.of(args).skip(3).map(Integer::valueOf).toList();
    RaftBuilder builder =
        Raft.builder(RaftConfig.builder(id).cluster(CLUSTER).build())
            .transport(transport(args[0], id, ports))
            .bootstrap(Configurations.ofVoters(IDS));
    Counter counter = new Counter();
    try (Raft raft = builder.open(Path.of(args[2]), counter)) {
      CounterProcess process = new CounterProcess(raft, counter);
      BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, UTF_8));
      requests.lines().forEach(request -> System.out.println(ANSWER + process.answer(request)));
    }
  }

  private static NetworkTransport transport(String kind, String id, List<Integer> ports) {
    int port = ports.get(IDS.indexOf(id));
    NetworkTransport transport =
        kind.equals("grpc")
            ? new GrpcTransport(GrpcOptions.builder(id, CLUSTER).bind(HOST, port).build())
            : new TcpTransport(TcpOptions.builder(id, CLUSTER).bind(HOST, port).build());
    for (String peer : IDS) {
      if (!peer.equals(id)) {
        transport.addPeer(peer, HOST + ":" + ports.get(IDS.indexOf(peer)));
      }
    }
    return transport;
  }

  private long answer(String request) {
    return switch (request) {
      case "leads" -> raft.state() == Role.LEADER ? 1 : 0;
      case "count" -> raft.read(LINEARIZABLE, () -> counter.count, TIMEOUT).join();
      case "write" -> startWriters();
      case "acknowledged" -> acknowledged.get();
      case "finish" -> finishWriters();
      default -> throw new IllegalArgumentException("unknown request " + request);
    };
  }

  private long startWriters() {
    writing = true;
    writers = Stream.generate(this::writeRepeatedly).limit(CALLS_IN_FLIGHT).toList();
    return writers.size();
  }

  private CompletableFuture<Void> writeRepeatedly() {
    return raft.submit(new byte[1], TIMEOUT)
        .thenRun(acknowledged::incrementAndGet)
        .thenCompose(done -> writing ? writeRepeatedly() : CompletableFuture.completedFuture(null));
  }

  /** Waits for the open calls, and returns the number of all calls. None of them may fail. */
  private long finishWriters() {
    writing = false;
    writers.forEach(CompletableFuture::join);
    return acknowledged.getAndSet(0);
  }
}
