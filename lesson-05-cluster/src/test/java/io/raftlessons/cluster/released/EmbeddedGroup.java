package io.raftlessons.cluster.released;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.membership.Configurations;
import io.raftlessons.membership.ReadLevel;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.runtime.InmemTransport;
import io.raftlessons.snapshots.Raft;
import io.raftlessons.snapshots.RaftBuilder;
import io.raftlessons.snapshots.SnapshotSource;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A program that embeds the library. Its servers append each command to a text. */
final class EmbeddedGroup implements AutoCloseable {
  private static final List<String> IDS = List.of("s0", "s1", "s2");
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private static final class Text implements StateMachine {
    private String text = "";

    @Override
    public List<byte[]> apply(List<Command> batch) {
      batch.forEach(command -> text += new String(command.data(), UTF_8));
      return batch.stream().map(Command::data).toList();
    }

    @Override
    public Snapshot snapshot() {
      byte[] bytes = text.getBytes(UTF_8);
      return Snapshot.ofData(out -> out.write(bytes));
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      text = new String(snapshot.readAllBytes(), UTF_8);
    }
  }

  private final List<InmemTransport> transports = new ArrayList<>();
  private final List<Text> machines = new ArrayList<>();
  private final List<Raft> servers = new ArrayList<>();

  /**
   * Writes two groups into the directory that the argument names. {@code .ci/add-fixtures} runs
   * this method with the classes of a release.
   */
  public static void main(String[] arguments) throws IOException {
    Path imported = Path.of(arguments[0], "imported");
    try (EmbeddedGroup group = new EmbeddedGroup(Path.of(arguments[0], "bootstrapped"), 3)) {
      group.submit(0, "snapshot");
      Raft first = group.servers.get(0);
      String backup = first.snapshot().join().getId();
      for (String id : IDS) {
        try (SnapshotSource source = first.openSnapshot(backup).join()) {
          builder(id)
              .openFromBackup(imported.resolve(id), new Text(), source.meta(), source.stream())
              .close();
        }
      }
      group.submit(0, " one");
      group.submit(1, " two");
    }
    // The third importer has never met its group, so only the stored id lets it join later.
    try (EmbeddedGroup group = new EmbeddedGroup(imported, 2)) {
      group.submit(0, " one");
      group.submit(1, " two");
    }
  }

  /** Starts the first {@code count} of the three servers. */
  EmbeddedGroup(Path directory, int count) throws IOException {
    for (String id : IDS.subList(0, count)) {
      InmemTransport transport = new InmemTransport(id);
      for (InmemTransport other : transports) {
        other.connect(transport);
        transport.connect(other);
      }
      transports.add(transport);
      Text machine = new Text();
      machines.add(machine);
      servers.add(builder(id).transport(transport).open(directory.resolve(id), machine));
    }
  }

  private static RaftBuilder builder(String id) {
    return Raft.builder(RaftConfig.defaults(id))
        .bootstrap(Configurations.ofVoters(IDS))
        .transport(new InmemTransport(id));
  }

  void submit(int server, String text) {
    servers.get(server).submit(text.getBytes(UTF_8), TIMEOUT).join();
  }

  String read(int server) {
    return servers
        .get(server)
        .read(ReadLevel.LINEARIZABLE, () -> machines.get(server).text, TIMEOUT)
        .join();
  }

  @Override
  public void close() throws IOException {
    for (Raft server : servers) {
      server.close();
    }
  }
}
