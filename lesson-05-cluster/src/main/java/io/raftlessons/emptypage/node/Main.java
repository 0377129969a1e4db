package io.raftlessons.emptypage.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;

import io.raftlessons.emptypage.RaftServer;
import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.emptypage.archive.Archive;
import io.raftlessons.emptypage.lesson5.PlainArchive;
import io.raftlessons.emptypage.lesson5.PlainIngress;
import io.raftlessons.emptypage.lesson5.PlainRaft;
import io.raftlessons.emptypage.lesson5.PlainStore;
import io.raftlessons.emptypage.network.PlainNetwork;
import io.raftlessons.emptypage.server.MainLoop;
import io.raftlessons.emptypage.server.Server;
import io.raftlessons.emptypage.snapshotfile.PlainSnapshotFile;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import io.raftlessons.emptypage.storage.PlainStorage;
import io.raftlessons.emptypage.storage.SavedState;
import io.raftlessons.runtime.MapDbVolume;
import io.raftlessons.runtime.RealDisk;
import io.raftlessons.wire.plain.Wire.Packet;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Runs one of the three servers of a replicated key-value store. Chapter 15 has the commands. */
public final class Main {
  static final int SERVERS = 3;
  static final Path DATA = Path.of(System.getProperty("data", "target/by-hand"));
  static final int HTTP_PORT = Integer.getInteger("port", 8001);
  static final int GRPC_PORT = HTTP_PORT + SERVERS;
  static final int S3_PORT = GRPC_PORT + SERVERS;

  /** Names the classes that have written a server's files. Other classes cannot read the files. */
  private static final String FORMAT = "PlainStorage-PlainSnapshotFile-PlainStore";

  private static final String USAGE =
      """
      Usage: java [-Ddata=target/by-hand] [-Dport=8001] [-Dtick=MILLIS] ...Main COMMAND
        init     creates the files of all servers, from the bucket's snapshot if it has one
        run N    runs server 0, 1 or 2. The cluster needs 7 free ports, from -Dport on
        show N   prints what a stopped server has saved""";

  private Main() {}

  public static void main(String[] args) throws InterruptedException {
    try {
      switch (String.join(" ", args)) {
        case "init" -> init();
        case "run 0", "run 1", "run 2" -> run(Integer.parseInt(args[1]));
        case "show 0", "show 1", "show 2" -> {
          SavedState disk = open(Integer.parseInt(args[1]), false);
          System.out.println(disk.snapshot() + "\n" + disk.saved());
        }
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
    SavedState disk = open(me, false);
    MainLoop<Server> loop = new MainLoop<>();
    Server server = new Server(me, connect(me, loop), disk, new Random());
    RaftServer raft = new PlainRaft(me, SERVERS, disk.saved(), disk.snapshot(), server);
    HttpFront front = new HttpFront(server, loop);
    front.ingress = new PlainIngress(me, SERVERS, front);
    Node node = new Node(server, front);
    node.store = new PlainStore(node);
    server.start(raft, node);
    Uploader uploader = new Uploader(archive());
    front.listen(local(HTTP_PORT + me), node);
    System.out.println("s" + me + " runs at http://127.0.0.1:" + (HTTP_PORT + me));
    loop.run(
        server,
        () -> {
          server.tickRaft();
          server.call(node::tick);
          server.tickSnapshots();
          uploader.newest = raft.isLeader() ? disk.snapshot() : SavedState.NO_SNAPSHOT;
        });
  }

  /**
   * Starts the network. Ignores other clusters, whose leaders would overwrite this server's log.
   */
  private static BiConsumer<Integer, Packet> connect(int me, MainLoop<Server> loop)
      throws IOException {
    String cluster = Files.readString(existing(DATA.resolve("cluster-id")));
    AtomicBoolean warned = new AtomicBoolean();
    Consumer<Packet> inbox =
        packet -> {
          if (packet.getCluster().equals(cluster)) {
            loop.offer(server -> server.receive(packet));
          } else if (!warned.getAndSet(true)) {
            System.err.println("s" + packet.getFrom() + " belongs to another cluster. Stop it");
          }
        };
    var peers = IntStream.range(0, SERVERS).mapToObj(peer -> local(GRPC_PORT + peer)).toList();
    var network = new PlainNetwork(me, peers, inbox);
    return (to, packet) -> network.send(to, packet.toBuilder().setCluster(cluster).build());
  }

  /** Creates the servers only if none exists, because a single new one could vote twice. */
  private static void init() throws IOException {
    if (IntStream.range(0, SERVERS).anyMatch(me -> Files.exists(DATA.resolve("s" + me)))) {
      throw new IOException(DATA + " already has a server. Run it, or choose another -Ddata");
    }
    var found = archive().restore().map(stored -> stored.state().getBytes(UTF_8));
    Snapshot snapshot = found.map(SavedState::decode).orElse(SavedState.NO_SNAPSHOT);
    Files.writeString(DATA.resolve("cluster-id"), UUID.randomUUID().toString(), CREATE, SYNC);
    for (int me = 0; me < SERVERS; me++) {
      open(me, true).save(new Saved(snapshot.term(), RaftServer.NOBODY, List.of()), snapshot);
    }
    System.out.println("Created three servers with the state after entry " + snapshot.index());
  }

  /** Opens a server's files. Only a new server may lack them: any other would forget its vote. */
  private static SavedState open(int me, boolean isNew) throws IOException {
    Path path = DATA.resolve("s" + me).resolve(FORMAT);
    if (!isNew) {
      existing(path.resolve("raft.db"));
    }
    RealDisk disk = new RealDisk(path);
    try {
      var file = new PlainSnapshotFile(disk);
      if (!isNew && file.read().isEmpty()) {
        throw new IOException("the snapshot file is missing");
      }
      return new SavedState(new PlainStorage(MapDbVolume.open(disk, "raft.db")), file);
    } catch (IOException | RuntimeException | AssertionError e) { // MapDB throws all three
      throw new IOException("the files in " + path + " are damaged or in use: " + e, e);
    }
  }

  private static Path existing(Path path) throws IOException {
    if (!Files.exists(path)) {
      throw new IOException(path + " is missing. For a new cluster, run init with a new -Ddata");
    }
    return path;
  }

  private static Archive archive() throws IOException {
    Path file = DATA.resolve("s3/credentials");
    List<String> keys = Files.exists(file) ? Files.readAllLines(file) : List.of();
    if (keys.size() != 2) {
      throw new IOException(file + " must have a user and a password. Start LocalS3 first");
    }
    URI s3 = URI.create("http://127.0.0.1:" + S3_PORT);
    return new PlainArchive(new PlainBucket(s3, keys.get(0), keys.get(1)));
  }

  private static InetSocketAddress local(int port) {
    return new InetSocketAddress("127.0.0.1", port);
  }
}
