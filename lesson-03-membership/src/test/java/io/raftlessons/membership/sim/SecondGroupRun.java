package io.raftlessons.membership.sim;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.StepObserver;
import io.raftlessons.election.ElectionParts;
import io.raftlessons.membership.Configurations;
import io.raftlessons.membership.MembershipNode;
import io.raftlessons.membership.MembershipParts;
import io.raftlessons.membership.ReadOptions;
import io.raftlessons.replication.ReplicationParts;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.replication.sim.SimStores;
import io.raftlessons.sim.Nemesis;
import io.raftlessons.sim.Scenario;
import io.raftlessons.sim.SimHost;
import io.raftlessons.sim.SimRandom;
import io.raftlessons.sim.SimWorld;
import io.raftlessons.sim.Violation;
import io.raftlessons.wire.Entry;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Simulates an operator who stops a group at any moment, bootstraps it again, and forgets to empty
 * some disks. Any minority may have been absent from the first group.
 */
final class SecondGroupRun implements Scenario.Run {
  private static final long MILLI = 1_000_000;
  private static final long LIVENESS_BOUND = 20_000 * MILLI;
  private static final String RULE = "GroupsStayApart";

  /** The server that is not in the first configuration. */
  private static final String ADDED = "added";

  private final SimRandom random;
  private final SimWorld world;
  private final SimStores stores;
  private final List<String> voters;

  /** The latest start of each server. */
  private final Map<String, MembershipNode> nodes = new TreeMap<>();

  /** For each applied command, whether the state that it changed began with an old command. */
  private final Map<String, Boolean> isOfOldState = new TreeMap<>();

  /** The servers that have applied a new command. */
  private final Set<String> withNewCommand = new TreeSet<>();

  /** The committed old commands that each forgotten disk had; no key for a disk without any. */
  private final Map<String, Set<String>> kept = new TreeMap<>();

  private List<String> forgotten = List.of();

  /** The first word of the next command: "old" before the second bootstrap, then "new". */
  private String age = "old";

  private int commands;

  SecondGroupRun(long seed) {
    random = new SimRandom(~seed);
    voters = IntStream.rangeClosed(1, random.chance(0.7) ? 3 : 5).mapToObj(i -> "n" + i).toList();
    stores = new SimStores(random);
    List<String> ids = new ArrayList<>(voters);
    ids.add(ADDED);
    world = new SimWorld(seed, ids, this::start, List.of());
  }

  @Override
  public SimWorld world() {
    return world;
  }

  @Override
  public void play() {
    keepWriting();
    runFirstGroup();
    boolean returnsEarly = random.chance(0.3);
    forgotten = someVoters(returnsEarly ? 1 : 1 + random.nextInt(voters.size() / 2));
    world.note("the operator starts afresh, and forgets the disks of " + forgotten);
    age = "new";
    for (String id : votersExcept(forgotten)) {
      world.emptyDisk(id);
      world.start(id);
    }
    if (returnsEarly) {
      returnWhileSecondGroupForms();
    } else {
      returnToRunningGroup();
    }
    // Each start checks the log.
    forgotten.forEach(world::crash);
    forgotten.forEach(world::start);
    await("no restart", () -> forgotten.stream().allMatch(id -> world.core(id) != null));
  }

  private void runFirstGroup() {
    List<String> present = votersExcept(someVoters(random.nextInt(voters.size() / 2 + 1)));
    // Each further start raises the term above that of the second group.
    for (int starts = 1 + random.nextInt(3); starts > 0; starts--) {
      present.forEach(world::start);
      await("no leader", () -> !leader().isEmpty());
      runAtMost(random.chance(0.6) ? 40 : 2_500);
      present.forEach(world::crash);
    }
    world.runUntil(world.now() + world.network().weather().maxLateness);
  }

  /** The forgotten server may win the first election, and then refuses the emptied disks. */
  private void returnWhileSecondGroupForms() {
    world.mayStop(
        (id, cause) ->
            !kept.containsKey(id) && String.valueOf(cause).contains("refuses the disk of"));
    runAtMost(300);
    forgotten.forEach(world::start);
    world.runUntil(world.now() + 2_500 * MILLI);
  }

  private void returnToRunningGroup() {
    awaitNewCommand();
    if (random.chance(0.3)) {
      letAddedServerLead();
    }
    runAtMost(random.chance(0.6) ? 40 : 2_000);
    MembershipNode leader = nodes.get(leader());
    long term = leader.status().term();
    forgotten.forEach(world::start);
    world.runUntil(world.now() + 1_500 * MILLI);
    if (kept.keySet().containsAll(forgotten)) {
      world.reach().count("server with committed commands meets the second group");
      require(leader.status().term() == term, forgotten + " deposed " + leader.id());
      for (String id : forgotten) {
        String cause = leader.refusedMembers().get(id);
        require("it belongs to another group".equals(cause), id + " is refused with: " + cause);
      }
      Nemesis nemesis = new Nemesis(world);
      nemesis.start();
      runAtMost(2_000);
      world.runUntil(nemesis.stop());
    }
    awaitNewCommand();
  }

  private void letAddedServerLead() {
    world.start(ADDED);
    MembershipNode leader = nodes.get(leader());
    leader
        .addVoter(ADDED, ADDED, 0, Duration.ZERO)
        .thenRun(() -> leader.leadershipTransferToServer(ADDED));
    await(ADDED + " does not lead", () -> leader().equals(ADDED));
  }

  private void awaitNewCommand() {
    withNewCommand.clear();
    await("the second group stalls", () -> withNewCommand.containsAll(votersExcept(forgotten)));
  }

  private void keepWriting() {
    for (String id : world.ids()) {
      if (world.leads(id)) {
        nodes.get(id).apply((age + " " + ++commands).getBytes(UTF_8));
      }
    }
    long longestPause = random.chance(0.7) ? 5 : 100;
    world.after(random.between(MILLI, longestPause * MILLI), this::keepWriting);
  }

  private void start(SimHost host, StepObserver observer) throws IOException {
    String id = host.id();
    SimStores.Opened opened = stores.open(world, host);
    if (voters.contains(id) && !MembershipNode.hasExistingState(opened.stable(), opened.log())) {
      MembershipNode.bootstrapCluster(
          opened.stable(), opened.log(), Configurations.ofVoters(voters));
    }
    if (forgotten.contains(id)) {
      checkOldCommands(id, opened);
    }
    MembershipNode.Setup setup =
        new MembershipNode.Setup(
            RaftConfig.defaults(id),
            stores.bounds(),
            ElectionParts.ELECTION,
            ReplicationParts.REPLICATION,
            MembershipParts.READS,
            ReadOptions.DEFAULTS,
            MembershipParts.MEMBERSHIP,
            observer);
    nodes.put(
        id, MembershipNode.start(setup, opened.stable(), opened.log(), new Machine(id), host));
  }

  private void checkOldCommands(String id, SimStores.Opened opened) throws IOException {
    Set<String> committed = new TreeSet<>();
    for (long index = 1; index <= opened.log().lastIndex(); index++) {
      Entry entry = opened.log().read(index, 1).get(0);
      String command = entry.getData().toStringUtf8();
      if (command.startsWith("old") && isOfOldState.containsKey(command)) {
        committed.add(command);
      }
    }
    require(committed.containsAll(kept.getOrDefault(id, Set.of())), id + " has lost a command");
    if (!committed.isEmpty()) {
      kept.put(id, committed);
    }
  }

  /** Returns a server that leads; "" if none does. */
  private String leader() {
    return world.ids().stream().filter(world::leads).findFirst().orElse("");
  }

  private List<String> someVoters(int count) {
    List<String> chosen = new ArrayList<>(voters);
    while (chosen.size() > count) {
      chosen.remove(random.nextInt(chosen.size()));
    }
    return chosen;
  }

  private List<String> votersExcept(List<String> others) {
    return voters.stream().filter(id -> !others.contains(id)).toList();
  }

  private void runAtMost(long millis) {
    world.runUntil(world.now() + random.between(0, millis * MILLI));
  }

  private void await(String problem, BooleanSupplier done) {
    if (!world.runUntil(world.now() + LIVENESS_BOUND, done)) {
      throw new Violation("Liveness", problem + ":" + world.describe());
    }
  }

  private void require(boolean holds, String problem) {
    if (!holds) {
      throw new Violation(RULE, problem + ":" + world.describe());
    }
  }

  /** Checks that no command is applied to the states of both groups. */
  private final class Machine implements StateMachine {
    private final String id;

    /** The first command that this machine has applied; "" if there was none. */
    private String first = "";

    Machine(String id) {
      this.id = id;
    }

    @Override
    public List<byte[]> apply(List<Command> batch) {
      batch.forEach(command -> check(new String(command.data(), UTF_8)));
      return batch.stream().map(Command::data).toList();
    }

    private void check(String command) {
      if (first.isEmpty()) {
        first = command;
      }
      boolean isOld = first.startsWith("old");
      isOfOldState.putIfAbsent(command, isOld);
      if (isOfOldState.get(command) != isOld) {
        world.violated(new Violation(RULE, id + " applies " + command + " after " + first));
      }
      if (command.startsWith("new")) {
        withNewCommand.add(id);
      }
    }

    @Override
    public Snapshot snapshot() {
      throw new UnsupportedOperationException("lesson 3 has no snapshots");
    }

    @Override
    public void restore(InputStream snapshot) {
      throw new UnsupportedOperationException("lesson 3 has no snapshots");
    }
  }
}
