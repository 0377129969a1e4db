package io.raftlessons.membership.sim;

import io.raftlessons.core.Effects;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.RaftCore;
import io.raftlessons.membership.ReadLevels;
import io.raftlessons.sim.Check;
import io.raftlessons.sim.ReachCounters;
import io.raftlessons.sim.Violation;
import io.raftlessons.wire.Envelope;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Checks that a leader answers a read by lease only while no other server can be elected (thesis
 * 6.4.1). A majority of the voters must have heard from the leader so recently that none of them
 * votes for another server. Also, the leader must not have told another server to start an
 * election. The check uses the time of the simulation, which no server knows. A voter that has
 * restarted counts as if it remembered the leader's messages.
 */
final class LeaseChecks implements Check {
  private record Heard(long term, long at) {}

  private final ReachCounters reach;
  private final LongSupplier now;
  private final Function<String, Set<String>> voters;
  private final double fastestClock;
  private final Map<String, ReadLevels> levels = new TreeMap<>();
  private final Map<String, Long> byLease = new TreeMap<>();

  /** For each server that has made a step, its voters after the latest one. */
  private final Map<String, Set<String>> earlierVoters = new TreeMap<>();

  /** For each server and leader, when the server last heard from that leader. */
  private final Map<String, Map<String, Heard>> heard = new TreeMap<>();

  /** For each leader, the newest term in which it told another server to start an election. */
  private final Map<String, Long> handedOver = new TreeMap<>();

  /**
   * @param now returns the time of the simulation, in nanoseconds
   * @param voters returns the voters according to the configuration of a server
   * @param fastestClock by which fraction a clock may be too fast: 0.001 for a thousandth
   */
  LeaseChecks(
      ReachCounters reach,
      LongSupplier now,
      Function<String, Set<String>> voters,
      double fastestClock) {
    this.reach = reach;
    this.now = now;
    this.voters = voters;
    this.fastestClock = fastestClock;
  }

  /** Returns a factory whose reads are checked. */
  ReadLevels.Factory watched(ReadLevels.Factory reads) {
    return (config, options, stored, replication, electorate, transfer) -> {
      ReadLevels made = reads.create(config, options, stored, replication, electorate, transfer);
      levels.put(config.localId(), made);
      byLease.put(config.localId(), made.served().byLease());
      return made;
    };
  }

  @Override
  public void stepped(String id, RaftCore core, Object input, Effects effects) {
    if (input instanceof Envelope message) {
      received(message, core.currentTerm());
    }
    ReadLevels reads = levels.get(id);
    if (reads != null) {
      long served = reads.served().byLease();
      if (served > byLease.getOrDefault(id, 0L)) {
        reach.count("read by lease");
        checkLeaseRead(id, core.currentTerm());
      }
      byLease.put(id, served);
    }
    earlierVoters.put(id, voters.apply(id));
  }

  /**
   * Notes that a server has processed a message.
   *
   * @param term the term of the server after that
   */
  void received(Envelope message, long term) {
    boolean ofALeader = message.hasAppendEntries() || message.hasInstallSnapshot();
    if (ofALeader && message.getTerm() == term) {
      heard
          .computeIfAbsent(message.getTo(), i -> new TreeMap<>())
          .put(message.getFrom(), new Heard(term, now.getAsLong()));
    }
  }

  /**
   * Checks that a leader may answer a read by its lease.
   *
   * @throws Violation if another server may have been elected
   */
  void checkLeaseRead(String leader, long term) {
    // A step answers its reads before it changes a voter, so the voters before the step count.
    Set<String> all = earlierVoters.getOrDefault(leader, voters.apply(leader));
    long still =
        all.stream().filter(v -> v.equals(leader) || withholdsVote(v, leader, term)).count();
    if (still <= all.size() / 2) {
      throw new Violation(
          "LeaseHolds",
          String.format(
              Locale.ROOT,
              "%s answers a read by its lease of term %d, but only %d of the voters %s have heard"
                  + " from it recently",
              leader,
              term,
              still,
              all));
    }
    if (handedOver.getOrDefault(leader, 0L) == term) {
      throw new Violation(
          "LeaseHolds",
          leader
              + " answers a read by its lease of term "
              + term
              + ", but it has told another server to start an election");
    }
  }

  private boolean withholdsVote(String voter, String leader, long term) {
    Map<String, Heard> byLeader = heard.get(voter);
    Heard last = byLeader == null ? null : byLeader.get(leader);
    long timeout = RaftConfig.defaults(voter).electionTimeoutNanos();
    return last != null
        && last.term() == term
        && now.getAsLong() - last.at() < timeout / (1 + fastestClock);
  }

  @Override
  public void sent(Envelope message) {
    if (message.hasTimeoutNow()) {
      handedOver.put(message.getFrom(), message.getTerm());
    }
  }

  @Override
  public void crashed(String id) {
    levels.remove(id);
  }
}
