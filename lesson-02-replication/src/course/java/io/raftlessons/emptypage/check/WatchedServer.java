package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.RaftServer;
import io.raftlessons.emptypage.RaftServer.AppendEntries;
import io.raftlessons.emptypage.RaftServer.AppendEntriesReply;
import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.Message;
import io.raftlessons.emptypage.RaftServer.RequestVote;
import io.raftlessons.emptypage.RaftServer.RequestVoteReply;
import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.emptypage.snapshots.SnapshotServer.InstallSnapshot;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import io.raftlessons.emptypage.store.ReadServer.Probe;
import io.raftlessons.emptypage.store.ReadServer.ReadOutside;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A student's server from one start to the next crash. Reports all that passes the interface to the
 * referee's rules, and checks the rules about time and exceptions. Calls throw {@link BrokenRule}.
 */
public final class WatchedServer {
  /** Ticks after which an election is overdue. The interface allows timeouts up to 60 ticks. */
  static final int PATIENCE = 100;

  private static final int MAX_EFFECTS_PER_CALL = 2_000;

  final int id;
  int lastApplied;

  /** The highest term that this server has started with, sent or received. */
  int highestTerm;

  /** Ticks since this server last had a reason of Figure 2 to restart its election timer. */
  int ticksWithoutReason;

  /** The last command that this server was given, and the term that it led then; else "" and 0. */
  String command = "";

  int commandTerm;

  /** The term of this server's last RequestVote, or 0. A leader leads this term. */
  int campaignTerm;

  private final Referee referee;
  private final SplittableRandom random;
  private final Referee.Listener listener;

  /** The student's object; null until its constructor has returned. */
  private @Nullable RaftServer server;

  private boolean leader;

  /** The highest term that this server has started with or sent. Its own term is not lower. */
  int statedTerm;

  /** The highest term in a received AppendEntries or its reply. A leader may ignore candidates. */
  private int bindingTerm;

  /** Like {@link #ticksWithoutReason}, but a higher term also counts as a reason. */
  private int quietTicks;

  /** The number of messages received since {@link #quietTicks} was 0, and the last of them. */
  private int quietMessages;

  private @Nullable Message lastReceived;

  /** The ticks so far of a running {@link #tickUntilItSends}; otherwise 0. */
  private int awaitedTicks;

  private final TimerRules timerRules;
  private int effects;

  /** The first failure of the current call, even if the student's code has caught it; or null. */
  private @Nullable Throwable failure;

  WatchedServer(Referee referee, int id, SplittableRandom random, Referee.Listener listener) {
    this.referee = referee;
    this.id = id;
    this.random = random;
    this.listener = listener;
    statedTerm = referee.saved(id).currentTerm();
    highestTerm = statedTerm;
    timerRules = new TimerRules(this);
  }

  void start(Implementation implementation) {
    Saved saved = Copies.of(referee.saved(id));
    Set<Integer> voters = new TreeSet<>();
    IntStream.range(0, referee.size()).forEach(voters::add);
    Snapshot snapshot = new Snapshot(0, 0, voters, "");
    ReadOutside watched = new WatchedOutside();
    call(() -> server = implementation.raft().start(id, referee.size(), saved, snapshot, watched));
  }

  public boolean isLeader() {
    return leader;
  }

  public int lastApplied() {
    return lastApplied;
  }

  public void tick() {
    quietTicks++;
    ticksWithoutReason++;
    timerRules.ticked();
    int messages = referee.messages;
    call(running()::tick);
    if (quietTicks > PATIENCE && quietMessages > 0 && lastReceived != null) {
      throw Rule.ELECTION_TIMEOUT.broken(
          "%s has started no election for %s ticks, in which it has only received messages such as %s. A request that it refuses or a reply must not restart its timer.",
          this, PATIENCE, Words.message(lastReceived));
    }
    if (quietTicks > PATIENCE) {
      throw Rule.ELECTION_TIMEOUT.broken(
          "%s has sent no RequestVote for %s ticks. Its timeout should be 15 to 60 ticks.",
          this, PATIENCE);
    }
    if (leader && bindingTerm > campaignTerm) {
      throw Rule.HIGHER_TERM.broken(
          "%s has received term %s, but still leads term %s.", this, bindingTerm, campaignTerm);
    }
    // Other ticks are not judged, or a mistake that costs time would hide a lack of progress.
    if (referee.goal == Goal.ELECTION && awaitedTicks > 0 && referee.messages > messages) {
      timerRules.expired(awaitedTicks);
    }
  }

  /** Ticks until this server sends a message, or until a message is overdue. */
  public void tickUntilItSends(Runnable tick) {
    int before = referee.messages;
    try {
      while (awaitedTicks <= PATIENCE && referee.messages == before) {
        awaitedTicks++;
        tick.run();
      }
    } finally {
      awaitedTicks = 0;
    }
  }

  public void receive(int from, Message message) {
    quietMessages++;
    lastReceived = message;
    if (message.term() > highestTerm) {
      highestTerm = message.term();
      quietTicks = 0;
      quietMessages = 0;
    }
    if (message instanceof AppendEntries || message instanceof AppendEntriesReply) {
      bindingTerm = Math.max(bindingTerm, message.term());
    }
    if (message instanceof AppendEntries && message.term() >= statedTerm) {
      mayRestartTimer();
    }
    Term term = referee.term(message.term());
    for (Rules rules : referee.rules) {
      rules.received(this, from, message, term);
    }
    timerRules.received(from, message);
    Message copy = Copies.of(message);
    call(() -> running().receive(from, copy));
  }

  public void propose(String proposed) {
    command = proposed;
    commandTerm = campaignTerm;
    referee.commands++;
    call(() -> running().propose(proposed));
  }

  private RaftServer running() {
    return Objects.requireNonNull(server);
  }

  private void mayRestartTimer() {
    quietTicks = 0;
    quietMessages = 0;
    ticksWithoutReason = 0;
  }

  private void call(Runnable call) {
    referee.calls++;
    effects = 0;
    failure = null;
    try {
      referee
          .implementation
          .guard()
          .accept(
              () -> {
                call.run();
                leader = running().isLeader();
              });
    } catch (BrokenRule
        | EndlessLoop
        | StackOverflowError
        | RuntimeException
        | AssertionError
        | LinkageError e) {
      failure = failure == null ? e : failure;
    }
    if (failure != null) {
      throw asBrokenRule(failure);
    }
    if (leader) {
      mayRestartTimer();
      referee.leads(this, referee.term(campaignTerm), null);
    }
  }

  private BrokenRule asBrokenRule(Throwable thrown) {
    if (thrown instanceof BrokenRule broken) {
      return broken;
    }
    String place = place(thrown.getStackTrace());
    if (thrown instanceof EndlessLoop) {
      return Rule.CALLS_RETURN.broken("%s is in an endless loop%s.", this, place);
    } else if (thrown instanceof StackOverflowError) {
      return Rule.CALLS_RETURN.broken("%s is in an endless recursion%s.", this, place);
    }
    return Rule.NO_EXCEPTION.broken("%s throws%s: %s", this, place, thrown);
  }

  /** Returns the innermost lines of the student's code in a stack trace, or "" if it has none. */
  public static String place(StackTraceElement[] stack) {
    List<String> lines = new ArrayList<>();
    for (StackTraceElement frame : stack) {
      String type = frame.getClassName();
      if (type.matches(
              "io\\.raftlessons\\.emptypage\\.(lesson\\d\\.)?(?!RaftServer\\b)\\w+(\\$.*)?")
          && lines.size() < 2) {
        lines.add(
            frame.getMethodName() + " (" + frame.getFileName() + ":" + frame.getLineNumber() + ")");
      }
    }
    return lines.isEmpty() ? "" : " in " + String.join(", called from ", lines);
  }

  @Override
  public String toString() {
    return Words.server(id);
  }

  private final class WatchedOutside implements ReadOutside {
    @Override
    public void send(int to, InstallSnapshot message) {
      throw new IllegalStateException("this stage has no snapshots");
    }

    @Override
    public void save(Saved state, Snapshot snapshot) {
      save(state);
    }

    @Override
    public void restore(Snapshot snapshot) {
      throw new IllegalStateException("this stage has no snapshots");
    }

    @Override
    public void send(int to, Probe message) {
      throw new IllegalStateException("this stage has no reads");
    }

    @Override
    public void readable(int id) {
      throw new IllegalStateException("this stage has no reads");
    }

    @Override
    public void send(int to, Message message) {
      watch(() -> sent(to, message));
    }

    @Override
    public void save(Saved state) {
      watch(() -> saved(state));
    }

    @Override
    public void apply(int index, Entry entry) {
      watch(() -> applied(index, entry));
    }

    @Override
    public int random(int bound) {
      timerRules.drewRandomNumber();
      return random.nextInt(bound);
    }

    /** Records a failure before it passes through the student's code, which may catch it. */
    private void watch(Runnable effect) {
      if (failure != null) {
        throw asBrokenRule(failure);
      }
      try {
        if (++effects > MAX_EFFECTS_PER_CALL) {
          throw new EndlessLoop();
        }
        effect.run();
      } catch (BrokenRule | EndlessLoop | RuntimeException e) {
        failure = e;
        throw e;
      }
    }

    private void sent(int to, Message message) {
      if (to < 0 || to >= referee.size()) {
        throw new IllegalArgumentException(
            "send to " + to + ", but the servers are 0 to " + (referee.size() - 1));
      }
      Term term = referee.term(message.term());
      referee.messages++;
      listener.sent(to, message);
      statedTerm = Math.max(statedTerm, message.term());
      highestTerm = Math.max(highestTerm, statedTerm);
      if (message instanceof RequestVote) {
        campaignTerm = message.term();
        mayRestartTimer();
      } else if (message instanceof RequestVoteReply reply && reply.granted()) {
        mayRestartTimer();
      } else if (message instanceof AppendEntries) {
        referee.leads(WatchedServer.this, term, message);
      }
      timerRules.sent(to, message);
      for (Rules rules : referee.rules) {
        rules.sent(WatchedServer.this, to, message, term);
      }
    }

    private void saved(Saved state) {
      Saved before = referee.saved(id);
      referee.save(id, Objects.requireNonNull(state, "save(null)"));
      listener.saved(before, state);
      for (Rules rules : referee.rules) {
        rules.saved(WatchedServer.this, before);
      }
    }

    private void applied(int index, Entry entry) {
      listener.applied(index, Objects.requireNonNull(entry, "apply of null"));
      for (Rules rules : referee.rules) {
        rules.applied(WatchedServer.this, index, entry);
      }
      lastApplied = index;
    }
  }
}
