package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.RaftServer.AppendEntries;
import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.RequestVoteReply;
import io.raftlessons.emptypage.snapshots.SnapshotServer.InstallSnapshot;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import io.raftlessons.emptypage.store.Store.Request;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Servers and their network. Nothing happens in a group unless a move causes it. */
final class Group implements Calm.Driver {
  private static final int MAX_STEPS = 150;

  final Referee referee;

  /** The moves that were played. */
  final List<Move> moves = new ArrayList<>();

  /**
   * The messages that were sent outside of long moves. Each can be delivered any number of times.
   */
  final List<Sent> sent = new ArrayList<>();

  /** The messages that were neither delivered nor lost. */
  final List<Sent> inFlight = new ArrayList<>();

  /**
   * The first steps of the last long move as single moves. A tick that sends something is a {@code
   * TIMER}, and other ticks are left out.
   */
  final List<Move> steps = new ArrayList<>();

  /** The number of {@link #steps} up to the first won election, or 0 if they contain none. */
  int stepsUntilElected;

  /** How often a server has sent or restored a snapshot, voted for a stranger, or lost an entry. */
  int rareEvents;

  /** Whether a server has restarted, even in a move that was later removed from {@link #moves}. */
  boolean hasRestarted;

  /** Whether a move has let time pass for all servers, even if that move was later removed. */
  boolean hasPassedTime;

  /** The most entries that one message has carried. */
  int largestBatch;

  /** A hash of all messages and applied entries. */
  int digest;

  private final @Nullable Narrator narrator;
  private final int[] sentInMove;
  private int moveId = -1;
  private boolean inLongMove;

  /** The id of the last step of a long move. These ids are negative, unlike those of a walk. */
  private int stepId = -1;

  private @Nullable BrokenRule broken;

  /** The first mistake that only costs time; null if there is none. */
  private @Nullable BrokenRule slowness;

  /** The number of moves up to the mistake in {@link #slowness}. */
  private int movesUntilSlowness;

  Group(
      Implementation implementation,
      Goal goal,
      int size,
      boolean isStrict,
      @Nullable Narrator narrator) {
    this.narrator = narrator;
    referee = new Referee(implementation, goal, size);
    if (isStrict) {
      referee.applyPrecautions();
    }
    sentInMove = new int[size];
  }

  /**
   * Plays moves in a new group with the solution, the stage and the size of this one. The
   * precautions apply only if this group has broken one.
   */
  Group replay(List<Move> others, @Nullable Narrator teller) {
    if (!referee.judgesSingleSteps()) {
      return untilHarm(referee.implementation, referee.goal, referee.size(), teller)
          .run(group -> others.forEach(group::play));
    }
    return new Group(referee.implementation, referee.goal, referee.size(), isCareless(), teller)
        .run(group -> others.forEach(group::play), broken != null && broken.rule().onlyCostsTime());
  }

  /** Returns a new group that ignores mistakes, and stops only at a harm. */
  static Group untilHarm(
      Implementation implementation, Goal goal, int size, @Nullable Narrator teller) {
    Group group = new Group(implementation, goal, size, false, teller);
    group.referee.goOnUntilHarm();
    return group;
  }

  static boolean contains(int set, int server) {
    return ((set >> server) & 1) == 1;
  }

  /**
   * Starts the servers, and runs the code that plays the moves until a rule is broken. A mistake
   * that only costs time counts only if no worse one follows.
   */
  Group run(Consumer<Group> player) {
    return run(player, false);
  }

  Group run(Consumer<Group> player, boolean stopsAtSlowness) {
    if (!stopsAtSlowness) {
      referee.tolerateSlowness(this::noteSlowness);
    }
    try {
      for (int server = 0; server < referee.size(); server++) {
        start(server);
      }
      player.accept(this);
    } catch (BrokenRule rule) {
      broken = rule;
    }
    if (broken == null && slowness != null) {
      broken = slowness;
      moves.subList(movesUntilSlowness, moves.size()).clear();
      inLongMove = movesUntilSlowness > 0 && moves.get(movesUntilSlowness - 1).isLong();
    }
    return this;
  }

  private void noteSlowness(BrokenRule mistake) {
    if (slowness == null) {
      slowness = mistake;
      movesUntilSlowness = moves.size();
    }
  }

  /** Returns whether the group has gone on after a mistake that only costs time. */
  boolean hasToleratedSlowness() {
    return slowness != null;
  }

  Optional<BrokenRule> broken() {
    return Optional.ofNullable(broken);
  }

  /** Returns whether the group has broken a rule that protects safety or progress. */
  boolean hasFailed() {
    return broken != null && !broken.rule().onlyCostsTime();
  }

  boolean breaks(Rule rule) {
    return broken != null && broken.rule() == rule;
  }

  /** Returns whether the group has failed at a {@linkplain Rule#isPrecaution precaution}. */
  boolean isCareless() {
    return broken != null && broken.rule().isPrecaution();
  }

  /** Returns whether the group has failed because it makes no progress or floods the network. */
  boolean isStalled() {
    return breaks(Rule.LEADER_IS_ELECTED)
        || breaks(Rule.COMMANDS_ARE_APPLIED)
        || breaks(Rule.FEW_MESSAGES)
        || breaks(Rule.NO_FLOOD)
        || breaks(Rule.CHANGES_FINISH)
        || breaks(Rule.CANDIDATE_ASKS_ITS_VOTERS)
        || leavesWorkUndone();
  }

  /** Returns whether the group has failed because a server leaves its own work undone. */
  boolean leavesWorkUndone() {
    return breaks(Rule.REMOVED_LEADER_LEAVES)
        || breaks(Rule.LOG_IS_SHORT)
        || breaks(Rule.REQUESTS_ARE_ANSWERED);
  }

  boolean endsInLongMove() {
    return inLongMove;
  }

  boolean isLeader(int server) {
    return referee.server(server).isLeader();
  }

  /** Plays a move. Skips it if the removal of earlier moves has made it impossible. */
  void play(Move wanted) {
    Move move = adapt(wanted);
    if (move == null) {
      return;
    }
    int server = move.server();
    moves.add(move);
    moveId = move.id();
    inLongMove = move.isLong();
    hasPassedTime |= inLongMove;
    hasRestarted |= move.kind() == Move.Kind.RESTART;
    Arrays.fill(sentInMove, 0);
    stepId = Math.min(stepId, moveId);
    steps.clear();
    stepsUntilElected = 0;
    if (narrator != null) {
      narrator.begins(move, referee);
    }
    boolean couldWin = !inLongMove && !isLeader(server);
    boolean led = !inLongMove && move.kind() != Move.Kind.RESTART && isLeader(server);
    switch (move.kind()) {
      case TIMER -> referee.server(server).tickUntilItSends(() -> tick(server));
      case TICK -> tick(server);
      case WAIT -> {
        for (int i = 0; i < Move.WAIT_TICKS; i++) {
          tick(server);
        }
      }
      case DELIVER -> deliver(move.delivered());
      case PROPOSE -> propose(server, move.command());
      case RESTART -> start(server);
      case LARGE_TERM -> {
        referee.storeTerm(server, move.count());
        start(server);
      }
      case BUSY ->
          new Calm(referee, this, 0)
              .requireManyCommands(
                  move.workload().commands(), move.workload().load(), move.client());
      case BURST -> {
        for (int i = 0; i < move.count() && isLeader(server); i++) {
          referee.server(server).propose(referee.nextCommand());
        }
        dropAll();
      }
      case SEND_SNAPSHOT -> referee.server(server).sendSnapshot(move.member());
      case CALM -> new Calm(referee, this, server).requireProgress();
      case SHORT_CALM -> new Calm(referee, this, server).requireEarlyProgress();
      case DISTURB -> new Calm(referee, this, 1 << server).disturb(server);
      case ADD -> addVoter(server, move.member());
      case REMOVE -> removeServer(server, move.member());
      case COMPACT -> compact(server, move.compaction().index());
      case REQUEST ->
          referee
              .server(server)
              .request(move.submission().request(), move.submission().answerIsLost());
      case AWAIT_CHANGE -> new Calm(referee, this, server).requireChange(move.member());
      case AWAIT_SNAPSHOTS -> new Calm(referee, this, server).requireSnapshots();
      case AWAIT_ANSWERS -> new Calm(referee, this, server).requireAnswers();
    }
    if (narrator != null && couldWin && isLeader(server)) {
      narrator.add("leads");
    } else if (narrator != null && led && !isLeader(server)) {
      narrator.add("steps down");
    }
  }

  /** Returns a move as it can be played after the moves so far, or null if it is impossible. */
  private @Nullable Move adapt(Move wanted) {
    return switch (wanted.kind()) {
      case DELIVER -> {
        Sent message = find(wanted.delivered());
        yield message == null ? null : wanted.with(message);
      }
      case PROPOSE ->
          isLeader(wanted.server()) ? wanted.with(new Move.Proposal(referee.nextCommand())) : null;
      case SEND_SNAPSHOT ->
          referee.server(wanted.server()).maySendSnapshot(wanted.member()) ? wanted : null;
      case ADD, BURST -> isLeader(wanted.server()) ? wanted : null;
      case REMOVE -> referee.server(wanted.server()).mayRemove(wanted.member()) ? wanted : null;
      case COMPACT -> {
        int delay = wanted.compaction().delay();
        int index = referee.server(wanted.server()).indexToCompact(delay);
        yield index == 0 ? null : wanted.with(new Move.Compaction(delay, index));
      }
      case REQUEST -> {
        Move.Submission like = wanted.submission();
        Request request = referee.clients().choose(like);
        yield referee.clients().maySend(request)
            ? wanted.with(new Move.Submission(request, like.choice(), like.answerIsLost()))
            : null;
      }
      default -> wanted;
    };
  }

  /** Returns the message with the same cause, or else the newest of its type on its link. */
  private @Nullable Sent find(Sent wanted) {
    Sent similar = null;
    for (int i = sent.size() - 1; i >= 0; i--) {
      Sent other = sent.get(i);
      if (other.to() == wanted.to()
          && other.from() == wanted.from()
          && other.message().getClass() == wanted.message().getClass()) {
        if (other.cause() == wanted.cause() && other.nth() == wanted.nth()) {
          return other;
        }
        similar = similar == null ? other : similar;
      }
    }
    return similar;
  }

  private void deliver(Sent message) {
    referee.server(message.to()).receive(message.from(), message.message());
  }

  @Override
  public void dropAll() {
    inFlight.clear();
  }

  @Override
  public void deliverAll(int deaf) {
    if (narrator != null) {
      narrator.tickBegins();
    }
    int due = inFlight.size();
    for (int i = 0; i < due; i++) {
      Sent message = inFlight.get(i);
      if (!contains(deaf, message.to())) {
        if (narrator != null) {
          narrator.deliveredInLongMove(message);
        }
        beginStep(Move.Kind.DELIVER, message.to(), message);
        int leaders = referee.leaders;
        deliver(message);
        if (referee.leaders > leaders) {
          stepsUntilElected = stepsUntilElected == 0 ? steps.size() : stepsUntilElected;
          if (narrator != null) {
            narrator.milestone(
                Words.server(message.to()) + " wins the election of term " + message.term());
          }
        }
      }
    }
    if (due > 0) {
      inFlight.subList(0, due).clear();
    }
  }

  @Override
  public void tick(int server) {
    boolean noted = beginStep(Move.Kind.TIMER, server, null);
    int before = referee.messages;
    referee.server(server).tick();
    if (noted && referee.messages == before) {
      steps.remove(steps.size() - 1);
    }
  }

  @Override
  public void propose(int server, String command) {
    beginCall(Move.Kind.PROPOSE, server, null);
    referee.server(server).propose(command);
  }

  @Override
  public void addVoter(int server, int member) {
    beginCall(Move.Kind.ADD, server, new Move.Member(member));
    referee.server(server).addVoter(member);
  }

  @Override
  public void removeServer(int server, int member) {
    beginCall(Move.Kind.REMOVE, server, new Move.Member(member));
    referee.server(server).removeServer(member);
  }

  @Override
  public void compact(int server, int index) {
    beginCall(Move.Kind.COMPACT, server, new Move.Compaction(0, index));
    referee.server(server).compact(index);
  }

  @Override
  public void request(int server, Request request) {
    beginCall(Move.Kind.REQUEST, server, new Move.Submission(request, Move.Choice.CURRENT, false));
    referee.server(server).request(request, false);
  }

  /** Records and tells a call to a server if the call is a step of a long move. */
  private void beginCall(Move.Kind kind, int server, Move.@Nullable Detail detail) {
    beginStep(kind, server, detail);
    if (narrator != null && inLongMove) {
      narrator.milestone(Narrator.describe(new Move(moveId, kind, server, detail), referee));
    }
  }

  /** Adds a move to {@link #steps} during a long move. Returns whether it has added the move. */
  private boolean beginStep(Move.Kind kind, int server, Move.@Nullable Detail detail) {
    if (!inLongMove || steps.size() == MAX_STEPS) {
      return false;
    }
    moveId = --stepId;
    Arrays.fill(sentInMove, 0);
    return steps.add(new Move(moveId, kind, server, detail));
  }

  private void start(int server) {
    referee.start(
        server,
        new Referee.Listener() {
          @Override
          public void sent(int to, Object message) {
            Sent one = new Sent(moveId, sentInMove[to]++, server, to, message);
            inFlight.add(one);
            if (message instanceof AppendEntries request) {
              largestBatch = Math.max(largestBatch, request.entries().size());
            }
            boolean electsStranger =
                message instanceof RequestVoteReply reply
                    && reply.granted()
                    && !contains(referee.voters(server), to);
            rareEvents += message instanceof InstallSnapshot || electsStranger ? 1 : 0;
            digest = 31 * (31 * digest + referee.calls) + one.term() + to;
            if (!inLongMove) {
              sent.add(one);
            }
            if (narrator != null) {
              narrator.sent(one);
            }
          }

          @Override
          public void saved(Disk before, Disk disk) {
            if (!disk.hasEntriesOf(before)) {
              rareEvents += disk.voters() == before.voters() ? 1 : 3; // lost voters count more
            }
            if (narrator != null
                && !inLongMove
                && (!disk.whole().log().equals(before.whole().log())
                    || disk.snapshot().index() != before.snapshot().index())) {
              narrator.add("saves " + Words.log(disk));
            }
          }

          @Override
          public void restored(Snapshot snapshot) {
            rareEvents++;
            if (narrator != null && !inLongMove && snapshot.index() > 0) {
              narrator.add("restores " + snapshot.index() + ":" + snapshot.term());
            }
          }

          @Override
          public void answered(Request request, String value, boolean isLost) {
            digest = 31 * digest + value.hashCode();
            if (narrator != null && inLongMove) {
              narrator.milestone(Words.server(server) + " " + Words.answer(request, value, isLost));
            } else if (narrator != null) {
              narrator.add(Words.answer(request, value, isLost));
            }
          }

          @Override
          public void applied(int index, Entry entry) {
            digest = 31 * digest + index;
            if (narrator != null && !inLongMove) {
              narrator.add("applies " + Words.entry(index, entry));
            }
          }
        });
  }
}
