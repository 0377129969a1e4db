package io.raftlessons.membership;

import static io.raftlessons.core.CoreFixture.MS;
import static io.raftlessons.core.CoreFixture.servers;
import static io.raftlessons.course.Expectations.expect;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftlessons.core.CoreFixture;
import io.raftlessons.core.Effect.SaveHardState;
import io.raftlessons.core.Effects;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.RaftCore;
import io.raftlessons.core.Role;
import io.raftlessons.core.Step;
import io.raftlessons.election.Election;
import io.raftlessons.election.ElectionParts;
import io.raftlessons.membership.MembershipEffect.ChangeDone;
import io.raftlessons.membership.MembershipEffect.ChangeFailed;
import io.raftlessons.membership.MembershipEffect.ConfigurationChanged;
import io.raftlessons.membership.MembershipEffect.TransferDone;
import io.raftlessons.membership.MembershipEffect.TransferFailed;
import io.raftlessons.replication.InmemLogStore;
import io.raftlessons.replication.LogStart;
import io.raftlessons.replication.LogWrite;
import io.raftlessons.replication.Proposal;
import io.raftlessons.replication.RaftLog;
import io.raftlessons.replication.Replication;
import io.raftlessons.replication.ReplicationConfig;
import io.raftlessons.replication.ReplicationParts;
import io.raftlessons.wire.AppendEntries;
import io.raftlessons.wire.AppendEntriesReply;
import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.Entry;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.Envelope.BodyCase;
import io.raftlessons.wire.HardState;
import io.raftlessons.wire.RequestVoteReply;
import io.raftlessons.wire.Server;
import io.raftlessons.wire.StorageRefused;
import io.raftlessons.wire.TimeoutNow;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Server s1 with an election, a replicated log and a membership. The test controls time, network
 * and disk: nothing is durable before {@link #persist}. Unless a test says otherwise, server sN
 * keeps its state on disk N and has been started once.
 */
final class MembershipFixture {
  /** Creates the tested implementation of {@link Membership}. */
  static final Membership.Factory FACTORY = MembershipParts.MEMBERSHIP;

  /** A deadline that is never reached, for calls without a timeout. */
  static final long NEVER = Long.MAX_VALUE;

  /** The settings of a test. By default, the server has the first configuration in its log. */
  static final class Setup {
    private List<Entry> entries;
    private ReplicationConfig bounds = ReplicationConfig.defaults();
    private boolean checkQuorum;
    private long joined;
    private long term;
    private long startedAt = 10_000 * MS;

    private Setup(List<Entry> entries) {
      this.entries = entries;
    }

    /** Sets the time at which the server starts, in nanoseconds. */
    Setup startedAt(long time) {
      startedAt = time;
      return this;
    }

    /** Sets the log on disk. */
    Setup log(Entry... stored) {
      entries = List.of(stored);
      return this;
    }

    Setup bounds(ReplicationConfig bounds) {
      this.bounds = bounds;
      return this;
    }

    Setup checkQuorum() {
      checkQuorum = true;
      return this;
    }

    /** Sets the log index at which this server joined the group, as a leader has told it. */
    Setup joined(long index) {
      joined = index;
      return this;
    }

    Setup term(long currentTerm) {
      term = currentTerm;
      return this;
    }

    MembershipFixture start() {
      return new MembershipFixture(this);
    }
  }

  final RaftCore core;
  final RaftLog log;
  final ConfigurationHistory history;
  final Transfer transfer = new Transfer();
  final Replication replication;
  final Membership membership;
  final InmemLogStore store = new InmemLogStore();
  final ArrayDeque<LogWrite.WriteLog> unsynced = new ArrayDeque<>();
  private final List<Map<String, MemberRefusal>> reports = new ArrayList<>();

  /**
   * The configurations that were reported, oldest first, each as "latest index/committed index".
   */
  final List<String> announced = new ArrayList<>();

  long now;
  Effects effects;
  private final Election election;
  private final Map<Long, String> answers = new TreeMap<>();
  private HardState hardState;
  private long lastRequest;

  /** Returns the settings for a server of a bootstrapped group whose disks are all recorded. */
  static Setup group(int servers) {
    return new Setup(List.of(configuration(1, 1, voters(servers))));
  }

  /** Returns the settings for a group with this many voters, and a nonvoter as its last server. */
  static Setup groupWithNonvoter(int voters) {
    Configuration all = voters(voters).toBuilder().addServers(nonvoter("s" + (voters + 1))).build();
    return new Setup(List.of(configuration(1, 1, all)));
  }

  /** Returns the same settings as {@link #group}, but the disks are not recorded yet. */
  static Setup groupOfUnknownDisks(int servers) {
    return new Setup(List.of(configuration(1, 1, Configurations.ofVoters(servers(servers)))));
  }

  /** Returns the settings for a server without a configuration. */
  static Setup empty() {
    return new Setup(List.of());
  }

  private MembershipFixture(Setup setup) {
    now = setup.startedAt;
    RaftConfig config = RaftConfig.builder("s1").checkQuorum(setup.checkQuorum).build();
    store.write(1, setup.entries);
    HardState disk =
        HardState.newBuilder()
            .setStorage(diskOf("s1"))
            .setLife(life(1))
            .setJoined(setup.joined)
            .build();
    history = new ConfigurationHistory(disk);
    log = load(setup.bounds);
    hardState = disk.toBuilder().setCurrentTerm(Math.max(setup.term, log.lastTerm())).build();
    election =
        ElectionParts.ELECTION.create(config, log, history, transfer, new SplittableRandom(1));
    replication =
        ReplicationParts.REPLICATION.create(
            config, setup.bounds, log, history, transfer, () -> 1_000);
    membership = FACTORY.create(config, hardState, log, history, transfer, election, replication);
    core =
        new RaftCore(
            config,
            hardState,
            List.of(
                election,
                replication,
                ReplicationParts.READS.create(replication, history, transfer),
                membership),
            now);
    keep(core.onTime(now));
  }

  private RaftLog load(ReplicationConfig bounds) {
    try {
      return RaftLog.load(store, bounds.maxCachedBytes(), LogStart.BEGINNING, history::load);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns voter sN with disk N. */
  static Server voter(String id) {
    return Configurations.voter(id, id).toBuilder().setStorage(diskOf(id)).build();
  }

  /** Returns nonvoter sN with disk N. */
  static Server nonvoter(String id) {
    return Configurations.nonvoter(id, id).toBuilder().setStorage(diskOf(id)).build();
  }

  static Configuration configuration(Server... servers) {
    return Configuration.newBuilder().addAllServers(List.of(servers)).build();
  }

  static Configuration voters(int servers) {
    Configuration.Builder all = Configuration.newBuilder();
    servers(servers).forEach(id -> all.addServers(voter(id)));
    return all.build();
  }

  static Entry configuration(long index, long term, Configuration configuration) {
    return Entry.newBuilder()
        .setIndex(index)
        .setTerm(term)
        .setType(Entry.Type.CONFIGURATION)
        .setData(configuration.toByteString())
        .build();
  }

  static Entry command(long index, long term) {
    return Entry.newBuilder()
        .setIndex(index)
        .setTerm(term)
        .setData(ByteString.copyFromUtf8(index + ":" + term))
        .build();
  }

  private static long diskOf(String id) {
    return Long.parseLong(id.substring(1));
  }

  /**
   * Returns a message from the first start of a server on its own disk. The server has received
   * messages from the first start of s1.
   */
  static Envelope message(String from, long term, Envelope.Builder body) {
    return CoreFixture.message(
        from, term, body.setStorage(diskOf(from)).setLife(life(1)).setReceiverLife(life(1)));
  }

  Effects receive(Envelope message) {
    return keep(core.onMessage(now, message));
  }

  Effects step(Consumer<Step> call) {
    return keep(core.step(now, call));
  }

  /** Receives AppendEntries from s2, the leader of {@code term}. */
  Effects append(long term, long prevIndex, long prevTerm, long commit, Entry... entries) {
    AppendEntries request =
        AppendEntries.newBuilder()
            .setPrevLogIndex(prevIndex)
            .setPrevLogTerm(prevTerm)
            .setLeaderCommit(commit)
            .addAllEntries(List.of(entries))
            .build();
    return receive(message("s2", term, Envelope.newBuilder().setAppendEntries(request)));
  }

  /** Makes this server a follower of s2, which leads the next term. */
  Effects deposed() {
    return append(core.currentTerm() + 1, 0, 0, 0);
  }

  /** Receives an acknowledgement for the whole log. */
  Effects hasAll(String from) {
    return has(from, log.lastIndex());
  }

  Effects has(String from, long index) {
    return receive(success(from, index));
  }

  Envelope success(String from, long index) {
    AppendEntriesReply reply =
        AppendEntriesReply.newBuilder().setSuccess(true).setPrevLogIndex(index).build();
    return message(from, core.currentTerm(), Envelope.newBuilder().setAppendEntriesReply(reply));
  }

  /**
   * Returns a rejection from a follower that has no matching entry at {@code prev} and whose log
   * ends at {@code last}.
   */
  Envelope rejection(String from, long prev, long last) {
    AppendEntriesReply reply =
        AppendEntriesReply.newBuilder()
            .setPrevLogIndex(prev)
            .setHintIndex(0)
            .setHintTerm(0)
            .setLastIndex(last)
            .build();
    return message(from, core.currentTerm(), Envelope.newBuilder().setAppendEntriesReply(reply));
  }

  static Envelope vote(String from, long term) {
    RequestVoteReply reply = RequestVoteReply.newBuilder().setGranted(true).build();
    return message(from, term, Envelope.newBuilder().setRequestVoteReply(reply));
  }

  static Envelope timeoutNow(String from, long term) {
    return message(
        from, term, Envelope.newBuilder().setTimeoutNow(TimeoutNow.getDefaultInstance()));
  }

  /** Returns the id of the start with this number. The random part is always the same. */
  static long life(int number) {
    return ((long) number << 20) + 17;
  }

  /** Returns the same message, but from another disk or another start. */
  static Envelope from(Envelope message, long storage, int life) {
    return message.toBuilder().setStorage(storage).setLife(life(life)).build();
  }

  Proposal propose(String data) {
    Proposal[] answer = new Proposal[1];
    step(
        s -> answer[0] = replication.propose(s, Entry.Type.COMMAND, ByteString.copyFromUtf8(data)));
    return answer[0];
  }

  /** Starts an election. The server's own vote is on disk at once. */
  void campaign() {
    step(s -> election.campaign(s, false));
    saved();
  }

  /** Reports that the hard state is on disk. */
  void saved() {
    HardState state = hardState;
    step(s -> election.persisted(s, state));
  }

  private List<String> peers() {
    return history.members().stream().filter(id -> !id.equals("s1")).toList();
  }

  /** Starts an election and wins it with the votes of all voters. The no-op is not on disk yet. */
  MembershipFixture lead() {
    campaign();
    for (String peer : peers()) {
      if (core.role() == Role.CANDIDATE && history.votes(peer)) {
        receive(vote(peer, core.currentTerm()));
      }
    }
    assertThat(core.role())
        .withFailMessage(
            "s1 campaigned and got the vote of every voter that it knows.\n"
                + "It is %s, but should be LEADER.",
            core.role())
        .isEqualTo(Role.LEADER);
    return this;
  }

  /** Becomes leader and commits the no-op, which is then on every disk. */
  MembershipFixture leadSettled() {
    lead();
    replicate();
    expect(
        "All servers have the log of the new leader s1.",
        "Its commitIndex",
        replication.commitIndex(),
        log.lastIndex());
    return this;
  }

  /**
   * Replicates the current log to all followers. Entries that are appended during this call are not
   * replicated.
   */
  void replicate() {
    long last = log.lastIndex();
    persist();
    for (String peer : peers()) {
      if (core.role() == Role.LEADER) {
        has(peer, last);
      }
    }
  }

  /** Completes all pending writes to the log. */
  Effects persist() {
    while (!unsynced.isEmpty()) {
      LogWrite.WriteLog write = unsynced.remove();
      store.write(write.from(), write.entries());
      step(s -> replication.persisted(s, write));
    }
    return effects;
  }

  /** Lets time pass. */
  Effects pass(long nanos) {
    now += nanos;
    return keep(core.onTime(now));
  }

  /** Asks for a change, without a prevIndex and without a deadline. */
  long change(Change change) {
    return change(change, 0, NEVER);
  }

  long change(Change change, long prevIndex, long deadline) {
    long id = ++lastRequest;
    step(s -> membership.change(s, id, change, prevIndex, deadline));
    return id;
  }

  long addVoter(String id) {
    return change(new Change.AddVoter(id, id));
  }

  long addNonvoter(String id) {
    return change(new Change.AddNonvoter(id, id));
  }

  long demote(String id) {
    return change(new Change.DemoteVoter(id));
  }

  long remove(String id) {
    return change(new Change.RemoveServer(id));
  }

  long transferTo(String target) {
    long id = ++lastRequest;
    step(s -> membership.transfer(s, id, target));
    return id;
  }

  /** Returns the answer to a request as text; "" while the request is waiting. */
  String answer(long request) {
    return answers.getOrDefault(request, "");
  }

  /** Returns the newest configuration as text, for example "s1 s2 s3(nonvoter)". */
  String latest() {
    return Configurations.text(history.latest());
  }

  Server member(String id) {
    return requireNonNull(Configurations.find(history.latest(), id));
  }

  /** Returns the messages of this kind that the last step has sent. */
  List<Envelope> sent(BodyCase kind) {
    return CoreFixture.sent(effects, kind);
  }

  /** Returns the servers that the last step has told to start an election. */
  List<String> toldToCampaign() {
    return sent(BodyCase.TIMEOUT_NOW).stream().map(Envelope::getTo).toList();
  }

  /** Returns the refusals that the last step has sent, by the server that is refused. */
  Map<String, StorageRefused> refused() {
    Map<String, StorageRefused> refused = new TreeMap<>();
    sent(BodyCase.STORAGE_REFUSED).forEach(m -> refused.put(m.getTo(), m.getStorageRefused()));
    return refused;
  }

  /** Returns all reports about refused members that the operator has got, oldest first. */
  List<Map<String, MemberRefusal>> reports() {
    return reports;
  }

  /** Returns the newest hard state. */
  HardState hardState() {
    return hardState;
  }

  /** Returns why this server's disk was refused; "" if it was not refused. */
  String diskRefused() {
    return hardState.getRefused();
  }

  private Effects keep(Effects next) {
    next.of(MembershipEffect.DisksRefused.class).forEach(now -> reports.add(now.byMember()));
    next.of(SaveHardState.class).forEach(save -> hardState = save.state());
    unsynced.addAll(next.of(LogWrite.WriteLog.class));
    next.of(ConfigurationChanged.class)
        .forEach(c -> announced.add(c.latestIndex() + "/" + c.committedIndex()));
    next.of(ChangeDone.class)
        .forEach(
            done ->
                answer(
                    done.requestId(),
                    done.index()
                        + (done.logged() ? ": " : " unchanged: ")
                        + Configurations.text(done.configuration())));
    next.of(ChangeFailed.class)
        .forEach(
            failed ->
                answer(
                    failed.requestId(),
                    failed.reason()
                        + (failed.index() > 0
                            ? " (" + failed.reached() + " " + failed.index() + ")"
                            : "")
                        + ": "
                        + failed.why()));
    next.of(TransferDone.class).forEach(done -> answer(done.requestId(), "done"));
    next.of(TransferFailed.class)
        .forEach(failed -> answer(failed.requestId(), failed.reason() + ": " + failed.why()));
    effects = next;
    return next;
  }

  private void answer(long request, String text) {
    assertThat(answers.put(request, text))
        .withFailMessage("s1 answered request %s twice, but should answer it once.", request)
        .isNull();
  }
}
