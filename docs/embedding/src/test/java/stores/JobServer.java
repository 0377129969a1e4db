package stores;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.membership.Configurations;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.snapshots.Raft;
import io.raftlessons.snapshots.SnapshotConfig;
import io.raftlessons.wire.Configuration;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Semaphore;

/** A server on {@link SqliteStores} that submits jobs, and prints each acknowledged one. */
final class JobServer {
  static final String ACKNOWLEDGED = "acknowledged ";

  private static final int OPEN_CALLS = 4;

  /** A list of jobs. It recognizes no repeats, so a command that counts twice shows. */
  static final class Jobs implements StateMachine {
    final List<String> all = new ArrayList<>();

    @Override
    public List<byte[]> apply(List<Command> batch) {
      batch.forEach(command -> all.add(new String(command.data(), UTF_8)));
      return batch.stream().map(Command::data).toList();
    }

    @Override
    public Snapshot snapshot() {
      byte[] lines = String.join("\n", all).getBytes(UTF_8);
      return Snapshot.ofData(out -> out.write(lines));
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      all.clear();
      new String(snapshot.readAllBytes(), UTF_8).lines().forEach(all::add);
    }
  }

  private JobServer() {}

  /** Takes the directory of the group, the number of this server, and the addresses of all. */
  public static void main(String[] args) throws Exception {
    List<String> addresses = List.of(args).subList(2, args.length);
    Raft raft = open(Path.of(args[0]), Integer.parseInt(args[1]), addresses, new Jobs());
    raft.observe(status -> status.failure().ifPresent(cause -> System.exit(1)));
    // The server must not outlive a test that is killed.
    var unused =
        ProcessHandle.current().parent().orElseThrow().onExit().thenRun(() -> System.exit(1));
    Semaphore room = new Semaphore(OPEN_CALLS);
    while (true) {
      room.acquire();
      String job = UUID.randomUUID().toString();
      raft.submit(job.getBytes(UTF_8), Duration.ZERO)
          .thenRun(() -> System.out.println(ACKNOWLEDGED + job + "."))
          .whenComplete((none, failure) -> room.release());
    }
  }

  /** Opens a server that takes snapshots and cuts its log often. */
  static Raft open(Path group, int number, List<String> addresses, Jobs jobs) throws IOException {
    Configuration.Builder founders = Configuration.newBuilder();
    for (int i = 0; i < addresses.size(); i++) {
      founders.addServers(Configurations.voter("s" + i, addresses.get(i)));
    }
    SnapshotConfig often =
        SnapshotConfig.defaults()
            .withThreshold(50)
            .withTrailing(0)
            .withInterval(Duration.ofMillis(50));
    return Raft.builder(Raft.Setup.reference(RaftConfig.defaults("s" + number), often))
        .listen(addresses.get(number))
        .bootstrap(founders.build())
        .open(new SqliteStores(group.resolve("s" + number)), jobs);
  }
}
