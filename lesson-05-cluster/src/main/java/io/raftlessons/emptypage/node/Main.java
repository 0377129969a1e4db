package io.raftlessons.emptypage.node;

import static io.raftlessons.emptypage.server.Parts.create;
import static io.raftlessons.emptypage.server.Parts.mineOr;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlessons.emptypage.RaftServer;
import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.emptypage.archive.Archive;
import io.raftlessons.emptypage.lesson5.PlainArchive;
import io.raftlessons.emptypage.lesson5.PlainRaft;
import io.raftlessons.emptypage.lesson5.PlainStore;
import io.raftlessons.emptypage.network.Network;
import io.raftlessons.emptypage.network.PlainNetwork;
import io.raftlessons.emptypage.server.DataDirectory;
import io.raftlessons.emptypage.server.MainLoop;
import io.raftlessons.emptypage.server.Server;
import io.raftlessons.emptypage.snapshotfile.PlainSnapshotFile;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import io.raftlessons.emptypage.storage.PlainStorage;
import io.raftlessons.emptypage.storage.SavedState;
import io.raftlessons.wire.plain.Wire.Packet;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Runs one of the three servers of a replicated key-value store. Chapter 15 has the commands. */
public final class Main {
  static final int SERVERS = 3;
  static final Path DATA = Path.of(System.getProperty("data", "target/by-hand"));
  static final int HTTP_PORT = Integer.getInteger("port", 8001);
  static final int GRPC_PORT = HTTP_PORT + SERVERS;
  static final int S3_PORT = GRPC_PORT + SERVERS;
  private static final String USAGE =
      """
      Usage: java [-Ddata=target/by-hand] [-Dport=8001] ...Main COMMAND
        init     creates the files of all servers, from the bucket's snapshot if it has one
        run N    runs server 0, 1 or 2. The cluster needs 7 free ports, from -Dport on
        show N   prints what a stopped server has saved""";

  private Main() {}

  public static void main(String[] args) throws InterruptedException {
    try {
      switch (String.join(" ", args)) {
        case "init" -> init();
        case "run 0", "run 1", "run 2" -> run(Integer.parseInt(args[1]));
        case "show 0", "show 1", "show 2" -> show(Integer.parseInt(args[1]));
        case "--help" -> System.out.println(USAGE);
        default -> throw new IOException("unknown command '" + String.join(" ", args) + "'");
      }
    } catch (IOException | UncheckedIOException e) {
      System.err.println("Stopped: " + e.getMessage() + "\n" + USAGE);
      System.exit(1);
    } catch (RuntimeException | Error e) {
      e.printStackTrace();
      System.exit(1); // or the threads of HTTP would keep a server without Raft alive
    }
  }

  private static void run(int me) throws IOException, InterruptedException {
    MainLoop<Server> loop = new MainLoop<>();
    var peers = IntStream.range(0, SERVERS).mapToObj(peer -> local(GRPC_PORT + peer)).toList();
    Consumer<Packet> inbox = packet -> loop.offer(server -> server.receive(packet));
    SavedState disk = open(me, false).state();
    Network network = (Network) part(PlainNetwork.class, me, peers, inbox);
    Server server = new Server(me, network::send, disk, new Random());
    Snapshot snapshot = disk.snapshot();
    var raft = (RaftServer) part(PlainRaft.class, me, SERVERS, disk.saved(), snapshot, server);
    Node node = new Node(me, server);
    server.start(raft, node);
    Uploader uploader = new Uploader(archive());
    new HttpFront(node, loop).listen(local(HTTP_PORT + me));
    System.out.println("s" + me + " runs at http://127.0.0.1:" + (HTTP_PORT + me));
    loop.run(
        server,
        () -> {
          server.call(raft::tick);
          server.call(node::tick);
          server.tickSnapshots();
          uploader.offer(raft.isLeader() ? disk.snapshot() : DataDirectory.NO_SNAPSHOT);
        });
  }

  /** Creates the servers only if none exists, because a single new one could vote twice. */
  private static void init() throws IOException {
    if (IntStream.range(0, SERVERS).anyMatch(me -> Files.exists(DATA.resolve("s" + me)))) {
      throw new IOException(DATA + " already has a server. Run it, or choose another -Ddata");
    }
    var found = archive().restore().map(stored -> stored.state().getBytes(UTF_8));
    Snapshot snapshot = found.map(SavedState::decode).orElse(DataDirectory.NO_SNAPSHOT);
    for (int me = 0; me < SERVERS; me++) {
      try (DataDirectory files = open(me, true)) {
        files.state().save(new Saved(snapshot.term(), RaftServer.NOBODY, List.of()), snapshot);
      }
    }
    System.out.println("Created three servers with the state after entry " + snapshot.index());
  }

  private static void show(int me) throws IOException {
    try (DataDirectory files = open(me, false)) {
      System.out.println(files.state().snapshot() + "\n" + files.state().saved());
    }
  }

  private static DataDirectory open(int me, boolean isNew) throws IOException {
    Class<?> storage = mineOr(PlainStorage.class);
    Class<?> file = mineOr(PlainSnapshotFile.class);
    var names = Stream.of(storage, file, mineOr(PlainStore.class)).map(Class::getSimpleName);
    Path path = DATA.resolve("s" + me).resolve(String.join("-", names.toList()));
    System.out.println("Using " + path);
    return DataDirectory.open(path, storage, file, isNew);
  }

  private static Archive archive() throws IOException {
    Path file = DATA.resolve("s3/credentials");
    List<String> keys = Files.exists(file) ? Files.readAllLines(file) : List.of();
    if (keys.size() != 2) {
      throw new IOException(file + " must have a user and a password. Start LocalS3 first");
    }
    URI s3 = URI.create("http://127.0.0.1:" + S3_PORT);
    return (Archive) part(PlainArchive.class, new PlainBucket(s3, keys.get(0), keys.get(1)));
  }

  static Object part(Class<?> ours, Object... arguments) throws IOException {
    System.out.println("Using " + mineOr(ours).getSimpleName());
    return create(mineOr(ours), arguments);
  }

  private static InetSocketAddress local(int port) {
    return new InetSocketAddress("127.0.0.1", port);
  }
}
