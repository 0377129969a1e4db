package io.raftlessons.snapshots;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.StepObserver;
import io.raftlessons.membership.Configurations;
import io.raftlessons.membership.DoubtRule;
import io.raftlessons.runtime.CopyMark;
import io.raftlessons.sim.Nemesis;
import io.raftlessons.sim.Scenario;
import io.raftlessons.sim.SimHost;
import io.raftlessons.sim.SimRandom;
import io.raftlessons.sim.SimWorld;
import io.raftlessons.sim.Violation;
import io.raftlessons.wire.Envelope;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Simulates servers that keep {@link RaftBuilder#bootstrap} in their start-up code, while an
 * operator edits the list or disks are lost. One listed voter, the keeper, always has the data. So
 * no server may ever apply a command to an empty state again.
 */
final class FoundingRun implements Scenario.Run {
  private static final long MILLI = 1_000_000;
  private static final long LIVENESS_BOUND = 30_000 * MILLI;
  private static final List<String> IDS = List.of("n1", "n2", "n3", "n4", "n5", "n6", "n7");
  private static final String KEEPER = "n1";

  private final SimRandom random;
  private final SimWorld world;
  private final Map<String, ManualCluster.Stores> stores = new TreeMap<>();
  private final Map<String, Raft> rafts = new TreeMap<>();
  private final Map<String, ManualCluster.Lines> machines = new TreeMap<>();

  /** The list in the start-up code. */
  private List<String> founders;

  /** Whether the builder opens the servers. Otherwise a majority founds a group. */
  private boolean usesBuilder = true;

  private final boolean preVote;

  /** The first command that any server has applied, with its line break; "" before that. */
  private String firstLine = "";

  private int commands;

  FoundingRun(long seed) {
    random = new SimRandom(~seed);
    world = new SimWorld(seed, IDS, this::start, List.of());
    world.mayStop((id, cause) -> !id.equals(KEEPER) && isRefusedDisk(cause));
    founders = IDS.subList(0, random.chance(0.7) ? 3 : 5);
    preVote = random.chance(0.7);
  }

  private static boolean isRefusedDisk(Throwable cause) {
    return String.valueOf(cause).contains("refuses the disk of");
  }

  @Override
  public SimWorld world() {
    return world;
  }

  @Override
  public void play() {
    keepWriting();
    switch (random.nextInt(3)) {
      case 0 -> editList();
      case 1 -> loseDisks();
      default -> stopForgottenServerInItsTransfer();
    }
    founders.stream().filter(id -> !id.equals(KEEPER)).forEach(world::start);
    runAtMost(3_000);
    world.start(KEEPER);
    runWithFaults();
    runAtMost(2_000);
  }

  private void editList() {
    if (random.chance(0.3)) {
      founders = List.of(KEEPER);
    }
    runFirstGroup(founders);
    List<String> edited = new ArrayList<>(IDS.subList(founders.size(), IDS.size()).subList(0, 2));
    edited.add(KEEPER);
    founders = edited;
    world.note("the operator changes the list to " + founders);
    world.reach().count("edited list");
  }

  private void loseDisks() {
    runFirstGroup(founders);
    int kept = 1 + random.nextInt(founders.size() / 2);
    emptyDisks(founders.subList(kept, founders.size()));
    world.reach().count("lost majority");
  }

  /**
   * The first group has never met n3, so its disk is not recorded, and its vote counts. The keeper
   * gives it the id of the first group, and stops before it has sent its snapshot.
   */
  private void stopForgottenServerInItsTransfer() {
    founders = IDS.subList(0, 3);
    usesBuilder = false;
    runFirstGroup(founders.subList(0, 2));
    usesBuilder = true;
    emptyDisks(List.of("n2"));
    world.network().lose(KEEPER, "n3", Envelope::hasInstallSnapshot);
    world.start(KEEPER);
    world.start("n3");
    await("n3 does not follow", () -> world.core("n3") != null && follows("n3"));
    runAtMost(200);
    world.crash(KEEPER);
    world.network().healAll();
    world.reach().count("forgotten server stops in its transfer");
  }

  private boolean follows(String id) {
    return rafts.get(id).leader().orElse("").equals(KEEPER);
  }

  /** Founds a group despite faults, lets the keeper cut its log, and stops all servers. */
  private void runFirstGroup(List<String> present) {
    present.forEach(world::start);
    if (usesBuilder) {
      runWithFaults();
    }
    for (int snapshots = 0; snapshots < 2; snapshots++) {
      int written = commands;
      await("the group stalls", () -> lastCommandOfKeeper() > written);
      await("no snapshot", rafts.get(KEEPER).snapshot()::isDone);
    }
    runAtMost(500);
    IDS.forEach(world::crash);
    world.runUntil(world.now() + world.network().weather().maxLateness);
  }

  private int lastCommandOfKeeper() {
    String text = world.core(KEEPER) == null ? "" : machines.get(KEEPER).text();
    return text.lines().mapToInt(Integer::parseInt).max().orElse(0);
  }

  private void emptyDisks(List<String> ids) {
    world.note("the disks of " + ids + " are lost");
    ids.forEach(stores::remove);
  }

  private void runWithFaults() {
    Nemesis nemesis = new Nemesis(world);
    nemesis.start();
    runAtMost(3_000);
    world.runUntil(nemesis.stop());
  }

  private void keepWriting() {
    for (String id : IDS) {
      if (world.leads(id)) {
        var unused = rafts.get(id).apply(Integer.toString(++commands).getBytes(UTF_8));
      }
    }
    machines.forEach(this::requireFirstGroup);
    world.after(random.between(MILLI, 100 * MILLI), this::keepWriting);
  }

  private void requireFirstGroup(String id, ManualCluster.Lines machine) {
    String text = machine.text();
    if (firstLine.isEmpty()) {
      firstLine = text.substring(0, text.indexOf('\n') + 1);
    } else if (!text.isEmpty() && !text.startsWith(firstLine)) {
      world.violated(
          new Violation("OneFounding", id + " is in a second group:" + world.describe()));
    }
  }

  private void start(SimHost host, StepObserver observer) throws IOException {
    String id = host.id();
    ManualCluster.Stores own = stores.computeIfAbsent(id, absent -> new ManualCluster.Stores());
    if (founders.contains(id) && !Raft.hasExistingState(own.stable, own.log, own.snapshots)) {
      Raft.bootstrapCluster(own.stable, own.log, own.snapshots, Configurations.ofVoters(founders));
    }
    RaftConfig config = RaftConfig.builder(id).preVote(preVote).build();
    var noTrailingEntries = new SnapshotConfig(1_000, Duration.ofHours(1), 0, 1_024, 1L << 40);
    Raft.Setup setup = SnapshotParts.setup(config, noTrailingEntries, observer);
    Optional<DoubtRule> rule =
        usesBuilder ? Optional.of(new DoubtRule(CopyMark.NONE, Duration.ZERO)) : Optional.empty();
    Stores checked = Stores.checked(own.log, own.stable, own.snapshots);
    machines.put(id, new ManualCluster.Lines());
    rafts.put(id, new RaftWiring(setup, checked, host, rule).start(machines.get(id)));
  }

  private void runAtMost(long millis) {
    world.runUntil(world.now() + random.between(0, millis * MILLI));
  }

  private void await(String problem, BooleanSupplier done) {
    if (!world.runUntil(world.now() + LIVENESS_BOUND, done)) {
      throw new Violation("Liveness", problem + ":" + world.describe());
    }
  }
}
