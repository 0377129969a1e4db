package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import java.util.HashSet;
import java.util.Set;

/** The rules of stage 5. A snapshot that passes them stands for a prefix of the applied entries. */
final class SnapshotRules implements Rules {
  private record State(int index, String text) {}

  private final Referee referee;

  /** The arguments of all calls of compact, and the state of a new server. */
  private final Set<State> states = new HashSet<>();

  SnapshotRules(Referee referee) {
    this.referee = referee;
    states.add(new State(0, ""));
  }

  void askedToCompact(int index, String state) {
    states.add(new State(index, state));
  }

  /** Checks a snapshot that a server "sends", "saves" or "restores". */
  void requireExact(WatchedServer server, String verb, Snapshot snapshot) {
    String flaw = flaw(snapshot);
    // The referee cannot go on with a snapshot of unknown entries.
    boolean isKnown = snapshot.index() >= 0 && snapshot.index() <= referee.committed.size();
    if (!flaw.isEmpty() && (referee.judgesSingleSteps() || !isKnown)) {
      throw Rule.EXACT_SNAPSHOT.broken(
          "%s %s the snapshot %s, but %s.", server, verb, Words.snapshot(snapshot), flaw);
    }
  }

  /** Returns what is wrong with a snapshot, or "". */
  private String flaw(Snapshot snapshot) {
    int index = snapshot.index();
    if (index < 0 || index > referee.committed.size()) {
      return "no server has applied index " + index;
    }
    int term = index == 0 ? 0 : referee.committed.get(index - 1).term();
    if (snapshot.term() != term) {
      return "the entry at index " + index + " has term " + term;
    }
    int voters = referee.votersAt(referee.committed, index);
    if (Configurations.bits(snapshot.voters()) != voters) {
      return "the voters at index " + index + " are " + Words.servers(voters);
    }
    return states.contains(new State(index, snapshot.state()))
        ? ""
        : "compact has never named the state \"" + snapshot.state() + "\" for index " + index;
  }

  void restores(WatchedServer server, Snapshot snapshot) {
    requireExact(server, "restores", snapshot);
    if (!states.contains(new State(snapshot.index(), snapshot.state()))) {
      throw Rule.STATE_MACHINE_SAFETY.broken(
          "%s restores the state \"%s\" for index %s, which no state machine has reported for that index.",
          server, snapshot.state(), snapshot.index());
    }
    if (snapshot.index() < server.lastApplied) {
      throw Rule.NO_ROLLBACK.broken(
          "%s restores the snapshot of index %s, but has already applied index %s.",
          server, snapshot.index(), server.lastApplied);
    }
  }

  @Override
  public void saved(WatchedServer server, Saved before) {
    Saved state = referee.saved(server.id);
    int confirmed = referee.term(state.currentTerm()).confirmed[server.id];
    if (state.log().size() < confirmed) {
      throw Rule.CONFIRMED_STAYS.broken(
          "%s has confirmed index %s in term %s, but now saves a log that ends at index %s.",
          server, confirmed, state.currentTerm(), state.log().size());
    }
  }
}
