package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.RaftServer;
import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import io.raftlessons.emptypage.store.Store.Request;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Starts the servers of one group, keeps their disks, and applies the rules of a stage to all that
 * they do. The caller carries their messages.
 */
public final class Referee {
  /** Receives what a server does, before the rules judge it. */
  public interface Listener {
    /** Receives a {@code Message}, an {@code InstallSnapshot} or a {@code Probe}. */
    void sent(int to, Object message);

    default void saved(Disk before, Disk disk) {}

    /** Receives a new snapshot before the referee judges it, so also a wrong one. */
    default void savesSnapshot(Snapshot snapshot) {}

    default void applied(int index, Entry entry) {}

    default void restored(Snapshot snapshot) {}

    /** Receives the answer to a request that a client waits for. */
    default void answered(Request request, String value, boolean isLost) {}
  }

  final Goal goal;

  /** The servers that are voters at the start, as bits. */
  final int firstVoters;

  final SnapshotRules snapshotRules = new SnapshotRules(this);
  final List<Rules> rules = new ArrayList<>();
  final NavigableMap<Integer, Term> terms = new TreeMap<>();

  /** The entries that any server has applied. */
  final List<Entry> committed = new ArrayList<>();

  /** Numbers of elected leaders, sent messages, proposed commands and calls to servers. */
  int leaders;

  int messages;
  int commands;
  int calls;

  /** The number of ordinary calls that would take as long as the long loops in all calls. */
  long extraCalls;

  /** The highest index that any server has saved. */
  private int longestSavedLog;

  final Implementation implementation;
  private final WatchedServer[] servers;
  private final Disk[] disks;
  private final Clients clients = new Clients();
  private final SplittableRandom[] randoms;

  private boolean isStrict;

  /**
   * The placeholder entry that each server has saved at position 0 of its log, if any. The log in
   * {@link #disk} omits the placeholder.
   */
  final Map<Integer, Entry> placeholders = new TreeMap<>();

  /** Receives each broken rule that only costs time. */
  private Consumer<BrokenRule> onSlowness =
      broken -> {
        throw broken;
      };

  /** The precautions of stage 6; null in other stages, and before {@link #applyPrecautions}. */
  @Nullable AnswerRules answerRules;

  /** The rules that {@link #goOnUntilHarm} puts in place of all others; null before that call. */
  @Nullable HarmRules harmRules;

  /** The result of the last {@link #term} call, which most calls ask for again. */
  private Term recent;

  /**
   * Creates the referee of some servers, of which the last {@link Goal#spareServers} are no voters.
   */
  public Referee(Implementation implementation, Goal goal, int size) {
    this.implementation = implementation;
    this.goal = goal;
    servers = new WatchedServer[size];
    disks = new Disk[size];
    Set<Integer> voters = new TreeSet<>();
    for (int server = 0; server < size - goal.spareServers(); server++) {
      voters.add(server);
    }
    firstVoters = Configurations.bits(voters);
    Saved empty = new Saved(0, RaftServer.NOBODY, List.of());
    Arrays.fill(disks, new Disk(empty, new Snapshot(0, 0, voters, ""), firstVoters));
    randoms = new SplittableRandom[size];
    for (int server = 0; server < size; server++) {
      randoms[server] = new SplittableRandom(server + 1L);
    }
    recent = new Term(0, size, firstVoters);
    terms.put(0, recent);
    rules.add(new ElectionRules(this));
    if (goal.hasCommands()) {
      rules.add(new ReplicationRules(this));
    }
    if (goal.hasCrashes()) {
      rules.add(new CrashRules(this));
    }
    if (goal.hasChanges()) {
      rules.add(new MemberRules(this));
    }
    if (goal.hasSnapshots()) {
      rules.add(snapshotRules);
    }
  }

  /** Adds the rules that are {@linkplain Rule#isPrecaution precautions}. */
  public void applyPrecautions() {
    isStrict = true;
    answerRules = goal.hasStore() ? new AnswerRules(this) : null;
  }

  /**
   * Replaces the rules about single steps by those that a user of Raft would notice.
   *
   * @return false, without a change, if a server has already led
   */
  public boolean goOnUntilHarm() {
    if (leaders > 0 || !committed.isEmpty()) {
      return false;
    }
    isStrict = false;
    answerRules = null;
    harmRules = new HarmRules(this);
    rules.clear();
    rules.add(harmRules);
    return true;
  }

  boolean judgesSingleSteps() {
    return harmRules == null;
  }

  /** Lets the servers go on after a mistake that only costs time, and passes the mistake on. */
  public void tolerateSlowness(Consumer<BrokenRule> receiver) {
    onSlowness = receiver;
  }

  /** Reports a broken rule that {@linkplain Rule#onlyCostsTime only costs time}. */
  void slow(BrokenRule broken) {
    if (judgesSingleSteps()) {
      onSlowness.accept(broken);
    }
  }

  boolean isStrict() {
    return isStrict;
  }

  /** Gives the disk of a server a higher term without a vote. The server must start afterwards. */
  public void storeTerm(int id, int term) {
    Disk disk = disks[id];
    save(id, new Saved(term, RaftServer.NOBODY, asSaved(id).log()), disk.snapshot());
  }

  /** Starts a server from its disk, in place of the one that ran before. */
  public void start(int id, Listener listener) {
    servers[id] = new WatchedServer(this, id, randoms[id], listener);
    servers[id].start(implementation);
  }

  public int size() {
    return servers.length;
  }

  public WatchedServer server(int id) {
    return servers[id];
  }

  public Clients clients() {
    return clients;
  }

  public Disk disk(int id) {
    return disks[id];
  }

  /** Returns the saved state of a server, with a log that begins at index 1. */
  public Saved saved(int id) {
    return disks[id].whole();
  }

  /** Returns the state exactly as a server has saved it. */
  Saved asSaved(int id) {
    Saved state = disks[id].afterSnapshot();
    Entry placeholder = placeholders.get(id);
    if (placeholder == null) {
      return state;
    }
    List<Entry> log = new ArrayList<>(state.log());
    log.add(0, placeholder);
    return new Saved(state.currentTerm(), state.votedFor(), log);
  }

  /** Returns the {@link Term#rank} of the last entry that a server has saved. */
  long rank(int id) {
    List<Entry> log = saved(id).log();
    return Term.rank(log.size(), log.isEmpty() ? 0 : log.get(log.size() - 1).term());
  }

  /** Returns the newest configuration that a server has saved, as bits. */
  public int voters(int id) {
    return disks[id].voters();
  }

  /** Returns the newest configuration that any server has applied, as bits. */
  public int appliedVoters() {
    return votersAt(committed, committed.size());
  }

  int votersAt(List<Entry> log, int index) {
    return goal.hasChanges() ? Configurations.votersAt(log, index, firstVoters) : firstVoters;
  }

  /** Returns "3 servers" while all servers are voters, and from stage 4 on names the voters. */
  String votersInWords(int voters) {
    return goal.hasChanges() ? "its voters " + Words.servers(voters) : size() + " servers";
  }

  /** Saves a state whose log follows a snapshot. The snapshot must be exact. */
  void save(int id, Saved state, Snapshot snapshot) {
    Saved whole = setPlaceholderAside(id, state, snapshot);
    if (snapshot.index() > 0) {
      List<Entry> log = new ArrayList<>(snapshot.index() + whole.log().size());
      log.addAll(committed.subList(0, snapshot.index()));
      log.addAll(whole.log());
      whole = new Saved(state.currentTerm(), state.votedFor(), log);
    }
    disks[id] = new Disk(whole, snapshot, votersAt(whole.log(), whole.log().size()));
    longestSavedLog = Math.max(longestSavedLog, whole.log().size());
  }

  /** Returns about how long any log has been. A server of stage 2 need not save its log. */
  int longestLog() {
    return Math.max(commands, longestSavedLog);
  }

  private Saved setPlaceholderAside(int id, Saved state, Snapshot snapshot) {
    List<Entry> log = state.log();
    // Only a save before the first leader proves that a solution uses placeholders.
    boolean mayHaveOne = leaders == 0 || !placeholders.isEmpty();
    if (!mayHaveOne || log.isEmpty() || log.get(0).term() > snapshot.term()) {
      placeholders.remove(id);
      return state;
    }
    placeholders.put(id, log.get(0));
    return new Saved(state.currentTerm(), state.votedFor(), log.subList(1, log.size()));
  }

  /** Returns a command that differs from all earlier ones. */
  public String nextCommand() {
    return "x" + (commands + 1);
  }

  /** Returns whether a command comes from {@link #nextCommand}. */
  static boolean isOwnCommand(@Nullable String command) {
    return command != null && command.startsWith("x");
  }

  Term term(int number) {
    if (recent.number != number) {
      recent = terms.computeIfAbsent(number, absent -> new Term(number, size(), firstVoters));
    }
    return recent;
  }

  /**
   * Notes that a server acts as the leader of a term.
   *
   * @param sent the request that the server sends; null if its {@code isLeader} returns true
   */
  void leads(WatchedServer server, Term term, @Nullable Object sent) {
    if (term.leader != server.id) {
      term.firstAppend = sent;
      rules.forEach(each -> each.elected(server, term));
      term.leader = server.id;
      leaders++;
    }
  }
}
