package io.raftlessons.replication;

import static io.raftlessons.core.CoreFixture.MS;
import static io.raftlessons.core.CoreFixture.hardState;
import static io.raftlessons.core.CoreFixture.servers;
import static io.raftlessons.core.CoreFixture.vote;
import static io.raftlessons.course.Expectations.expect;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftlessons.core.CoreFixture;
import io.raftlessons.core.Effect.SaveHardState;
import io.raftlessons.core.Effects;
import io.raftlessons.core.Electorate;
import io.raftlessons.core.Gate;
import io.raftlessons.core.Part;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.RaftCore;
import io.raftlessons.core.Role;
import io.raftlessons.core.Step;
import io.raftlessons.course.HarmlessFailure;
import io.raftlessons.election.Election;
import io.raftlessons.election.ElectionParts;
import io.raftlessons.wire.AppendEntries;
import io.raftlessons.wire.AppendEntriesReply;
import io.raftlessons.wire.Entry;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.Envelope.BodyCase;
import io.raftlessons.wire.HardState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * A server with an election and a replicated log. The test controls its time, network, disk and
 * state machine. Entries are durable only after {@link #persist}, and applied only after {@link
 * #applied}.
 *
 * <p>This test finds the known bug R03. For the bug hunt, put such tests into files {@code
 * My...Test.java}, next to {@code MyReplication}:
 *
 * <pre>{@code
 * class MyReceiverTest {
 *   private final ReplicationFixture f = ReplicationFixture.group(3).term(4).log(1, 1, 2).start();
 *
 *   @Test
 *   void heartbeatThatDoesNotFitIsRefused() {
 *     f.append(4, 3, 3, 0); // term 4, previous entry 3:3, committed up to 0
 *     assertThat(f.reply().getSuccess()).isFalse();
 *   }
 * }
 * }</pre>
 */
final class ReplicationFixture {
  /** The replication that is tested. */
  static final Replication.Factory FACTORY = ReplicationParts.REPLICATION;

  /** The reads that are tested. */
  static final Reads.Factory READS = ReplicationParts.READS;

  static final String NO_NOOP = "The new leader has appended no entry, but should append a no-op.";

  /** Settings of a test. By default the server is a voter of its group and has an empty log. */
  static final class Setup {
    private final int servers;
    private String id = "s1";
    private long term;
    private long[] terms = {};
    private ReplicationConfig bounds = ReplicationConfig.defaults();
    private Gate gate = Gate.OPEN;
    private List<Entry> entries = List.of();
    private Electorate electorate;

    private Setup(int servers) {
      this.servers = servers;
      electorate = Electorate.fixed(servers(servers));
    }

    Setup id(String id) {
      this.id = id;
      return this;
    }

    Setup term(long currentTerm) {
      term = currentTerm;
      return this;
    }

    /** Sets the log on disk by the terms of its entries. The first has index 1. */
    Setup log(long... terms) {
      this.terms = terms.clone();
      return this;
    }

    /** Sets the log on disk. */
    Setup stored(List<Entry> entries) {
      this.entries = entries;
      return this;
    }

    Setup bounds(ReplicationConfig bounds) {
      this.bounds = bounds;
      return this;
    }

    /** Sets the electorate for tests that change it. By default all servers are voters. */
    Setup electorate(Electorate electorate) {
      this.electorate = electorate;
      return this;
    }

    Setup gate(Gate gate) {
      this.gate = gate;
      return this;
    }

    ReplicationFixture start() {
      return new ReplicationFixture(this);
    }
  }

  final RaftCore core;
  final RaftLog log;
  final Replication replication;
  final Reads reads;
  final InmemLogStore store = new InmemLogStore();
  final ArrayDeque<LogWrite.WriteLog> unsynced = new ArrayDeque<>();

  /** All entries that were handed out to the state machine. */
  final List<Entry> handedOut = new ArrayList<>();

  /** All reads that were confirmed. */
  final List<ReadEffect.ReadReady> confirmedReads = new ArrayList<>();

  /** Events that a {@link LogListener} of a later lesson receives, such as "truncated 2". */
  final List<String> heard = new ArrayList<>();

  final ArrayDeque<LogEffect.LoadLog> loads = new ArrayDeque<>();
  long now = 10_000 * MS;
  long clockMillis = 1_000;
  Effects effects;

  /** The last AppendEntries that the server received, and its log and commitIndex before it. */
  private AppendEntries lastRequest = AppendEntries.getDefaultInstance();

  private long[] termsBefore = {};
  private long commitBefore;
  private final Election election;
  private HardState hardState;
  private final List<String> peers;

  static Setup group(int servers) {
    return new Setup(servers);
  }

  private ReplicationFixture(Setup setup) {
    RaftConfig config = RaftConfig.builder(setup.id).checkQuorum(false).build();
    Electorate electorate = setup.electorate;
    peers = servers(setup.servers).stream().filter(id -> !id.equals(setup.id)).toList();
    store.write(1, setup.terms.length > 0 ? log(setup.terms) : setup.entries);
    log = load(setup.bounds);
    election =
        ElectionParts.ELECTION.create(config, log, electorate, setup.gate, new SplittableRandom(1));
    replication =
        FACTORY.create(config, setup.bounds, log, electorate, setup.gate, () -> clockMillis);
    reads = READS.create(replication, electorate, setup.gate);
    hardState = hardState(Math.max(setup.term, log.lastTerm()), "");
    core =
        new RaftCore(
            config, hardState, List.of(election, replication, reads, new EventRecorder()), now);
    effects = core.onTime(now);
  }

  private final class EventRecorder implements Part, LogListener, PeerListener {
    @Override
    public Set<BodyCase> handles() {
      return EnumSet.noneOf(BodyCase.class);
    }

    @Override
    public void onMessage(Step step, Envelope message) {
      throw new IllegalArgumentException("not mine: " + message.getBodyCase());
    }

    @Override
    public void appended(Step step, List<Entry> entries) {
      heard.add("appended " + entries.stream().map(Entry::getIndex).toList());
    }

    @Override
    public void truncated(Step step, long from) {
      heard.add("truncated " + from);
    }

    @Override
    public void committed(Step step, long commitIndex) {
      heard.add("committed " + commitIndex);
    }

    @Override
    public void fellBehind(Step step, String peer) {
      heard.add("fellBehind " + peer);
    }
  }

  private RaftLog load(ReplicationConfig bounds) {
    try {
      return RaftLog.load(store, bounds.maxCachedBytes());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns an entry whose data is its index and term. */
  static Entry entry(long index, long term) {
    return Entry.newBuilder()
        .setIndex(index)
        .setTerm(term)
        .setData(ByteString.copyFromUtf8(index + ":" + term))
        .build();
  }

  /** Returns a log whose entries have these terms. */
  static List<Entry> log(long... terms) {
    List<Entry> entries = new ArrayList<>();
    for (int i = 0; i < terms.length; i++) {
      entries.add(entry(i + 1, terms[i]));
    }
    return entries;
  }

  /** Returns each entry as index:term, for the message of a failure. */
  static List<String> labels(List<Entry> entries) {
    return entries.stream().map(entry -> entry.getIndex() + ":" + entry.getTerm()).toList();
  }

  /** Returns the terms of the whole log. */
  List<Long> terms() {
    List<Long> terms = new ArrayList<>();
    for (long i = 1; i <= log.lastIndex(); i++) {
      terms.add(log.termAt(i));
    }
    return terms;
  }

  Effects receive(Envelope message) {
    if (message.hasAppendEntries()) {
      lastRequest = message.getAppendEntries();
      termsBefore =
          LongStream.rangeClosed(log.boundary() + 1, log.lastIndex()).map(log::termAt).toArray();
      commitBefore = replication.commitIndex();
    }
    return keep(core.onMessage(now, message));
  }

  /** Describes the last AppendEntries and the state that it met, for the message of a failure. */
  String got() {
    return String.format(
        Locale.ROOT,
        "%s had entries of the terms %s and commitIndex %d.\n"
            + "It got AppendEntries prevLog=%d:%d entries=%s leaderCommit=%d (index:term).",
        core.self(),
        Arrays.toString(termsBefore),
        commitBefore,
        lastRequest.getPrevLogIndex(),
        lastRequest.getPrevLogTerm(),
        labels(lastRequest.getEntriesList()),
        lastRequest.getLeaderCommit());
  }

  Effects step(Consumer<Step> call) {
    return keep(core.step(now, call));
  }

  /** Receives an AppendEntries from the leader s2. */
  Effects append(long term, long prevIndex, long prevTerm, long commit, Entry... entries) {
    return receive(appendEntries("s2", term, prevIndex, prevTerm, commit, List.of(entries)));
  }

  static Envelope appendEntries(
      String from, long term, long prevIndex, long prevTerm, long commit, List<Entry> entries) {
    AppendEntries request =
        AppendEntries.newBuilder()
            .setPrevLogIndex(prevIndex)
            .setPrevLogTerm(prevTerm)
            .setLeaderCommit(commit)
            .addAllEntries(entries)
            .setTime(1_000)
            .build();
    return CoreFixture.message(from, term, Envelope.newBuilder().setAppendEntries(request));
  }

  /** Receives an acknowledgement of a message with {@code count} entries after {@code prev}. */
  Effects success(String from, long prev, long count) {
    return receive(
        reply(
            from,
            AppendEntriesReply.newBuilder()
                .setSuccess(true)
                .setPrevLogIndex(prev)
                .setCount(count)));
  }

  /** Receives an acknowledgement of this server's whole log. */
  Effects hasAll(String from) {
    return success(from, log.lastIndex(), 0);
  }

  Effects rejection(String from, long prev, long hintIndex, long hintTerm) {
    return receive(
        reply(
            from,
            AppendEntriesReply.newBuilder()
                .setPrevLogIndex(prev)
                .setHintIndex(hintIndex)
                .setHintTerm(hintTerm)));
  }

  /** Receives the answer to a heartbeat that carried this read round. */
  Effects answersRound(String from, long round) {
    return receive(
        reply(
            from,
            AppendEntriesReply.newBuilder()
                .setSuccess(true)
                .setPrevLogIndex(log.lastIndex())
                .setReadRound(round)));
  }

  /** Starts all these reads in one step. */
  Effects read(long... requestIds) {
    return step(
        s -> {
          for (long id : requestIds) {
            reads.read(s, id);
          }
        });
  }

  /** Returns the answers to reads in the last step, in order. */
  List<ReadEffect> readAnswers() {
    return effects.list().stream()
        .filter(ReadEffect.class::isInstance)
        .map(ReadEffect.class::cast)
        .toList();
  }

  private Envelope reply(String from, AppendEntriesReply.Builder reply) {
    reply.setTime(clockMillis);
    return CoreFixture.message(
        from, core.currentTerm(), Envelope.newBuilder().setAppendEntriesReply(reply));
  }

  Proposal propose(String data) {
    return propose(ByteString.copyFromUtf8(data));
  }

  Proposal propose(int bytes) {
    return propose(ByteString.copyFrom(new byte[bytes]));
  }

  private Proposal propose(ByteString data) {
    Proposal[] answer = new Proposal[1];
    step(s -> answer[0] = replication.propose(s, Entry.Type.COMMAND, data));
    return answer[0];
  }

  /** Starts an election. The server's own vote is on disk afterwards. */
  void campaign() {
    step(s -> election.campaign(s, false));
    saved();
  }

  /** Wins an election with the votes of the peers. The no-op is not on disk yet. */
  ReplicationFixture lead() {
    campaign();
    for (String peer : peers) {
      if (core.role() == Role.CANDIDATE) {
        receive(vote(peer, core.currentTerm(), true));
      }
    }
    expect(core.self() + " campaigned and got all votes.", "Its role", core.role(), Role.LEADER);
    return this;
  }

  /** Wins an election. The no-op is committed and on every disk afterwards. */
  ReplicationFixture leadSettled() {
    lead().requireNoop();
    persist();
    for (String peer : peers) {
      // A wrong onSuccess must fail at the check that explains its mistake, and not in this set-up.
      replication.progress(peer).acknowledged(log.lastIndex());
      hasAll(peer);
    }
    HarmlessFailure.throwIfSetUpFailed(
        replication.commitIndex() < log.lastIndex(),
        "The first entry of the leader's term is on all disks, but the leader has not committed it.");
    return this;
  }

  /** Stops a test whose indexes assume that the new leader has appended its no-op. */
  ReplicationFixture requireNoop() {
    HarmlessFailure.throwIfSetUpFailed(log.lastTerm() != core.currentTerm(), NO_NOOP);
    return this;
  }

  private void saved() {
    HardState state = hardState;
    step(s -> election.persisted(s, state));
  }

  /** Completes all writes to the log. */
  Effects persist() {
    while (!unsynced.isEmpty()) {
      persistOne();
    }
    return effects;
  }

  /** Completes the oldest write to the log. */
  Effects persistOne() {
    LogWrite.WriteLog write = unsynced.remove();
    store.write(write.from(), write.entries());
    return step(s -> replication.persisted(s, write));
  }

  /** Reports that the machine has applied the log up to {@code index}. */
  Effects applied(long index) {
    return step(s -> replication.applied(s, index));
  }

  /** Lets time pass, by the monotonic clock and by the wall clock. */
  void pass(long millis) {
    now += millis * MS;
    clockMillis += millis;
  }

  /** Lets a heartbeat interval pass. */
  Effects heartbeat() {
    pass(50);
    return keep(core.onTime(now));
  }

  /** Answers the oldest request to read from disk. */
  Effects answerLoad() {
    LogEffect.LoadLog load = loads.remove();
    return loaded(load.peer(), load.from(), read(load));
  }

  Effects loaded(String peer, long from, List<Entry> entries) {
    return step(s -> replication.loaded(s, peer, from, entries));
  }

  private List<Entry> read(LogEffect.LoadLog load) {
    try {
      return store.read(load.from(), load.maxBytes());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the messages that the last step sent to a follower. */
  List<AppendEntries> sentTo(String peer) {
    return CoreFixture.sent(effects, BodyCase.APPEND_ENTRIES).stream()
        .filter(m -> m.getTo().equals(peer))
        .map(Envelope::getAppendEntries)
        .toList();
  }

  /** Returns the only message that the last step sent to a follower. */
  AppendEntries onlySentTo(String peer) {
    List<AppendEntries> sent = sentTo(peer);
    assertThat(sent)
        .withFailMessage(
            "In its last step, the leader sent %s AppendEntries to %s, but should send one.",
            sent.size(), peer)
        .hasSize(1);
    return sent.get(0);
  }

  /** Returns the only answer to an AppendEntries in the last step, without its time. */
  AppendEntriesReply reply() {
    return replyWithTime().toBuilder().clearTime().build();
  }

  /** Returns the time in the only answer to an AppendEntries in the last step. */
  long timeInReply() {
    return replyWithTime().getTime();
  }

  private AppendEntriesReply replyWithTime() {
    List<Envelope> replies = CoreFixture.sent(effects, BodyCase.APPEND_ENTRIES_REPLY);
    assertThat(replies)
        .withFailMessage(
            () -> got() + "\nIt sent " + replies.size() + " replies, but should send one.")
        .hasSize(1);
    return replies.get(0).getAppendEntriesReply();
  }

  List<Long> handedOutIndexes() {
    return handedOut.stream().map(Entry::getIndex).toList();
  }

  private Effects keep(Effects next) {
    next.of(SaveHardState.class).forEach(save -> hardState = save.state());
    unsynced.addAll(next.of(LogWrite.WriteLog.class));
    next.of(LogEffect.Apply.class).forEach(apply -> handedOut.addAll(apply.entries()));
    confirmedReads.addAll(next.of(ReadEffect.ReadReady.class));
    loads.addAll(next.of(LogEffect.LoadLog.class));
    effects = next;
    return next;
  }
}
