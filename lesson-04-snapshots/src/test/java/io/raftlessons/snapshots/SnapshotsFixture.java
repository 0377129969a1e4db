package io.raftlessons.snapshots;

import static io.raftlessons.core.CoreFixture.MS;
import static io.raftlessons.core.CoreFixture.servers;

import com.google.protobuf.ByteString;
import io.raftlessons.core.CoreFixture;
import io.raftlessons.core.Effect;
import io.raftlessons.core.Effect.SaveHardState;
import io.raftlessons.core.Effects;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.RaftCore;
import io.raftlessons.core.Role;
import io.raftlessons.core.Step;
import io.raftlessons.course.Expectations;
import io.raftlessons.course.HarmlessFailure;
import io.raftlessons.election.Election;
import io.raftlessons.election.ElectionParts;
import io.raftlessons.membership.ConfigurationHistory;
import io.raftlessons.membership.Configurations;
import io.raftlessons.membership.Membership;
import io.raftlessons.membership.MembershipParts;
import io.raftlessons.membership.Transfer;
import io.raftlessons.replication.InmemLogStore;
import io.raftlessons.replication.LogEffect;
import io.raftlessons.replication.LogStart;
import io.raftlessons.replication.LogWrite;
import io.raftlessons.replication.RaftLog;
import io.raftlessons.replication.Replication;
import io.raftlessons.replication.ReplicationConfig;
import io.raftlessons.replication.ReplicationParts;
import io.raftlessons.snapshots.SnapshotEffect.LoadChunk;
import io.raftlessons.snapshots.SnapshotEffect.StoreChunk;
import io.raftlessons.wire.AppendEntries;
import io.raftlessons.wire.AppendEntriesReply;
import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.Entry;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.Envelope.BodyCase;
import io.raftlessons.wire.HardState;
import io.raftlessons.wire.InstallSnapshot;
import io.raftlessons.wire.InstallSnapshotReply;
import io.raftlessons.wire.RequestVoteReply;
import io.raftlessons.wire.SnapshotMeta;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * Server s1 of a group of three, with the parts of all four lessons. The test controls time,
 * network and disk. The log starts with the configuration. Chunks have three bytes.
 */
final class SnapshotsFixture {
  /** Creates the tested implementation of {@link Snapshots}. */
  static final Snapshots.Factory FACTORY = SnapshotParts.SNAPSHOTS;

  static final Configuration GROUP = Configurations.ofVoters(servers(3));
  static final ByteString CONTENT = ByteString.copyFromUtf8("abcdefg");
  private static final SnapshotConfig BOUNDS =
      new SnapshotConfig(100, Duration.ofSeconds(1), 0, 3, 1L << 40);

  final RaftCore core;
  final RaftLog log;
  final ConfigurationHistory history;
  final Replication replication;
  final Membership membership;
  final Snapshots snapshots;
  final ArrayDeque<LogWrite.WriteLog> unsynced = new ArrayDeque<>();
  long now = 10_000 * MS;
  Effects effects;
  private final Election election;
  private HardState hardState;

  /** The state of s1 before the last step, and the event of that step, in sentences. */
  private String got = "s1 has started.";

  /**
   * Returns a server with a log.
   *
   * @param terms the terms of the entries after the configuration, which is entry 1 of term 1
   */
  static SnapshotsFixture start(long... terms) {
    return start(BOUNDS, terms);
  }

  static SnapshotsFixture start(SnapshotConfig bounds, long... terms) {
    List<Entry> entries = new ArrayList<>();
    entries.add(configuration(1, 1));
    for (int i = 0; i < terms.length; i++) {
      entries.add(entry(i + 2, terms[i]));
    }
    return new SnapshotsFixture(bounds, entries);
  }

  /** Returns a server with an empty log. */
  static SnapshotsFixture empty() {
    return new SnapshotsFixture(BOUNDS, List.of());
  }

  /** Returns a server of a group that also has the nonvoter s4. */
  static SnapshotsFixture withNonvoter() {
    Configuration all = GROUP.toBuilder().addServers(Configurations.nonvoter("s4", "s4")).build();
    Entry first = configuration(1, 1).toBuilder().setData(all.toByteString()).build();
    return new SnapshotsFixture(BOUNDS, List.of(first));
  }

  /** Returns s1 as the leader of four voters. It has begun to send its snapshot to s2. */
  static SnapshotsFixture leaderOfFour() {
    Configuration four = Configurations.ofVoters(servers(4));
    Entry first = configuration(1, 1).toBuilder().setData(four.toByteString()).build();
    return new SnapshotsFixture(BOUNDS, List.of(first)).leadWithSnapshot(List.of("s3", "s4"));
  }

  private SnapshotsFixture(SnapshotConfig bounds, List<Entry> entries) {
    RaftConfig config = RaftConfig.builder("s1").checkQuorum(false).build();
    InmemLogStore store = new InmemLogStore();
    store.write(1, entries);
    hardState = HardState.newBuilder().setStorage(1).setLife(1 << 20).build();
    history = new ConfigurationHistory(hardState);
    try {
      log = RaftLog.load(store, 1 << 20, LogStart.BEGINNING, history::load);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    hardState = hardState.toBuilder().setCurrentTerm(log.lastTerm()).build();
    Transfer transfer = new Transfer();
    election =
        ElectionParts.ELECTION.create(config, log, history, transfer, new SplittableRandom(1));
    replication =
        ReplicationParts.REPLICATION.create(
            config, ReplicationConfig.defaults(), log, history, transfer, () -> 1_000);
    membership =
        MembershipParts.MEMBERSHIP.create(
            config, hardState, log, history, transfer, election, replication);
    snapshots = FACTORY.create(config, bounds, Optional.empty(), history, replication, membership);
    core =
        new RaftCore(
            config,
            hardState,
            List.of(
                election,
                replication,
                ReplicationParts.READS.create(replication, history, transfer),
                membership,
                snapshots),
            now);
    keep(core.onTime(now));
  }

  /** Returns an entry with the configuration {@link #GROUP}. */
  static Entry configuration(long index, long term) {
    return Entry.newBuilder()
        .setIndex(index)
        .setTerm(term)
        .setType(Entry.Type.CONFIGURATION)
        .setData(GROUP.toByteString())
        .build();
  }

  static Entry entry(long index, long term) {
    return Entry.newBuilder()
        .setIndex(index)
        .setTerm(term)
        .setData(ByteString.copyFromUtf8(index + ":" + term))
        .build();
  }

  /** Returns the metadata of a snapshot with the content {@link #CONTENT}. */
  static SnapshotMeta meta(long index, long term) {
    return SnapshotMeta.newBuilder()
        .setId(term + "-" + index)
        .setIndex(index)
        .setTerm(term)
        .setConfiguration(GROUP)
        .setConfigurationIndex(1)
        .setSize(CONTENT.size())
        .setChecksum(7)
        .build();
  }

  Effects receive(Envelope message) {
    note(inWords(message));
    return keep(core.onMessage(now, message));
  }

  Effects step(Consumer<Step> call) {
    return step("The test called it directly", call);
  }

  /**
   * Runs a step.
   *
   * @param event the sentence for {@link #got}, without its period
   */
  Effects step(String event, Consumer<Step> call) {
    note(event);
    return keep(core.step(now, call));
  }

  Effects pass(long nanos) {
    note("Then " + nanos / MS + " ms passed");
    now += nanos;
    return keep(core.onTime(now));
  }

  /** Returns the state of s1 before the last step and the event of that step, for a failure. */
  String got() {
    return got;
  }

  /** Fails the test with a description of the last step if two values differ. */
  void expect(String subject, Object actual, Object expected) {
    Expectations.expect(got, subject, actual, expected);
  }

  void expect(String subject, long actual, long expected) {
    Expectations.expect(got, subject, actual, expected);
  }

  /** Fails the test unless the last step has this many effects of a kind. */
  void expectEffects(Class<? extends Effect> kind, int count) {
    String counted =
        switch (kind.getSimpleName()) {
          case "LoadChunk" -> "chunks that it reads from its disk";
          case "StoreChunk" -> "chunks that it writes";
          case "Restore" -> "snapshots that it begins to restore";
          case "ResetLog" -> "times that it discards its whole log";
          case "TakeAnother" -> "new snapshots that it asks its state machine for";
          default -> "its " + kind.getSimpleName() + " effects";
        };
    expect("The number of " + counted, effects.of(kind).size(), count);
  }

  /** Fails the test unless the last step has applied exactly these entries. */
  void expectApplied(Entry... entries) {
    List<Entry> applied = new ArrayList<>();
    effects.of(LogEffect.Apply.class).forEach(apply -> applied.addAll(apply.entries()));
    expect("The list of entries that it applies", inWords(applied), inWords(List.of(entries)));
    expect(
        "The content of these entries",
        applied.equals(List.of(entries)) ? "unchanged" : "changed",
        "unchanged");
  }

  /** Fails the test unless two snapshots have the same metadata. */
  void expectSnapshot(String subject, SnapshotMeta actual, SnapshotMeta expected) {
    expect(subject, actual.getId(), expected.getId());
    expect(
        "The metadata of that snapshot",
        actual.equals(expected) ? "unchanged" : "changed",
        "unchanged");
  }

  void expectNewest(SnapshotMeta expected) {
    SnapshotMeta newest = snapshots.latest().orElse(SnapshotMeta.getDefaultInstance());
    expectSnapshot("Its newest snapshot", newest, expected);
  }

  private void note(String event) {
    String sent =
        snapshots.sending().containsKey("s2")
            ? " It was sending " + inWords(snapshots.sending().get("s2").meta()) + " to s2."
            : "";
    got =
        String.format(
            Locale.ROOT,
            "s1 was a %s with last index %d and commitIndex %d.%s\n%s.",
            core.role().name().toLowerCase(Locale.ROOT),
            log.lastIndex(),
            replication.commitIndex(),
            sent,
            event);
  }

  private static String inWords(Envelope message) {
    InstallSnapshot install = message.getInstallSnapshot();
    InstallSnapshotReply reply = message.getInstallSnapshotReply();
    AppendEntries append = message.getAppendEntries();
    String body =
        switch (message.getBodyCase()) {
          case INSTALL_SNAPSHOT ->
              inWords(install.getMeta(), install.getOffset(), install.getData().size());
          case INSTALL_SNAPSHOT_REPLY ->
              reply.getNotStored().isEmpty()
                  ? String.format(
                      Locale.ROOT,
                      "the answer offset=%d installed=%s about snapshot \"%s\"",
                      reply.getOffset(),
                      reply.getInstalled(),
                      reply.getId())
                  : "the answer that it could not store the snapshot";
          case APPEND_ENTRIES ->
              String.format(
                  Locale.ROOT,
                  "entries %s (index:term) with leaderCommit %d",
                  inWords(append.getEntriesList()),
                  append.getLeaderCommit());
          default -> message.getBodyCase().name();
        };
    return message.getFrom() + " sent " + body;
  }

  private static String inWords(SnapshotMeta meta, long offset, int bytes) {
    return bytes == 0
        ? "a request without data for " + inWords(meta)
        : String.format(
            Locale.ROOT, "bytes %d to %d of %s", offset, offset + bytes - 1, inWords(meta));
  }

  private static String inWords(SnapshotMeta meta) {
    return String.format(
        Locale.ROOT, "snapshot \"%s\" (up to entry %d)", meta.getId(), meta.getIndex());
  }

  private static List<String> inWords(List<Entry> entries) {
    return entries.stream().map(entry -> entry.getIndex() + ":" + entry.getTerm()).toList();
  }

  private static Envelope message(String from, long term, Envelope.Builder body) {
    return CoreFixture.message(
        from, term, body.setStorage(Long.parseLong(from.substring(1))).setLife(1 << 20));
  }

  /** Receives AppendEntries from s2, the leader of {@code term}. */
  Effects append(long term, long prev, long prevTerm, long commit, Entry... entries) {
    AppendEntries request =
        AppendEntries.newBuilder()
            .setPrevLogIndex(prev)
            .setPrevLogTerm(prevTerm)
            .setLeaderCommit(commit)
            .addAllEntries(List.of(entries))
            .build();
    return receive(message("s2", term, Envelope.newBuilder().setAppendEntries(request)));
  }

  /** Receives a chunk of a snapshot from the leader of {@code term}. */
  Effects install(String from, long term, SnapshotMeta meta, int offset, int bytes) {
    InstallSnapshot install =
        InstallSnapshot.newBuilder()
            .setMeta(meta)
            .setOffset(offset)
            .setData(CONTENT.substring(offset, offset + bytes))
            .build();
    return receive(message(from, term, Envelope.newBuilder().setInstallSnapshot(install)));
  }

  /** Receives a request for the offset of the next chunk. */
  Effects ask(String from, long term, SnapshotMeta meta) {
    return install(from, term, meta, 0, 0);
  }

  /** Receives all chunks of a snapshot from s2, the leader of term 4, and stores them. */
  SnapshotsFixture receiveWhole(SnapshotMeta meta) {
    stored(receiveUpToLastWrite(meta));
    return this;
  }

  /** Receives all chunks of a snapshot, and returns the last one, which is not stored yet. */
  StoreChunk receiveUpToLastWrite(SnapshotMeta meta) {
    install("s2", 4, meta, 0, 3);
    stored(writtenChunk());
    install("s2", 4, meta, 3, 3);
    stored(writtenChunk());
    install("s2", 4, meta, 6, 1);
    return writtenChunk();
  }

  /** Returns the chunk that the follower writes. A follower that only waits endangers no data. */
  StoreChunk writtenChunk() {
    expect("The flag \"installed\" in its answer", saysInstalled(), false);
    HarmlessFailure.throwIf(
        effects.of(StoreChunk.class).isEmpty(),
        got
            + "\nThat is the next chunk of a snapshot that s1 needs. It wrote nothing, but should write the chunk.");
    return only(StoreChunk.class);
  }

  boolean saysInstalled() {
    return answers().stream().anyMatch(answer -> answer.getInstalled());
  }

  /** Reports that the chunk from the last step is stored. */
  Effects stored() {
    return stored(only(StoreChunk.class));
  }

  Effects stored(StoreChunk chunk) {
    return step(
        "Its store has written " + inWords(chunk.meta(), chunk.offset(), chunk.data().size()),
        s -> snapshots.chunkStored(s, chunk));
  }

  Effects restored(SnapshotMeta meta) {
    return step(
        String.format(
            Locale.ROOT,
            "It has restored %s of term %d with the members %s",
            inWords(meta),
            meta.getTerm(),
            meta.getConfiguration().getServersList().stream()
                .map(server -> server.getId())
                .toList()),
        s -> snapshots.restored(s, meta));
  }

  /** Reports that s1 has taken a snapshot. The arguments are those of {@link Snapshots#taken}. */
  Effects taken(SnapshotMeta meta, long trailing) {
    return step("It has taken " + inWords(meta), s -> snapshots.taken(s, meta, trailing));
  }

  <E extends SnapshotEffect> E only(Class<E> kind) {
    expectEffects(kind, 1);
    return effects.of(kind).get(0);
  }

  /** Returns the only answer to an InstallSnapshot message in the last step. */
  InstallSnapshotReply answer() {
    List<Envelope> sent = CoreFixture.sent(effects, BodyCase.INSTALL_SNAPSHOT_REPLY);
    expect("The number of its answers", sent.size(), 1);
    return sent.get(0).getInstallSnapshotReply();
  }

  List<InstallSnapshotReply> answers() {
    return CoreFixture.sent(effects, BodyCase.INSTALL_SNAPSHOT_REPLY).stream()
        .map(Envelope::getInstallSnapshotReply)
        .toList();
  }

  /** Returns the InstallSnapshot messages that the last step has sent. */
  List<InstallSnapshot> installs() {
    return CoreFixture.sent(effects, BodyCase.INSTALL_SNAPSHOT).stream()
        .map(Envelope::getInstallSnapshot)
        .toList();
  }

  Effects replies(String from, SnapshotMeta meta, long offset, boolean installed) {
    InstallSnapshotReply reply =
        InstallSnapshotReply.newBuilder()
            .setId(meta.getId())
            .setOffset(offset)
            .setInstalled(installed)
            .build();
    return receive(
        message(from, core.currentTerm(), Envelope.newBuilder().setInstallSnapshotReply(reply)));
  }

  /** Receives the report of a follower that it could not store the snapshot. */
  Effects refuses(String from, SnapshotMeta meta) {
    InstallSnapshotReply reply =
        InstallSnapshotReply.newBuilder().setNotStored(meta.getId()).build();
    return receive(
        message(from, core.currentTerm(), Envelope.newBuilder().setInstallSnapshotReply(reply)));
  }

  /** Completes the read that the last step has requested from the store. */
  Effects loaded() {
    return loaded(only(LoadChunk.class));
  }

  Effects loaded(LoadChunk load) {
    int from = (int) load.offset();
    int to = Math.min(CONTENT.size(), from + load.maxBytes());
    return step(
        "Its store has read " + inWords(load.meta(), from, to - from),
        s ->
            snapshots.chunkLoaded(
                s, load.to(), load.meta(), load.offset(), CONTENT.substring(from, to)));
  }

  /**
   * Becomes leader and takes a snapshot up to the last entry. s3 has the whole log. s2 has not
   * answered yet, so it needs the snapshot.
   */
  SnapshotsFixture leadWithSnapshot() {
    return leadWithSnapshot(List.of("s3"));
  }

  private SnapshotsFixture leadWithSnapshot(List<String> supporters) {
    lead(supporters);
    supporters.forEach(this::replicate);
    supporters.forEach(this::replicate); // includes the entry that records the disks
    step(s -> replication.applied(s, log.lastIndex()));
    take();
    return this;
  }

  /** Starts an election and wins it with the vote of s3. */
  void lead() {
    lead(List.of("s3"));
  }

  /** Starts an election and wins it with the votes of these servers. */
  void lead(List<String> supporters) {
    step(s -> election.campaign(s, false));
    HardState state = hardState;
    step(s -> election.persisted(s, state));
    RequestVoteReply vote = RequestVoteReply.newBuilder().setGranted(true).build();
    for (String voter : supporters) {
      receive(message(voter, core.currentTerm(), Envelope.newBuilder().setRequestVoteReply(vote)));
    }
    expect("Its role", core.role(), Role.LEADER);
  }

  SnapshotMeta take() {
    SnapshotMeta meta = meta(log.lastIndex(), log.lastTerm());
    taken(meta, 0);
    return meta;
  }

  /**
   * Completes all pending writes to the log, and receives the acknowledgement of a follower for the
   * whole log.
   */
  void replicate(String follower) {
    while (!unsynced.isEmpty()) {
      LogWrite.WriteLog write = unsynced.remove();
      step(s -> replication.persisted(s, write));
    }
    AppendEntriesReply reply =
        AppendEntriesReply.newBuilder().setSuccess(true).setPrevLogIndex(log.lastIndex()).build();
    receive(
        message(follower, core.currentTerm(), Envelope.newBuilder().setAppendEntriesReply(reply)));
  }

  /** Lets a follower with an empty log refuse the first entries of a new leader. */
  void refusesEntries(String follower) {
    AppendEntriesReply.Builder reply =
        AppendEntriesReply.newBuilder()
            .setPrevLogIndex(replication.progress(follower).nextIndex() - 1);
    receive(
        message(follower, core.currentTerm(), Envelope.newBuilder().setAppendEntriesReply(reply)));
  }

  private Effects keep(Effects next) {
    next.of(SaveHardState.class).forEach(save -> hardState = save.state());
    unsynced.addAll(next.of(LogWrite.WriteLog.class));
    effects = next;
    return next;
  }
}
