package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.RaftServer.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The clock of a {@link Calm}. It also knows from which servers progress is due. */
final class Rounds {
  /** Ends a check from which no progress is due. */
  private static final class NoMajority extends RuntimeException {
    private static final long serialVersionUID = 1;

    NoMajority() {
      super(null, null, false, false);
    }
  }

  /** Rounds without a leader after which the servers take turns with a fast clock. */
  private static final int TIE_ROUNDS = 150;

  private static final int ROUNDS_PER_TURN = 60;

  /** Rounds between two searches for a configuration without a majority. */
  private static final int MAJORITY_CHECK_ROUNDS = 8;

  /** Ticks within which a group with short logs must reach each aim. */
  private static final int DEADLINE = 1_000;

  private static final int SHORT_LOG = 20;

  /**
   * A slow right design backs up by one entry with each heartbeat, and then sends one with each.
   */
  static final int TICKS_PER_ENTRY = 25;

  /** Ticks within which this group must reach each aim. */
  final int deadline;

  /** The most messages that a server may send in one tick. A long repair can need many. */
  private final int flood;

  /** The servers that neither tick nor receive messages, as bits. */
  final int stopped;

  final List<WatchedServer> running = new ArrayList<>();

  private final Referee referee;
  private final Calm.Driver driver;

  /** The term of each server's last election before the first round. */
  private final int[] campaignTerms;

  private int round;
  private int roundsWithoutLeader;

  Rounds(Referee referee, Calm.Driver driver, int stopped) {
    this.referee = referee;
    this.driver = driver;
    this.stopped = stopped;
    int longest = referee.commands; // a server of stage 2 need not save its log
    for (int server = 0; server < referee.size(); server++) {
      longest = Math.max(longest, referee.saved(server).log().size());
    }
    int extra = Math.max(0, longest - SHORT_LOG);
    deadline = DEADLINE + extra * TICKS_PER_ENTRY;
    flood = 100 + 4 * extra;
    campaignTerms = new int[referee.size()];
    for (int server = 0; server < referee.size(); server++) {
      if (!Group.contains(stopped, server)) {
        campaignTerms[server] = referee.server(server).campaignTerm;
        referee.server(server).askedForVotes = 0;
        running.add(referee.server(server));
      }
    }
  }

  /**
   * Returns whether a majority runs in the applied configuration and in each one that is not
   * applied. That includes those on a lost branch of the log, whose servers do not know of the
   * loss.
   */
  static boolean isProgressDue(Referee referee, int stopped) {
    List<Entry> applied = referee.committed;
    for (int server = 0; server < referee.size(); server++) {
      List<Entry> log = referee.saved(server).log();
      for (int i = 0; i < log.size(); i++) {
        if (i >= applied.size() || log.get(i).term() != applied.get(i).term()) {
          int voters = Configurations.votersIn(log.get(i));
          if (voters != 0 && !Configurations.isMajority(~stopped, voters)) {
            return false;
          }
        }
      }
    }
    return Configurations.isMajority(~stopped, referee.appliedVoters());
  }

  /**
   * Runs a check. Ends it without a verdict once a change has cost the group its majority, or if a
   * removed server keeps the others from electing a leader.
   */
  void whileProgressIsDue(Runnable check) {
    try {
      check.run();
    } catch (NoMajority excuse) {
      driver.dropAll();
    } catch (BrokenRule broken) {
      if (broken.rule().demandsProgress()
          && leader() == null
          && running.stream().anyMatch(this::blocksElections)) {
        driver.dropAll();
        return;
      }
      throw broken.rule().demandsProgress() ? unaskedVoter().orElse(broken) : broken;
    }
  }

  /**
   * Returns whether a server has applied its own removal, so that it need not campaign, and must
   * refuse its vote to a server that counts it as a voter. A right design gets there if it sends
   * entries to servers that are not voters, or sends a new voter only a part of the log.
   */
  private boolean blocksElections(WatchedServer server) {
    int voters = referee.voters(server.id);
    return !Group.contains(voters, server.id)
        && voters == referee.votersAt(referee.committed, server.lastApplied)
        && running.stream()
            .anyMatch(
                other ->
                    Group.contains(referee.voters(other.id), server.id)
                        && referee.rank(other.id) < referee.rank(server.id));
  }

  /** Returns the deeper reason for a stall if a candidate keeps leaving out one of its voters. */
  private Optional<BrokenRule> unaskedVoter() {
    for (WatchedServer server : running) {
      int voters = referee.voters(server.id);
      int unasked = voters & ~server.askedForVotes & ~stopped & ~(1 << server.id);
      if (referee.goal.hasChanges()
          && leader() == null
          && server.campaignTerm > campaignTerms[server.id]
          && unasked != 0) {
        return Optional.of(
            Rule.CANDIDATE_ASKS_ITS_VOTERS.broken(
                "No server leads. %s campaigns with the voters %s, but never asks %s.",
                server, Words.servers(voters), Words.servers(unasked)));
      }
    }
    return Optional.empty();
  }

  /** Lets 10 ms pass. */
  void next() {
    boolean changing = referee.goal.hasChanges();
    if (changing
        && stopped != 0
        && round++ % MAJORITY_CHECK_ROUNDS == 0
        && !isProgressDue(referee, stopped)) {
      throw new NoMajority();
    }
    int before = referee.messages;
    driver.deliverAll(stopped);
    for (WatchedServer server : running) {
      driver.tick(server.id);
    }
    if (referee.messages - before > flood * referee.size()) {
      throw Rule.NO_FLOOD.broken(
          "The servers send %s messages in one tick.", referee.messages - before);
    }
    if (referee.goal != Goal.ELECTION) {
      breakTie();
    }
  }

  /**
   * Gives each server a turn with a fast clock. Candidates with different voters may never ask each
   * other, and can then tie for a long time. So can servers whose timeouts are not random, which
   * only stage 1 judges. After the turns, a failure means that none can win.
   */
  private void breakTie() {
    roundsWithoutLeader = leader() == null ? roundsWithoutLeader + 1 : 0;
    if (roundsWithoutLeader > TIE_ROUNDS) {
      int server = running.get(roundsWithoutLeader / ROUNDS_PER_TURN % running.size()).id;
      driver.tick(server);
      driver.tick(server);
    }
  }

  /**
   * Returns a sentence, after a space, if one running server has a newer log than all others and
   * has not campaigned in any round. Returns "" otherwise, and before stage 4.
   */
  String missingCandidate() {
    for (WatchedServer server : running) {
      long rank = referee.rank(server.id);
      if (referee.goal.hasChanges()
          && server.campaignTerm == campaignTerms[server.id]
          && running.stream().filter(other -> referee.rank(other.id) >= rank).count() == 1) {
        return String.format(
            " Of the reachable servers, only %s has the newest log, %s, but it never campaigns.",
            server, Words.log(referee.disk(server.id)));
      }
    }
    return "";
  }

  /** Returns the running leader of the highest term, or null. */
  @Nullable WatchedServer leader() {
    WatchedServer newest = null;
    for (WatchedServer server : running) {
      if (server.isLeader() && (newest == null || server.campaignTerm > newest.campaignTerm)) {
        newest = server;
      }
    }
    return newest;
  }

  /**
   * Returns whether progress is due from a server. A removed server may miss everything, but as the
   * leader it takes part until it has applied its log.
   */
  boolean takesPart(WatchedServer server) {
    WatchedServer leader = referee.goal.hasChanges() ? leader() : null;
    return leader == null
        || Group.contains(referee.voters(leader.id), server.id)
        || (server.id == leader.id && leader.lastApplied < referee.saved(leader.id).log().size());
  }
}
