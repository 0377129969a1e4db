import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.*;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.membership.*;
import io.raftlessons.replication.*;
import io.raftlessons.runtime.*;
import io.raftlessons.snapshots.*;
import io.raftlessons.wire.*;
import java.io.*;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;

/**
 * A service that keeps short texts on several servers. Each server is a process that answers HTTP
 * requests.
 */
public final class Notes implements StateMachine {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  /** The texts by name. */
  private final Properties notes = new Properties();

  /**
   * Arguments: the server's id, its port for other servers, and "new" to create a group. The HTTP
   * port is higher by 1000.
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    String id = arguments[0];
    int port = Integer.parseInt(arguments[1]);
    var builder = Raft.builder(RaftConfig.hashicorpDefaults(id)).listen("127.0.0.1:" + port);
    if (arguments.length > 2) builder.bootstrap();
    var notes = new Notes();
    var raft = builder.open(Path.of("target", "notes", id), notes);
    var failed = new CountDownLatch(1);
    raft.observe(now -> now.failure().ifPresent(cause -> failed.countDown()));
    Runtime.getRuntime().addShutdownHook(new Thread(() -> raft.shutdownGracefully().join()));
    System.setProperty("sun.net.httpserver.maxReqHeaderSize", "16384"); // protects the heap
    var http = HttpServer.create(new InetSocketAddress("127.0.0.1", port + 1000), 0);
    http.setExecutor(Executors.newCachedThreadPool());
    http.createContext("/", request -> notes.answer(request, raft));
    http.start();
    failed.await(); // The server logs the cause.
    System.exit(1);
  }

  private void answer(HttpExchange http, Raft raft) throws IOException {
    String path = http.getRequestURI().getRawPath();
    try {
      var bytes = ByteBuffer.wrap(http.getRequestBody().readAllBytes());
      String body = UTF_8.newDecoder().decode(bytes).toString();
      Object result =
          call(raft, http.getRequestMethod(), path, body).get(LIMIT.toSeconds(), TimeUnit.SECONDS);
      send(http, result == null ? 404 : 200, Objects.requireNonNullElse(result, "not found"));
    } catch (CharacterCodingException e) {
      send(http, 400, "the body is not UTF-8");
    } catch (IllegalArgumentException e) {
      send(http, 400, e.getMessage());
    } catch (ExecutionException e) {
      var leader = Configurations.find(raft.getConfiguration().latest(), raft.leader().orElse(""));
      if (e.getCause() instanceof RaftException.NotLeader && leader != null) {
        var address = Address.parse(leader.getAddress());
        http.getResponseHeaders()
            .set("Location", "http://" + address.host() + ":" + (address.port() + 1000) + path);
        send(http, 307, "the leader is " + leader.getId());
      } else {
        send(http, 503, e.getCause());
      }
    } catch (TimeoutException | InterruptedException e) {
      send(http, 503, "no result yet; a change may still take effect");
    }
  }

  /** Returns the text of a note, the log index of a change, or the id of the next leader. */
  private CompletableFuture<?> call(Raft raft, String method, String path, String body) {
    int slash = path.lastIndexOf('/') + 1;
    String name = path.substring(slash);
    return switch (method + " " + path.substring(0, slash)) {
      case "GET /notes/" -> raft.read(ReadLevel.LINEARIZABLE, () -> notes.getProperty(name));
      case "PUT /notes/" ->
          raft.apply((name + " " + body).getBytes(UTF_8)).thenApply(Applied::index);
      case "PUT /members/" ->
          raft.addVoter(name, Address.parse(body).toString(), 0, LIMIT)
              .thenApply(ChangeResult::index);
      case "DELETE /members/" -> raft.removeServer(name, 0, LIMIT).thenApply(ChangeResult::index);
      case "PUT /leader/" -> raft.leadershipTransferToServer(name).thenApply(done -> name);
      case "POST /snapshots/" -> raft.snapshot().thenApply(SnapshotMeta::getIndex);
      default -> throw new IllegalArgumentException("unknown request: " + method + " " + path);
    };
  }

  private static void send(HttpExchange http, int status, Object answer) throws IOException {
    byte[] text = (answer + "\n").getBytes(UTF_8);
    http.sendResponseHeaders(status, text.length);
    http.getResponseBody().write(text);
    http.close();
  }

  @Override
  public List<byte[]> apply(List<Command> batch) {
    for (Command command : batch) {
      String[] note = new String(command.data(), UTF_8).split(" ", 2);
      // No name contains a slash, so later versions can add commands such as "/delete NAME".
      if (note.length < 2 || note[0].contains("/")) throw new UnknownCommandException(command);
      notes.setProperty(note[0], note[1]);
    }
    return Collections.nCopies(batch.size(), new byte[0]);
  }

  @Override
  public Snapshot snapshot() {
    var copy = (Properties) notes.clone();
    return out -> copy.store(out, null);
  }

  @Override
  public void restore(InputStream snapshot) throws IOException {
    notes.clear();
    notes.load(snapshot);
  }
}
