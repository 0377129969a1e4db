package io.raftlessons.snapshots.sim;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.RaftCore;
import io.raftlessons.core.Role;
import io.raftlessons.core.StepObserver;
import io.raftlessons.membership.sim.MembershipChecks;
import io.raftlessons.membership.sim.SimGroup;
import io.raftlessons.membership.sim.SimMember;
import io.raftlessons.replication.sim.CountingMachine;
import io.raftlessons.replication.sim.SimStores;
import io.raftlessons.sim.Check;
import io.raftlessons.sim.SimHost;
import io.raftlessons.sim.SimRandom;
import io.raftlessons.sim.SimWorld;
import io.raftlessons.sim.Violation;
import io.raftlessons.snapshots.FileSnapshotStore;
import io.raftlessons.snapshots.Raft;
import io.raftlessons.snapshots.SnapshotConfig;
import io.raftlessons.snapshots.SnapshotDamagedException;
import io.raftlessons.snapshots.SnapshotStore;
import io.raftlessons.wire.SnapshotMeta;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The servers of this lesson in the simulation of lesson 3. */
final class SnapshotGroup implements SimGroup {
  /** The additional faults of a run. */
  enum Variant {
    PLAIN,
    SLOW_FOLLOWERS,
    DATABASES,
    SUBMIT
  }

  private static final long MILLI = 1_000_000;
  private static final long LIVENESS_BOUND = 20_000 * MILLI;

  /** How many rounds of snapshots a leader gets to shorten its log before the run fails. */
  private static final int ROUNDS_TO_SHORTEN = 3;

  /** The most nanoseconds from a leader's offer of a snapshot until a full follower refuses it. */
  private static final long OFFER_NANOS = 10 * MILLI;

  private final SnapshotScenario.Parts parts;
  private final Setting setting;
  private final SimWorld world;
  private final SimRandom random;
  private final SnapshotConfig bounds;
  private final FileSnapshotStore.Options files;
  private final boolean someoneComesLate;
  private final CommittedStates states;
  private final SnapshotChecks checks;
  private final SnapshotCalls calls;
  private final SnapshotFaults faults;
  private final boolean somebodyRestores;
  private final UserRestores restores;

  /** The faults of slow followers; null in runs without them. */
  private final @Nullable SlowFollowers slow;

  /** The databases of the state machines; null in runs without them. */
  private final @Nullable SimDatabases databases;

  /** The callers of submit; null in runs without them. */
  private final @Nullable Submitters submitters;

  SnapshotGroup(SnapshotScenario.Parts parts, Setting setting, Variant variant) {
    this.parts = parts;
    this.setting = setting;
    world = setting.world();
    random = world.splitRandom();
    bounds = draw(random);
    files =
        new FileSnapshotStore.Options(
            "",
            (int) random.between(1, 3),
            (int) random.between(64, 4096),
            random.between(256, 16_384));
    someoneComesLate = random.chance(0.4);
    somebodyRestores = random.chance(0.2);
    states = new CommittedStates(setting.logs());
    checks =
        new SnapshotChecks(
            world.reach(), setting.logs(), setting.checks(), setting.committed(), states);
    calls = new SnapshotCalls(world);
    faults = new SnapshotFaults(world, random.split(), setting, calls);
    restores = new UserRestores(world, random.split(), setting, states, calls);
    slow = variant == Variant.SLOW_FOLLOWERS ? new SlowFollowers(world) : null;
    submitters = variant == Variant.SUBMIT ? new Submitters(setting, states) : null;
    boolean durable = variant == Variant.DATABASES || (submitters != null && random.chance(0.4));
    databases = durable ? new SimDatabases(world) : null;
  }

  /**
   * Returns random limits. The limits are often so low that servers take and send snapshots all the
   * time.
   */
  private static SnapshotConfig draw(SimRandom random) {
    long threshold = random.between(1, random.chance(0.5) ? 20 : 200);
    Duration interval = Duration.ofNanos(random.between(2 * MILLI, 300 * MILLI));
    long trailing = random.chance(0.4) ? 0 : random.between(1, 60);
    int chunk = (int) random.between(32, random.chance(0.7) ? 300 : 8_192);
    long rate = random.chance(0.5) ? 1L << 40 : random.between(50_000, 1_000_000);
    return new SnapshotConfig(threshold, interval, trailing, chunk, rate);
  }

  /** Observes the snapshot store of a server until the server crashes. */
  private final class Watch implements CheckedSnapshotStore.Watch {
    private final String server;
    private boolean running;
    private long startedFrom;
    private long damaged;
    private long unreadable;

    Watch(String server) {
      this.server = server;
    }

    @Override
    public void published(SnapshotMeta meta, byte[] content, boolean received) {
      try {
        checks.published(server, meta, content, received);
      } catch (Violation broken) {
        // If the check threw an exception here, only the current snapshot would fail, and the run
        // would continue.
        world.violated(broken);
      }
    }

    @Override
    public void opened(SnapshotMeta meta) {
      startedFrom = running ? startedFrom : meta.getIndex();
    }

    @Override
    public void notOpened(String id, IOException why) {
      if (running) {
        world.reach().count("snapshot could not be read for a follower");
      } else if (why instanceof SnapshotDamagedException) {
        damaged++;
      } else {
        unreadable++;
      }
    }
  }

  @Override
  public SimMember start(
      SimHost host, SimStores.Opened stores, CountingMachine machine, StepObserver observer)
      throws IOException {
    String id = host.id();
    Watch watch = new Watch(id);
    SnapshotStore store = FileSnapshotStore.open(host.disk(), host::wallClockMillis, files);
    CheckedSnapshotStore snapshots =
        new CheckedSnapshotStore(slow == null ? store : slow.store(id, store), watch);
    watch.damaged += snapshots.damaged().size();
    Raft.Setup setup =
        new Raft.Setup(
            RaftConfig.defaults(id),
            setting.bounds(),
            bounds,
            parts.election(),
            parts.replication(),
            setting.watched(parts.reads()),
            setting.readOptions(),
            parts.membership(),
            parts.snapshots(),
            observer);
    CheckedMachine checked = new CheckedMachine(id, machine, states);
    long lastIndex = stores.log().lastIndex();
    Raft raft =
        Raft.create(
            setup,
            databases == null ? checked : databases.open(checked, lastIndex),
            stores.log(),
            stores.stable(),
            snapshots,
            host);
    watch.running = true;
    if (databases == null) {
      // A start deletes a log that ends before the usable snapshot. The next start then cannot tell
      // where that log ended, so the damage may still stop the server.
      if (stores.log().lastIndex() == lastIndex) {
        faults.started(id);
      }
    } else {
      // The server does not open a snapshot that its database includes. So damage may still stop
      // the server at a later start, when the database has lost writes.
      watch.startedFrom = raft.latestSnapshot().map(SnapshotMeta::getIndex).orElse(0L);
    }
    if (watch.damaged > 0) {
      world.reach().count("damaged snapshot skipped");
    }
    setting.starts(host, stores, watch.startedFrom);
    checks.checkStart(id, host, watch.startedFrom, watch.damaged + watch.unreadable == 0);
    if (submitters != null) {
      submitters.started(raft, machine);
    }
    return new RaftServer(raft, setting.readLevel());
  }

  @Override
  public List<Check> checks() {
    List<Check> all = new ArrayList<>(List.of(states, checks, calls, faults, restores));
    if (slow != null) {
      all.add(slow);
    }
    if (databases != null) {
      all.add(databases);
    }
    if (submitters != null) {
      all.add(submitters);
    }
    return all;
  }

  @Override
  public boolean mayStop(String server, Throwable cause) {
    return faults.mayStop(server, cause)
        || (slow != null && slow.restartAfterRefusedRestore(server, cause));
  }

  /**
   * {@inheritDoc} A member that is behind may still get a snapshot whose configuration contains no
   * disk ids. Such a member would accept the server with any disk.
   */
  @Override
  public boolean mayBeLost(String server) {
    return setting.checks().allKnowTheDiskOf(server, world::core);
  }

  @Override
  public void begin() {
    faults.begin();
    if (submitters != null) {
      world.after(0, submitters::callRepeatedly);
    }
    if (slow != null) {
      slow.begin();
    }
    if (somebodyRestores) {
      restores.begin();
    }
  }

  @Override
  public void stop() {
    faults.stop();
    restores.stop();
    if (slow != null) {
      slow.stop();
    }
  }

  @Override
  public void healed() {
    if (somebodyRestores) {
      restores.checkRestoreSucceeds();
    }
    letMemberFallBehind();
    if (submitters != null) {
      submitters.finish();
    }
  }

  /**
   * Cuts off a member until no log reaches back to its last entry. When it is connected again, it
   * gets a snapshot and must catch up with the others.
   */
  private void letMemberFallBehind() {
    String late = someoneComesLate || slow != null ? dispensableFollower() : "";
    if (late.isEmpty()) {
      return;
    }
    if (slow != null && somebodyRestores) {
      // A server stops if it applies a restore with a full disk, so apply all restores first.
      awaitCatchUp(late);
    }
    world.note(late + " is cut off until it needs a snapshot");
    cutOff(late);
    compactLogsPast(late, setting.logs().lastIndex(late));
    if (slow != null) {
      hasNoRoom(late, slow);
    }
    long before = world.reach().of("install finished");
    world.network().healAll();
    world.runUntil(
        world.now() + LIVENESS_BOUND,
        () -> setting.logs().handedOut(late) >= setting.logs().committed());
    if (world.reach().of("install finished") > before) {
      world.reach().count("late member received a snapshot");
    }
  }

  /** Waits until a member has handed all committed entries to its state machine. */
  private void awaitCatchUp(String member) {
    long committed = setting.logs().committed();
    long until = world.now() + LIVENESS_BOUND;
    if (!world.runUntil(until, () -> setting.logs().handedOut(member) >= committed)) {
      throw new Violation("Liveness", member + " does not catch up:" + world.describe());
    }
  }

  /** Lets the others write and take snapshots until no log reaches back to this index. */
  private void compactLogsPast(String late, long index) {
    long until = world.now() + LIVENESS_BOUND;
    long behind = index + bounds.trailing();
    for (int taken = 0; taken < files.retain(); taken++) {
      behind = Math.max(behind, setting.logs().committed()) + 2;
      without(late, until, behind);
    }
  }

  /**
   * Connects a member that needs a snapshot but cannot store one. The other members must not keep
   * their logs for this member.
   */
  private void hasNoRoom(String late, SlowFollowers slow) {
    slow.fill(late);
    long refused = world.reach().of("snapshot refused by a full disk");
    world.network().healAll();
    boolean asked =
        world.runUntil(
            world.now() + LIVENESS_BOUND,
            () -> world.reach().of("snapshot refused by a full disk") > refused);
    if (asked) {
      checkLogIsShortened(late, slow);
    }
    slow.clear(late);
  }

  /**
   * Checks that the leader deletes old log entries although a follower with a full disk lacks them.
   *
   * <p>The leader offers its snapshot to that follower again and again. The leader may keep the
   * entries during an offer, and while another member catches up. In both cases, this method
   * repeats the check, for at most {@link #ROUNDS_TO_SHORTEN} rounds.
   */
  private void checkLogIsShortened(String late, SlowFollowers slow) {
    for (int round = 1; ; round++) {
      long committed = setting.logs().committed();
      compactLogsPast(late, committed);
      Optional<String> keeper =
          world.ids().stream().filter(id -> leads(id) && slow.cutTo(id) < committed).findFirst();
      if (keeper.isEmpty()) {
        world.reach().count("log shortened although a follower waits for a snapshot");
        return;
      }
      long cut = slow.cutTo(keeper.get());
      List<String> catchingUp =
          setting.committed().members().stream()
              .filter(id -> !id.equals(late) && setting.logs().handedOut(id) < committed)
              .toList();
      if (round == ROUNDS_TO_SHORTEN || (catchingUp.isEmpty() && !awaitRefusedOffer(slow))) {
        throw new Violation(
            "LogIsBounded",
            String.format(
                Locale.ROOT,
                "%s keeps its log from entry %d on for %s, which cannot store a snapshot",
                keeper.get(),
                cut,
                late));
      }
      String reason = catchingUp.isEmpty() ? "an attempt to send a snapshot" : "a catch-up";
      world.reach().count("log kept during " + reason);
      catchingUp.forEach(this::awaitCatchUp);
    }
  }

  /** Returns whether the full follower refuses a snapshot within {@link #OFFER_NANOS} of now. */
  private boolean awaitRefusedOffer(SlowFollowers slow) {
    long now = world.now();
    return world.runUntil(now + OFFER_NANOS, () -> slow.lastRefusalAt() >= now - OFFER_NANOS);
  }

  /**
   * Waits until the others have committed {@code index} and have taken their snapshots. The
   * snapshot of a leader includes that index, even if its state machine is slow.
   */
  private void without(String late, long until, long index) {
    if (!world.runUntil(until, () -> hasLeaderHandedOut(index))) {
      throw new Violation("Liveness", "no write succeeds without " + late + ":" + world.describe());
    }
    calls.snapshotAllExcept(late, setting.members());
    List<String> others = new ArrayList<>(setting.committed().members());
    others.remove(late);
    if (!world.runUntil(until, () -> calls.allAnswered(others))) {
      throw new Violation("Liveness", "a call for a snapshot gets no answer:" + world.describe());
    }
  }

  private boolean hasLeaderHandedOut(long index) {
    return world.ids().stream().anyMatch(id -> leads(id) && setting.logs().handedOut(id) >= index);
  }

  private String dispensableFollower() {
    if (MembershipChecks.voters(setting.committed().latest()).size() < 3) {
      return "";
    }
    List<String> followers = new ArrayList<>(setting.committed().members());
    followers.removeIf(this::leads);
    return followers.get(random.nextInt(followers.size()));
  }

  private boolean leads(String id) {
    RaftCore core = world.core(id);
    return core != null && core.role() == Role.LEADER;
  }

  private void cutOff(String id) {
    for (String peer : world.ids()) {
      world.network().cut(peer, id);
      world.network().cut(id, peer);
    }
  }

  @Override
  public void end() {
    Collection<String> members = setting.committed().members();
    if (!world.runUntil(world.now() + LIVENESS_BOUND, () -> calls.allAnswered(members))) {
      throw new Violation(
          "EverybodyIsTold", "a call for a snapshot gets no answer:" + world.describe());
    }
    restores.end();
    if (submitters != null) {
      submitters.checkRefusals();
    }
  }
}
