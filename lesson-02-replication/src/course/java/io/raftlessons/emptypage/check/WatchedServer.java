package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.RaftServer;
import io.raftlessons.emptypage.RaftServer.AppendEntries;
import io.raftlessons.emptypage.RaftServer.AppendEntriesReply;
import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.Message;
import io.raftlessons.emptypage.RaftServer.RequestVote;
import io.raftlessons.emptypage.RaftServer.RequestVoteReply;
import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.emptypage.members.MemberServer;
import io.raftlessons.emptypage.snapshots.SnapshotServer;
import io.raftlessons.emptypage.snapshots.SnapshotServer.InstallSnapshot;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import io.raftlessons.emptypage.store.ReadServer;
import io.raftlessons.emptypage.store.ReadServer.Probe;
import io.raftlessons.emptypage.store.ReadServer.ReadOutside;
import io.raftlessons.emptypage.store.Store;
import io.raftlessons.emptypage.store.Store.Request;
import io.raftlessons.emptypage.store.Store.StoreOutside;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A student's server from one start to the next crash. Reports all that passes the interface to the
 * referee's rules, and checks the rules about time and exceptions. Calls throw {@link BrokenRule}.
 */
public final class WatchedServer {
  /** Ticks after which an election is overdue. The interface allows timeouts up to 60 ticks. */
  static final int PATIENCE = 100;

  /** Matches a class in the student's package or below, but none in a package of the course. */
  private static final Pattern STUDENTS_CLASS =
      Pattern.compile(
          "io\\.raftlessons\\.emptypage\\.(?!(RaftServer|archive|bucket|carry|check|cost|ingress|lab"
              + "|members|network|node|replica|run|server|snapshotfile|snapshots|steps|storage|store|why)\\b).*");

  /** Matches a class of the JDK, of the browser's runtime or of the course. */
  private static final Pattern PROVIDED_CLASS =
      Pattern.compile("(java|javax|jdk|sun|com\\.sun|org\\.teavm|io\\.raftlessons)\\..*");

  final int id;
  int lastApplied;

  /** The highest term that this server has started with, sent or received. */
  int highestTerm;

  /** Ticks since this server last had a reason of Figure 2 to restart its election timer. */
  int ticksWithoutReason;

  /** The last command that this server was given, and the term that it led then; else "" and 0. */
  String command = "";

  int commandTerm;

  /**
   * The term in which this server has last campaigned or begun to lead, or 0. A leader leads this
   * term.
   */
  int campaignTerm;

  /** The servers that this server was asked to remove and not to add again, as bits. */
  int leaving;

  /** The servers that this server has asked for a vote since time began to pass, as bits. */
  int askedForVotes;

  /** This candidate and the servers that it has asked, as bits; 0 once it has received anything. */
  private int askedInTerm;

  private final Referee referee;
  private final SplittableRandom random;
  private final Referee.Listener listener;

  /** The student's object; null until its constructor has returned. */
  private @Nullable RaftServer server;

  private boolean leader;

  /** Whether a call has begun and has not returned. The role of the server is then unknown. */
  boolean isInCall;

  /** The highest term that this server has started with or sent. Its own term is not lower. */
  int statedTerm;

  /** The highest term in a received AppendEntries or its reply. A leader may ignore candidates. */
  private int bindingTerm;

  /** Like {@link #ticksWithoutReason}, but a higher term also counts as a reason. */
  private int quietTicks;

  /** Ticks since {@link #lastReceived} arrived, or since the start. */
  private int ticksWithoutMessage;

  private @Nullable Object lastReceived;

  /** The message that the running call handles; null in all other calls. */
  private @Nullable Message handled;

  /** The ticks so far of a running {@link #tickUntilItSends}; otherwise 0. */
  private int awaitedTicks;

  private final TimerRules timerRules;
  private final CallGuard guard;

  /** The indexes at which the state machine has stood since the start, in ascending order. */
  private final List<Integer> appliedIndexes = new ArrayList<>();

  /** The store of this server; null before stage 6. */
  private @Nullable WatchedStore store;

  WatchedServer(Referee referee, int id, SplittableRandom random, Referee.Listener listener) {
    this.referee = referee;
    this.id = id;
    this.random = random;
    this.listener = listener;
    statedTerm = referee.saved(id).currentTerm();
    highestTerm = statedTerm;
    timerRules = new TimerRules(this);
    guard = new CallGuard(referee.implementation, id);
  }

  void start(Implementation implementation) {
    if (referee.goal.hasStore()) {
      Function<StoreOutside, Store> constructor =
          implementation
              .store()
              .orElseThrow(
                  () ->
                      Rule.HAS_INTERFACE.broken(
                          "Stage 6 needs a second class, MyStore, that implements Store."));
      store = new WatchedStore(constructor, this, guard, referee, listener);
    }
    Saved saved = Copies.of(referee.asSaved(id));
    Snapshot snapshot = Copies.of(referee.disk(id).snapshot());
    int voters = Integer.bitCount(referee.firstVoters);
    ReadOutside watched = new WatchedOutside();
    load(snapshot);
    call(() -> server = implementation.raft().start(id, voters, saved, snapshot, watched));
    if (referee.goal.hasSnapshots()) {
      asSnapshotServer();
    } else if (referee.goal.hasChanges()) {
      asMemberServer();
    }
  }

  public boolean isLeader() {
    return leader;
  }

  public int lastApplied() {
    return lastApplied;
  }

  public void tick() {
    quietTicks = Group.contains(referee.voters(id), id) ? quietTicks + 1 : 0;
    ticksWithoutReason++;
    timerRules.ticked();
    int messages = referee.messages;
    call(running()::tick);
    if (!referee.judgesSingleSteps()) {
      return;
    }

    boolean isOverdue = Math.min(quietTicks, ++ticksWithoutMessage) > PATIENCE;
    if (isOverdue && Group.contains(leaving, id)) {
      throw Rule.VOTERS_ARE_IN_THE_LOG.broken(
          "%s has sent no RequestVote for %s ticks, as if it were removed. But its saved log has the voters %s.",
          this, PATIENCE, Words.servers(referee.voters(id)));
    }
    if (isOverdue && referee.goal.hasChanges()) {
      throw Rule.ELECTION_TIMEOUT.broken(
          "%s has sent no RequestVote for %s ticks, although it is a voter. Its saved log has the voters %s.",
          this, PATIENCE, Words.servers(referee.voters(id)));
    }
    if (isOverdue) {
      throw Rule.ELECTION_TIMEOUT.broken(
          "%s has sent no RequestVote for %s ticks. Its timeout should be 15 to 60 ticks. Count the calls of tick, because the checker waits for no thread, timer or clock.",
          this, PATIENCE);
    }
    if (quietTicks == PATIENCE + 1
        && lastReceived != null
        && referee.goal == stageOf(lastReceived)) {
      referee.slow(
          Rule.TIMER_KEEPS_RUNNING.broken(
              "%s has started no election for %s ticks, in which it has only received messages such as %s. A request that it refuses or a reply must not restart its timer.",
              this, PATIENCE, Words.message(lastReceived)));
    }
    if (leader && bindingTerm > campaignTerm) {
      referee.slow(
          Rule.HIGHER_TERM.broken(
              "%s has received term %s, but acts as the leader that was elected in term %s.",
              this, bindingTerm, campaignTerm));
      bindingTerm = 0;
    }
    if (awaitedTicks > 0 && referee.messages > messages) {
      timerRules.expired(referee, awaitedTicks);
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

  /** Delivers a {@link Message}, an {@link InstallSnapshot} or a {@link Probe}. */
  public void receive(int from, Object received) {
    Message message = Messages.asFigure2(received, referee.committed);
    ticksWithoutMessage = 0;
    askedInTerm = 0;
    lastReceived = received;
    if (message.term() > highestTerm) {
      highestTerm = message.term();
      quietTicks = 0;
    }
    if (referee.goal == stageOf(received) && mustHeed(from, message)) {
      bindingTerm = Math.max(bindingTerm, message.term());
    }
    Term term = referee.term(message.term());
    if ((message instanceof AppendEntries || from == term.leader) && term.number >= statedTerm) {
      mayRestartTimer();
    }
    for (Rules rules : referee.rules) {
      rules.received(this, from, message, term);
    }
    if (referee.answerRules != null) {
      referee.answerRules.received(from, id, received);
    }
    if (received instanceof InstallSnapshot request) {
      timerRules.received(request);
      InstallSnapshot copy = new InstallSnapshot(request.term(), Copies.of(request.snapshot()));
      call(() -> asSnapshotServer().receive(from, copy));
    } else if (received instanceof Probe probe) {
      Probe copy = new Probe(probe.term(), probe.round(), probe.isReply());
      call(() -> asReadServer("Your Raft sends a Probe").receive(from, copy));
    } else {
      timerRules.received(from, message);
      Message copy = Copies.of(message);
      handled = message;
      call(() -> running().receive(from, copy));
      handled = null;
    }
  }

  /** Returns the stage that introduces a message. Only that stage judges a slow reaction to it. */
  private static Goal stageOf(Object message) {
    if (message instanceof InstallSnapshot) {
      return Goal.SNAPSHOTS;
    }
    return message instanceof Probe ? Goal.STORE : Goal.ELECTION;
  }

  /**
   * Returns whether a leader must read the term of a message. It may ignore candidates, removed
   * servers, and the replies to its requests of earlier terms.
   */
  private boolean mustHeed(int from, Message message) {
    return message instanceof AppendEntries
        || (message instanceof AppendEntriesReply
            && Group.contains(referee.voters(id) & ~leaving, from)
            && referee.term(campaignTerm).repliesOfLaterTerms.contains(message));
  }

  /** Returns the term for which a reply counts, which is that of the request that it confirms. */
  private Term termOfReply(int to, AppendEntriesReply reply) {
    if (lastReceived != null && Messages.term(lastReceived) < reply.term()) {
      referee.term(Messages.term(lastReceived)).repliesOfLaterTerms.add(reply);
    }
    if (handled instanceof AppendEntries request
        && reply.success()
        && reply.term() < request.term()
        && referee.term(request.term()).leader == to
        && reply.prevLogIndex() + reply.count()
            == request.prevLogIndex() + request.entries().size()) {
      if (referee.goal == Goal.ELECTION) {
        referee.slow(
            Rule.REPLY_HAS_CURRENT_TERM.broken(
                "%s accepts AppendEntries of term %s, but its reply has the old term %s.",
                this, request.term(), reply.term()));
      }
      return referee.term(request.term());
    }
    return referee.term(reply.term());
  }

  public void propose(String proposed) {
    command = proposed;
    commandTerm = campaignTerm;
    referee.commands++;
    call(() -> running().propose(proposed));
  }

  /** Asks this server, which must be a leader, to add a voter. */
  public void addVoter(int member) {
    leaving &= ~(1 << member);
    referee.rules.forEach(rules -> rules.askedToChange(this, member, true));
    call(() -> asMemberServer().addVoter(member));
  }

  /** Returns whether this server leads, and keeps two voters even if it makes all removals. */
  public boolean mayRemove(int member) {
    return leader && Integer.bitCount(referee.voters(id) & ~leaving & ~(1 << member)) >= 2;
  }

  /** Asks this server to remove a voter. {@link #mayRemove} must allow that. */
  public void removeServer(int member) {
    leaving |= 1 << member;
    referee.rules.forEach(rules -> rules.askedToChange(this, member, false));
    call(() -> asMemberServer().removeServer(member));
  }

  /** Returns whether the state at an index is known. A store only tells its present state. */
  public boolean mayCompact(int index) {
    return index > 0 && (store == null ? appliedIndexes.contains(index) : index == lastApplied);
  }

  /** Returns the index of a call of compact that is late by some steps of the state machine. */
  int indexToCompact(int delay) {
    return store == null
        ? appliedIndexes.get(Math.max(0, appliedIndexes.size() - 1 - delay))
        : lastApplied;
  }

  /** Asks this server to compact its log up to an index. {@link #mayCompact} must allow that. */
  public void compact(int index) {
    call(
        () -> {
          String state = store == null ? stateAt(index) : store.snapshot();
          referee.snapshotRules.askedToCompact(index, state);
          asSnapshotServer().compact(index, state);
        });
  }

  /** Returns the state of a machine without a store. A later no-op leaves that state as it is. */
  private String stateAt(int index) {
    int changed = index;
    while (changed > 1 && "".equals(referee.committed.get(changed - 1).command())) {
      changed--;
    }
    return "state " + changed;
  }

  /** Returns whether this server leads, has saved a snapshot, and has another as a voter. */
  public boolean maySendSnapshot(int to) {
    return leader
        && to != id
        && Group.contains(referee.voters(id), to)
        && referee.disk(id).snapshot().index() > 0;
  }

  /** Sends the saved snapshot in the name of this server. {@link #maySendSnapshot} must hold. */
  public void sendSnapshot(int to) {
    new WatchedOutside().sent(to, new InstallSnapshot(campaignTerm, referee.disk(id).snapshot()));
  }

  /**
   * Gives a request to the store of this server. {@link Clients#maySend} must allow the request.
   *
   * @param answerIsLost whether the client misses all answers until it sends a request again
   */
  public void request(Request request, boolean answerIsLost) {
    WatchedStore receiver = Objects.requireNonNull(store, "only stage 6 has a store");
    referee.clients().send(request, answerIsLost);
    if (referee.answerRules != null) {
      referee.answerRules.requested(id, request);
    }
    call(() -> receiver.request(request));
  }

  RaftServer running() {
    return Objects.requireNonNull(server);
  }

  private MemberServer asMemberServer() {
    if (running() instanceof MemberServer members) {
      return members;
    }
    throw Rule.HAS_INTERFACE.broken(
        "Your Raft does not implement MemberServer. Name that interface in place of RaftServer, and add the methods addVoter and removeServer.");
  }

  private SnapshotServer asSnapshotServer() {
    if (running() instanceof SnapshotServer snapshots) {
      return snapshots;
    }
    throw Rule.HAS_INTERFACE.broken(
        "Your Raft does not implement SnapshotServer. Name that interface in place of MemberServer, and add the methods compact and receive for InstallSnapshot.");
  }

  /** Returns the student's object, or reports the use of reads that needs the interface. */
  ReadServer asReadServer(String use) {
    if (running() instanceof ReadServer reads) {
      return reads;
    }
    throw Rule.HAS_INTERFACE.broken(
        "%s, but your Raft does not implement ReadServer. Implement that interface, or send reads through the log.",
        use);
  }

  private void load(Snapshot snapshot) {
    lastApplied = snapshot.index();
    appliedIndexes.add(lastApplied);
    if (store != null) {
      store.queueRestore(snapshot);
    }
  }

  /**
   * Runs a call to the student's code, and then the calls between Raft and store that it causes.
   */
  private void call(Runnable call) {
    callOnce(call);
    if (store != null) {
      store.runQueuedCalls(this::callOnce);
    }
  }

  private void callOnce(Runnable call) {
    boolean wasLeader = leader;
    referee.calls++;
    isInCall = true;
    try {
      guard.call(
          referee.longestLog(),
          () -> {
            call.run();
            leader = running().isLeader();
          });
    } finally {
      referee.extraCalls += Shrinker.extraCalls(LoopTurns.ofLastCall());
    }
    isInCall = false;
    if (leader) {
      // A server can count votes after a restart, or after it has moved on to a higher term.
      if (!wasLeader && (campaignTerm == 0 || campaignTerm < statedTerm)) {
        campaignTerm = highestTerm;
      }
      mayRestartTimer();
      referee.leads(this, referee.term(campaignTerm), null);
    }
    if (referee.harmRules != null) {
      referee.harmRules.returned(this);
    }
  }

  private void campaigns(int term, int to) {
    if (term > campaignTerm) {
      int unasked = referee.voters(id) & ~askedInTerm & ~(1 << id);
      // A candidate that has heard nothing for a whole timeout has had the time to ask everybody.
      if (referee.isStrict() && referee.goal.hasChanges() && askedInTerm != 0 && unasked != 0) {
        throw Rule.CAMPAIGN_IS_COMPLETE.broken(
            "%s has campaigned for all of term %s, but has not asked %s. Its saved log has the voters %s.",
            this, campaignTerm, Words.servers(unasked), Words.servers(referee.voters(id)));
      }
      askedInTerm = 1 << id;
    }
    campaignTerm = term;
    askedInTerm |= askedInTerm == 0 ? 0 : 1 << to;
    askedForVotes |= 1 << to;
  }

  private void mayRestartTimer() {
    quietTicks = 0;
    ticksWithoutReason = 0;
  }

  /** Returns each line of the student's code in a stack trace once, or "" if it has none. */
  public static String place(StackTraceElement[] stack) {
    Set<String> lines = new LinkedHashSet<>();
    // A class of another package is a helper only if the student's code has called it.
    Set<String> ofHelpers = new LinkedHashSet<>();
    for (StackTraceElement frame : stack) {
      // An archive can run inside a request of another server, whose frames follow the guard's.
      if (frame.getClassName().equals(CallGuard.class.getName())
          && frame.getMethodName().equals("call")) {
        break;
      }
      if (STUDENTS_CLASS.matcher(frame.getClassName()).matches()) {
        lines.addAll(ofHelpers);
        lines.add(lineOf(frame));
      } else if (frame.getLineNumber() > 0
          && !PROVIDED_CLASS.matcher(frame.getClassName()).matches()) {
        ofHelpers.add(lineOf(frame));
      }
    }
    return lines.isEmpty() ? "" : " in " + String.join(", called from ", lines);
  }

  private static String lineOf(StackTraceElement frame) {
    return frame.getMethodName() + " (" + frame.getFileName() + ":" + frame.getLineNumber() + ")";
  }

  @Override
  public String toString() {
    return Words.server(id);
  }

  private final class WatchedOutside implements ReadOutside {
    @Override
    public void send(int to, Message message) {
      guard.effect(() -> sent(to, message));
    }

    @Override
    public void send(int to, InstallSnapshot message) {
      guard.effect(
          () -> {
            referee.snapshotRules.requireExact(WatchedServer.this, "sends", message.snapshot());
            sent(to, message);
          });
    }

    @Override
    public void send(int to, Probe message) {
      guard.effect(() -> sent(to, message));
    }

    @Override
    public void save(Saved state) {
      guard.effect(() -> saved(state, referee.disk(id).snapshot()));
    }

    @Override
    public void save(Saved state, Snapshot snapshot) {
      guard.effect(() -> saved(state, Objects.requireNonNull(snapshot, "the snapshot is null")));
    }

    @Override
    public void restore(Snapshot snapshot) {
      guard.effect(() -> restored(Objects.requireNonNull(snapshot, "restore(null)")));
    }

    @Override
    public void readable(int read) {
      guard.effect(
          () -> {
            if (store != null) {
              store.queueReadable(read);
            }
          });
    }

    @Override
    public void apply(int index, Entry entry) {
      guard.effect(() -> applied(index, entry));
    }

    @Override
    public int random(int bound) {
      timerRules.drewRandomNumber();
      return random.nextInt(bound);
    }

    private void sent(int to, Object sent) {
      if (to >= referee.size() && to < MemberServer.MAX_SERVERS && server instanceof MemberServer) {
        return; // the interface allows this receiver, but it does not run
      }
      if (to < 0 || to >= referee.size()) {
        throw new IllegalArgumentException(
            "send to " + to + ", but the servers are 0 to " + (referee.size() - 1));
      }
      Message message = Messages.asFigure2(sent, referee.committed);
      referee.messages++;
      listener.sent(to, sent);
      Term term =
          message instanceof AppendEntriesReply reply
              ? termOfReply(to, reply)
              : referee.term(message.term());
      if (referee.answerRules != null) {
        referee.answerRules.sent(id, to, sent);
      }
      statedTerm = Math.max(statedTerm, message.term());
      highestTerm = Math.max(highestTerm, statedTerm);
      if (message instanceof RequestVote) {
        campaigns(message.term(), to);
        mayRestartTimer();
      } else if (message instanceof RequestVoteReply reply && reply.granted()) {
        mayRestartTimer();
      } else if (message instanceof AppendEntries) {
        referee.leads(WatchedServer.this, term, sent);
      }
      timerRules.sent(to, message);
      for (Rules rules : referee.rules) {
        rules.sent(WatchedServer.this, to, message, term);
      }
    }

    private void saved(Saved state, Snapshot snapshot) {
      Disk before = referee.disk(id);
      if (!snapshot.equals(before.snapshot())) {
        listener.savesSnapshot(snapshot);
        referee.snapshotRules.requireExact(WatchedServer.this, "saves", snapshot);
      }
      referee.save(id, Objects.requireNonNull(state, "save(null)"), snapshot);
      listener.saved(before, referee.disk(id));
      for (Rules rules : referee.rules) {
        rules.saved(WatchedServer.this, before.whole());
      }
    }

    private void applied(int index, Entry entry) {
      listener.applied(index, Objects.requireNonNull(entry, "apply of null"));
      for (Rules rules : referee.rules) {
        rules.applied(WatchedServer.this, index, entry);
      }
      lastApplied = index;
      appliedIndexes.add(index);
      if (store != null) {
        store.queueApply(Entries.command(entry));
      }
    }

    private void restored(Snapshot snapshot) {
      listener.restored(snapshot);
      referee.snapshotRules.restores(WatchedServer.this, snapshot);
      load(snapshot);
    }
  }
}
