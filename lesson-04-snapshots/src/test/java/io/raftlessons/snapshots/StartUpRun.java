package io.raftlessons.snapshots;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.StepObserver;
import io.raftlessons.membership.Configurations;
import io.raftlessons.membership.DoubtRule;
import io.raftlessons.sim.SimHost;
import io.raftlessons.sim.SimWorld;
import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.SnapshotMeta;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/** Three simulated servers, whose stores are prepared as a {@link RaftBuilder} prepares them. */
final class StartUpRun {
  static final List<String> IDS = List.of("a", "b", "c");
  static final long SECOND = 1_000_000_000;

  /** A backup with the content of a {@link ManualCluster.Lines}. */
  record Backup(String text, long index, long term) {
    static final Backup USUAL = new Backup("backup\n", 6, 2);
    static final Backup OF_RECOVERED_GROUP = new Backup("backup\n", 6, (1L << 33) + 3);
    static final Backup WITHOUT_INDEX = new Backup("backup\n", 0, 0);

    void importInto(Stores stores, Configuration first) throws IOException {
      byte[] content = text.getBytes(UTF_8);
      SnapshotMeta meta = BackupImportTest.metaOf(content, index).toBuilder().setTerm(term).build();
      new BackupImport(meta, new ByteArrayInputStream(content)).into(stores, first);
    }
  }

  /** The ways to start a server. "Listed" means a configuration of all three servers. */
  enum Way {
    EMPTY,
    BOOTSTRAP_ALONE,
    BOOTSTRAP_LISTED,
    IMPORT_ALONE,
    IMPORT_LISTED,
    IMPORT_OTHER_BACKUP,
    /** Opens the existing stores. A bootstrap makes no difference to a server with data. */
    DATA,
    RECOVER_ALONE,
    RECOVER_LISTED;

    boolean keepsData() {
      return this == DATA || this == RECOVER_ALONE || this == RECOVER_LISTED;
    }
  }

  final SimWorld world;

  /** Returns the rule of a server for a doubtful log, by the server's id; empty for none. */
  Function<String, Optional<DoubtRule>> rules = id -> Optional.empty();

  boolean preVote = true;

  private final Backup backup;
  private final Map<String, Way> ways = new TreeMap<>();
  private final Map<String, ManualCluster.Stores> stores = new TreeMap<>();
  private final Map<String, Raft> rafts = new TreeMap<>();
  private final Map<String, ManualCluster.Lines> machines = new TreeMap<>();
  private int commands;

  StartUpRun(long seed, Backup backup) {
    this.backup = backup;
    world = new SimWorld(seed, IDS, this::open, List.of());
    world.mayStop((id, cause) -> true); // The tests check the reasons.
  }

  void start(Way way, String... ids) {
    for (String id : ids) {
      if (!way.keepsData()) {
        stores.put(id, new ManualCluster.Stores());
      }
      ways.put(id, way);
      world.start(id);
    }
  }

  private void open(SimHost host, StepObserver observer) throws IOException {
    String id = host.id();
    ManualCluster.Stores own = stores.get(id);
    prepare(id, new Stores(own.log, own.stable, own.snapshots));
    RaftConfig config =
        RaftConfig.builder(id)
            .electionTimeout(Duration.ofMillis(500))
            .heartbeatInterval(Duration.ofMillis(150))
            .preVote(preVote)
            .build();
    var noTrailingEntries = new SnapshotConfig(1_000, Duration.ofHours(1), 0, 1_024, 1L << 40);
    Raft.Setup setup = SnapshotParts.setup(config, noTrailingEntries, observer);
    machines.put(id, new ManualCluster.Lines());
    Stores checked = Stores.checked(own.log, own.stable, own.snapshots);
    rafts.put(id, new RaftWiring(setup, checked, host, rules.apply(id)).start(machines.get(id)));
  }

  private void prepare(String id, Stores own) throws IOException {
    Way way = ways.get(id);
    Configuration members =
        switch (way) {
          case BOOTSTRAP_ALONE, IMPORT_ALONE, RECOVER_ALONE -> Configurations.ofVoters(List.of(id));
          default -> Configurations.ofVoters(IDS);
        };
    switch (way) {
      case EMPTY, DATA -> {}
      case BOOTSTRAP_ALONE, BOOTSTRAP_LISTED ->
          Raft.bootstrapCluster(own.stable(), own.log(), own.snapshots(), members);
      case IMPORT_ALONE, IMPORT_LISTED -> backup.importInto(own, members);
      case IMPORT_OTHER_BACKUP ->
          new Backup("other\n", backup.index(), backup.term()).importInto(own, members);
      case RECOVER_ALONE, RECOVER_LISTED ->
          Raft.recoverCluster(own.stable(), own.log(), own.snapshots(), members);
    }
  }

  /** Gives each leader a unique command in each second. */
  void write(int seconds) {
    for (int i = 0; i < seconds; i++) {
      for (String id : IDS) {
        if (leads(id)) {
          var unused = raft(id).apply(("command " + ++commands).getBytes(UTF_8));
        }
      }
      world.runUntil(world.now() + SECOND);
    }
  }

  boolean leads(String id) {
    return world.leads(id) && raft(id).failure().isEmpty();
  }

  void crashAll() {
    IDS.forEach(world::crash);
  }

  Raft raft(String id) {
    return rafts.get(id);
  }

  String text(String id) {
    return machines.get(id).text();
  }

  /** Opens the stores of a stopped server outside the simulation, so that a refusal is thrown. */
  void reopen(String id) throws IOException {
    ManualCluster alone = ManualCluster.empty();
    alone.stores.put(id, stores.get(id));
    alone.start(id);
  }
}
