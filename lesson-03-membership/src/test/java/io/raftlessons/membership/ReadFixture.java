package io.raftlessons.membership;

import static io.raftlessons.core.CoreFixture.MS;
import static io.raftlessons.core.CoreFixture.vote;
import static io.raftlessons.course.Expectations.expect;

import io.raftlessons.core.CoreFixture;
import io.raftlessons.core.Effect.SaveHardState;
import io.raftlessons.core.Effects;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.RaftCore;
import io.raftlessons.core.Role;
import io.raftlessons.core.Step;
import io.raftlessons.election.Election;
import io.raftlessons.election.ElectionParts;
import io.raftlessons.replication.InmemLogStore;
import io.raftlessons.replication.LogStart;
import io.raftlessons.replication.LogWrite;
import io.raftlessons.replication.RaftLog;
import io.raftlessons.replication.ReadEffect;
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
import io.raftlessons.wire.ReadIndex;
import io.raftlessons.wire.ReadIndexReply;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * Server s1 of a group, with all parts of lesson 3. The test controls time and network. Everything
 * that is written to disk is durable at once.
 */
final class ReadFixture {
  /** Creates the tested implementation of {@link ReadLevels}. */
  static final ReadLevels.Factory FACTORY = MembershipParts.READS;

  /** Turns on leases that last 100 ms, two thirds of the minimum election timeout. */
  static final ReadOptions LEASES = ReadOptions.withLeases(0.5);

  static final long LEASE = 100 * MS;

  final RaftCore core;
  final Transfer transfer = new Transfer();
  final ConfigurationHistory history = new ConfigurationHistory();
  final Replication replication;
  final ReadLevels reads;
  final Membership membership;
  long now = 10_000 * MS;
  Effects effects;
  private final RaftLog log;
  private final Election election;

  /**
   * Returns a follower that has the configuration in its log and has heard from no other server.
   *
   * @param starts how often the server was started on its disk, including this time
   */
  static ReadFixture of(Configuration configuration, ReadOptions options, int starts) {
    SplittableRandom random = new SplittableRandom(1);
    long life = 0;
    for (int i = 0; i < starts; i++) {
      life = StartId.next(life, random);
    }
    return new ReadFixture(configuration, options, life);
  }

  /** Returns a server in its first start, in a group with this many voters. */
  static ReadFixture of(int voters, ReadOptions options) {
    return of(Configurations.ofVoters(CoreFixture.servers(voters)), options, 1);
  }

  /** Returns a server of a group with this many voters, and a nonvoter as its last server. */
  static ReadFixture withNonvoter(int voters, ReadOptions options) {
    String nonvoter = "s" + (voters + 1);
    Configuration all =
        Configurations.ofVoters(CoreFixture.servers(voters)).toBuilder()
            .addServers(Configurations.nonvoter(nonvoter, nonvoter))
            .build();
    return of(all, options, 1);
  }

  private ReadFixture(Configuration configuration, ReadOptions options, long life) {
    RaftConfig config = RaftConfig.defaults("s1");
    HardState stored = HardState.newBuilder().setCurrentTerm(1).setLife(life).build();
    log = load(configuration);
    election =
        ElectionParts.ELECTION.create(config, log, history, transfer, new SplittableRandom(1));
    replication =
        ReplicationParts.REPLICATION.create(
            config, ReplicationConfig.defaults(), log, history, transfer, () -> 0);
    reads = FACTORY.create(config, options, stored, replication, history, transfer);
    membership =
        MembershipParts.MEMBERSHIP.create(
            config, stored, log, history, transfer, election, replication);
    core = new RaftCore(config, stored, List.of(election, replication, reads, membership), now);
    effects = core.onTime(now);
  }

  private RaftLog load(Configuration configuration) {
    InmemLogStore store = new InmemLogStore();
    Entry first =
        Entry.newBuilder()
            .setIndex(1)
            .setTerm(1)
            .setType(Entry.Type.CONFIGURATION)
            .setData(configuration.toByteString())
            .build();
    try {
      store.write(1, List.of(first));
      return RaftLog.load(store, 1 << 20, LogStart.BEGINNING, history::load);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Lets time pass. */
  Effects pass(long nanos) {
    now += nanos;
    return keep(core.onTime(now));
  }

  Effects step(Consumer<Step> call) {
    return keep(core.step(now, call));
  }

  Effects receive(String from, long term, Envelope.Builder body) {
    return keep(core.onMessage(now, CoreFixture.message(from, term, body)));
  }

  private Effects keep(Effects next) {
    effects = next; // the effects of the completed writes are not included
    persist(next);
    return next;
  }

  private void persist(Effects written) {
    for (SaveHardState save : written.of(SaveHardState.class)) {
      persist(core.step(now, s -> election.persisted(s, save.state())));
    }
    for (LogWrite.WriteLog write : written.of(LogWrite.WriteLog.class)) {
      persist(core.step(now, s -> replication.persisted(s, write)));
    }
  }

  /** Receives a message from a leader whose log is as long as that of this server. */
  Effects hear(String leader, long term) {
    AppendEntries append =
        AppendEntries.newBuilder()
            .setPrevLogIndex(log.lastIndex())
            .setPrevLogTerm(log.lastTerm())
            .build();
    return receive(leader, term, Envelope.newBuilder().setAppendEntries(append));
  }

  /** Wins an election. No entry of the new term is committed yet. */
  ReadFixture lead() {
    step(s -> election.campaign(s, false));
    for (String peer : history.members()) {
      if (core.role() == Role.CANDIDATE && !peer.equals("s1")) {
        keep(core.onMessage(now, vote(peer, core.currentTerm(), true)));
      }
    }
    expect("s1 campaigned and got the votes of a majority.", "Its role", core.role(), Role.LEADER);
    return this;
  }

  /** Becomes leader and replicates the whole log to all others. */
  ReadFixture leadSettled() {
    lead();
    history.members().stream().filter(peer -> !peer.equals("s1")).forEach(peer -> answer(peer, 0));
    expect(
        "All servers have the log of the new leader s1.",
        "Its commitIndex",
        replication.commitIndex(),
        log.lastIndex());
    return this;
  }

  /**
   * Receives an answer from a follower that has the whole log and has received a message of this
   * round.
   */
  Effects answer(String follower, long round) {
    AppendEntriesReply reply =
        AppendEntriesReply.newBuilder()
            .setSuccess(true)
            .setPrevLogIndex(log.lastIndex())
            .setReadRound(round)
            .build();
    return receive(
        follower, core.currentTerm(), Envelope.newBuilder().setAppendEntriesReply(reply));
  }

  /**
   * Lets a heartbeat interval pass, after which the leader sends a message to every follower.
   *
   * @return the read round of these messages
   */
  long heartbeat() {
    pass(50 * MS);
    List<Envelope> sent = sent(BodyCase.APPEND_ENTRIES);
    expect(
        "A heartbeat of leader s1 is due.",
        "The number of its AppendEntries",
        sent.size(),
        replication.followers().size());
    return sent.get(0).getAppendEntries().getReadRound();
  }

  Effects read(long id, ReadLevel level) {
    return step(s -> reads.read(s, id, level));
  }

  /** Returns the results of reads in the last step. */
  List<ReadEffect> answers() {
    return effects.list().stream()
        .filter(ReadEffect.class::isInstance)
        .map(ReadEffect.class::cast)
        .toList();
  }

  List<Envelope> sent(BodyCase kind) {
    return CoreFixture.sent(effects, kind);
  }

  /** Returns the id of the request for a read index that the last step has sent to this leader. */
  long asked(String leader) {
    List<Envelope> sent = sent(BodyCase.READ_INDEX);
    expect(
        "A follower needs a read index.",
        "The list of servers that it asks",
        sent.stream().map(Envelope::getTo).toList(),
        List.of(leader));
    return sent.get(0).getReadIndex().getRequestId();
  }

  Effects ask(String follower, long question) {
    ReadIndex ask = ReadIndex.newBuilder().setRequestId(question).build();
    return receive(follower, core.currentTerm(), Envelope.newBuilder().setReadIndex(ask));
  }

  Effects told(String leader, long question, boolean ready, long readIndex) {
    ReadIndexReply reply =
        ReadIndexReply.newBuilder()
            .setRequestId(question)
            .setReady(ready)
            .setReadIndex(readIndex)
            .build();
    return receive(leader, core.currentTerm(), Envelope.newBuilder().setReadIndexReply(reply));
  }

  /** Returns the answers that the last step has sent to this follower. */
  List<ReadIndexReply> toldTo(String follower) {
    return sent(BodyCase.READ_INDEX_REPLY).stream()
        .filter(m -> m.getTo().equals(follower))
        .map(Envelope::getReadIndexReply)
        .toList();
  }
}
