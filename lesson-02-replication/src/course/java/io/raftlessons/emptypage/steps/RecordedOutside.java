package io.raftlessons.emptypage.steps;

import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.Message;
import io.raftlessons.emptypage.RaftServer.RequestVote;
import io.raftlessons.emptypage.RaftServer.RequestVoteReply;
import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.emptypage.check.CallGuard;
import io.raftlessons.emptypage.check.Messages;
import io.raftlessons.emptypage.check.Rule;
import io.raftlessons.emptypage.check.Words;
import io.raftlessons.emptypage.snapshots.SnapshotServer.InstallSnapshot;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import io.raftlessons.emptypage.store.ReadServer.Probe;
import io.raftlessons.emptypage.store.ReadServer.ReadOutside;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;

/** The network, the disk and the state machine of a {@link ScriptedServer}. */
public final class RecordedOutside implements ReadOutside {
  /** A message, with the contents of the sender's disk at the moment of sending. */
  public record Letter(int to, Object message, Saved saved, Snapshot snapshot) {}

  private static final int MAX_SHOWN_EFFECTS = 4;

  /** Messages after one move. Without a limit, servers that answer twice would fill the memory. */
  private static final int MAX_MESSAGES = 5_000;

  private final int me;
  private final CallGuard guard;
  private final SplittableRandom random;

  // The reaction to the last move
  private final List<Letter> letters = new ArrayList<>();
  private final List<Letter> undelivered = new ArrayList<>();
  private final Set<String> effects = new LinkedHashSet<>();

  // All that has happened since the start
  private final List<String> applied = new ArrayList<>();
  private final List<String> appliedEntries = new ArrayList<>();
  private final List<Letter> voteRequests = new ArrayList<>();
  private final List<Snapshot> restored = new ArrayList<>();
  private final List<Integer> readable = new ArrayList<>();
  private Saved saved;
  private Snapshot snapshot;
  private int lastApplied;
  private int highestTerm;

  RecordedOutside(int me, CallGuard guard, Saved saved, Snapshot snapshot) {
    this.me = me;
    this.guard = guard;
    this.saved = saved;
    this.snapshot = snapshot;
    random = new SplittableRandom(me);
    lastApplied = snapshot.index();
    highestTerm = saved.currentTerm();
  }

  @Override
  public void send(int to, Message message) {
    guard.effect(() -> sent(to, message));
  }

  @Override
  public void send(int to, InstallSnapshot message) {
    guard.effect(() -> sent(to, message));
  }

  @Override
  public void send(int to, Probe message) {
    guard.effect(() -> sent(to, message));
  }

  @Override
  public void save(Saved state) {
    save(state, snapshot);
  }

  @Override
  public void save(Saved state, Snapshot newest) {
    guard.effect(
        () -> {
          saved = Objects.requireNonNull(state, "save(null)");
          snapshot = Objects.requireNonNull(newest, "the snapshot is null");
        });
  }

  @Override
  public void apply(int index, Entry entry) {
    guard.effect(
        () -> {
          String effect = Words.server(me) + " applies " + Words.entry(index, entry);
          if (index != ++lastApplied) {
            throw Rule.APPLY_IN_ORDER.broken("%s, but entry %s is next.", effect, lastApplied);
          }
          effects.add(effect);
          appliedEntries.add(Words.entry(index, entry));
          if (entry.command() != null && !entry.command().isEmpty()) {
            applied.add(entry.command());
          }
        });
  }

  @Override
  public void restore(Snapshot state) {
    guard.effect(
        () -> {
          effects.add(Words.server(me) + " restores " + Words.snapshot(state));
          restored.add(state);
          lastApplied = state.index();
        });
  }

  @Override
  public void readable(int id) {
    guard.effect(
        () -> {
          effects.add(Words.server(me) + " calls readable(" + id + ")");
          readable.add(id);
        });
  }

  @Override
  public int random(int bound) {
    return random.nextInt(bound);
  }

  /** Returns the messages of a type that have gone to other servers after the last move. */
  public List<Letter> letters(Class<?> type) {
    return letters.stream()
        .filter(letter -> letter.to() != me && type.isInstance(letter.message()))
        .toList();
  }

  /** Returns the commands that the server has applied since its start, without the no-ops. */
  public List<String> applied() {
    return List.copyOf(applied);
  }

  public int lastApplied() {
    return lastApplied;
  }

  public List<Snapshot> restored() {
    return List.copyOf(restored);
  }

  public List<Integer> readableIds() {
    return List.copyOf(readable);
  }

  public Saved saved() {
    return saved;
  }

  public Snapshot snapshot() {
    return snapshot;
  }

  public String diskInWords() {
    return Words.disk(saved, snapshot);
  }

  int highestTerm() {
    return highestTerm;
  }

  /** Returns whether the server has sent a request to which a voter can give this reply. */
  boolean hasAskedFor(int voter, RequestVoteReply reply) {
    return voteRequests.stream()
        .filter(letter -> letter.to() == voter)
        .map(letter -> Messages.term(letter.message()))
        .anyMatch(term -> reply.granted() ? term == reply.term() : term <= reply.term());
  }

  List<Object> takeMessagesTo(int to) {
    List<Object> taken =
        undelivered.stream().filter(letter -> letter.to() == to).map(Letter::message).toList();
    undelivered.removeIf(letter -> letter.to() == to);
    return taken;
  }

  /** Begins a move. The network loses the messages that no other server has received yet. */
  void forgetReaction() {
    letters.clear();
    effects.clear();
    undelivered.removeIf(letter -> letter.to() != me);
  }

  String appliedInWords() {
    String entries = appliedEntries.isEmpty() ? "nothing" : String.join(", ", appliedEntries);
    return Words.server(me) + " has applied " + entries + ".";
  }

  String reactionInWords() {
    if (effects.isEmpty()) {
      return Words.server(me) + " sends nothing.";
    }
    String shown = String.join("\n", effects.stream().limit(MAX_SHOWN_EFFECTS).toList());
    return effects.size() > MAX_SHOWN_EFFECTS ? shown + "\n..." : shown;
  }

  private void sent(int to, Object message) {
    if (letters.size() == MAX_MESSAGES) {
      throw Rule.NO_FLOOD.broken("%s sends %s messages.", Words.server(me), MAX_MESSAGES);
    }
    Letter letter = new Letter(to, message, saved, snapshot);
    highestTerm = Math.max(highestTerm, Messages.term(message));
    letters.add(letter);
    undelivered.add(letter);
    if (message instanceof RequestVote) {
      voteRequests.add(letter);
    }
    effects.add(Words.server(me) + " sends to " + Words.server(to) + ": " + Words.message(message));
  }
}
