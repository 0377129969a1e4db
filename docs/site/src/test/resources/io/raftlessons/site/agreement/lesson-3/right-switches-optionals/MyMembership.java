package io.raftlessons.membership;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Role;
import io.raftlessons.core.Step;
import io.raftlessons.election.Election;
import io.raftlessons.replication.RaftLog;
import io.raftlessons.replication.Replication;
import io.raftlessons.wire.Entry;
import io.raftlessons.wire.HardState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** A right solution with switches over the lesson's enums, optionals and durations. */
public final class MyMembership extends ReferenceMembership {
  public MyMembership(
      RaftConfig config,
      HardState stored,
      RaftLog log,
      ConfigurationHistory history,
      Transfer transfer,
      Election election,
      Replication replication) {
    super(config, stored, log, history, transfer, election, replication);
  }

  private static boolean all(BooleanSupplier... conditions) {
    return Stream.of(conditions).allMatch(BooleanSupplier::getAsBoolean);
  }

  private boolean isWithinTimeout(long from, long to) {
    Duration passed = Duration.ofNanos(to).minusNanos(from);
    return passed.compareTo(Duration.ofNanos(config.electionTimeoutNanos())) < 0;
  }

  @Override
  protected boolean mayChange(Step step) {
    return all(
        () -> !changes.isOpen(),
        () -> replication.committedInOwnTerm(step),
        () -> history.votes(step.self()),
        () -> !transfer.underWay());
  }

  @Override
  public void appended(Step step, List<Entry> entries) {
    int[] used = {0};
    entries.forEach(
        entry -> {
          switch (entry.getType()) {
            case CONFIGURATION -> {
              use(entry);
              used[0]++;
            }
            default -> {}
          }
        });
    if (used[0] > 0) {
      configurationChanged(step);
    }
  }

  @Override
  public void truncated(Step step, long from) {
    Optional.of(from).filter(history::truncate).ifPresent(index -> configurationChanged(step));
  }

  @Override
  protected void leaveIfRemoved(Step step) {
    if (step.role() == Role.LEADER
        && history.latestIndex() == history.committedIndex()
        && !history.votes(step.self())) {
      Optional.of(transfer)
          .filter(Transfer::underWay)
          .map(Transfer::target)
          .or(() -> mostAdvanced(step))
          .ifPresent(voter -> sendTimeoutNow(step, voter));
      step.becomeFollower();
    }
  }

  @Override
  protected Staging.Pace pace(Staging server, long now, long match, long last) {
    if (server.round() == 0) {
      server.startRound(now, last);
    }
    if (match < server.roundEnds()) {
      return Staging.Pace.CATCHING_UP;
    }
    if (isWithinTimeout(server.roundStarted(), now)) {
      return Staging.Pace.valueOf("CAUGHT_UP");
    }
    return switch (server.round()) {
      case Staging.MOST_ROUNDS -> Staging.Pace.TOO_SLOW;
      default -> {
        server.startRound(now, last);
        yield pace(server, now, match, last);
      }
    };
  }

  @Override
  protected void promote(Step step, Staging server) {
    if (!isWithinTimeout(step.heardAt(server.id()), step.now())) {
      server.fellSilent();
    } else if (mayChange(step)) {
      changes.addVote(step, server);
    }
  }

  @Override
  protected void handOver(Step step) {
    if (all(
        () -> matchIndex(transfer.target()) == log.lastIndex(), () -> step.now() >= timeoutNowAt)) {
      timeoutNowAt = step.now() + config.heartbeatNanos();
      sendTimeoutNow(step, transfer.target());
    }
  }

  @Override
  protected void onTimeoutNow(Step step, String from) {
    switch (step.role()) {
      case FOLLOWER:
        if (mayLead(step, from) && history.votes(step.self()) && history.mayCampaign(step.self())) {
          election.campaign(step, true);
        }
        break;
      default:
        break;
    }
  }
}
