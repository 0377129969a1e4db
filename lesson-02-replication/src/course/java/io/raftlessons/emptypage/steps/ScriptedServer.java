package io.raftlessons.emptypage.steps;

import static io.raftlessons.emptypage.RaftServer.NOBODY;

import io.raftlessons.emptypage.RaftServer;
import io.raftlessons.emptypage.RaftServer.AppendEntries;
import io.raftlessons.emptypage.RaftServer.AppendEntriesReply;
import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.Message;
import io.raftlessons.emptypage.RaftServer.RequestVote;
import io.raftlessons.emptypage.RaftServer.RequestVoteReply;
import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.emptypage.check.BrokenRule;
import io.raftlessons.emptypage.check.CallGuard;
import io.raftlessons.emptypage.check.Copies;
import io.raftlessons.emptypage.check.Words;
import io.raftlessons.emptypage.members.MemberServer;
import io.raftlessons.emptypage.snapshots.SnapshotServer;
import io.raftlessons.emptypage.snapshots.SnapshotServer.InstallSnapshot;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import io.raftlessons.emptypage.steps.RecordedOutside.Letter;
import io.raftlessons.emptypage.store.ReadServer;
import io.raftlessons.emptypage.store.ReadServer.Probe;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An object of the student's Raft in a {@link Scene}. The script makes a move, such as {@link
 * #receive}, and then says what it {@linkplain #expect expects}. Queries such as {@link #sent} see
 * only the reaction to the last move.
 *
 * <p>A server gets only answers to messages that it has sent, because a right design may ignore any
 * other reply. A script can answer a RequestVote itself. Only a {@link #peer} answers
 * AppendEntries, because the reply depends on how the design batches its entries.
 */
public final class ScriptedServer {
  /** Ticks within which every election timeout ends. The interface allows up to 60. */
  public static final int LONGEST_TIMEOUT = 100;

  /** Ticks within which each leader that passes chapter 2 sends a heartbeat. */
  public static final int HEARTBEAT_TICKS = 11;

  /** Ticks in which even a leader that sends one entry with each heartbeat repairs a short log. */
  private static final int EXCHANGE_TICKS = 150;

  /** Ticks that follow each call, because a right design may act only at a tick. */
  private static final int REACTION_TICKS = 2;

  private final Scene scene;
  private final int me;
  private final int servers;
  private final CallGuard guard;
  private final RecordedOutside outside;

  /** The student's object; null until its constructor has returned. */
  private @Nullable RaftServer raft;

  private boolean isLeader;

  /** The value of {@link #term} when the last move began. */
  private int termBeforeMove;

  /** The last message of each type that has arrived in an exchange since the last move began. */
  private final Map<Class<?>, String> lastInExchange = new LinkedHashMap<>();

  private ScriptedServer(Scene scene, int me, int servers, Saved saved, Snapshot snapshot) {
    this.scene = scene;
    this.me = me;
    this.servers = servers;
    guard = new CallGuard(scene.implementation(), Words.server(me));
    outside = new RecordedOutside(me, guard, saved, snapshot);
    guarded(
        () -> this + " starts",
        () -> {
          raft = scene.implementation().raft().start(me, servers, saved, snapshot, outside);
          isLeader = raft.isLeader();
        });
  }

  /** Starts s0 with an empty disk, as one of a number of servers. */
  public static ScriptedServer start(Scene scene, int servers) {
    scene.move("s0 starts as one of " + servers + " servers.");
    return withEmptyDisk(scene, 0, servers);
  }

  /** Starts a server with a disk, in a group that has begun with a number of servers. */
  public static ScriptedServer start(
      Scene scene, int me, int servers, Saved saved, Snapshot snapshot) {
    scene.move(Words.server(me) + " starts with " + Words.disk(saved, snapshot));
    return new ScriptedServer(scene, me, servers, saved, snapshot);
  }

  /** Starts another server of the same group with an empty disk. */
  public ScriptedServer peer(int other) {
    return withEmptyDisk(scene, other, servers);
  }

  private static ScriptedServer withEmptyDisk(Scene scene, int me, int servers) {
    Set<Integer> voters = new TreeSet<>();
    for (int voter = 0; voter < servers; voter++) {
      voters.add(voter);
    }
    Saved empty = new Saved(0, NOBODY, List.of());
    return new ScriptedServer(scene, me, servers, empty, new Snapshot(0, 0, voters, ""));
  }

  /** Returns the object that replaces this one after a crash. */
  public ScriptedServer restart() {
    scene.move(this + " crashes and restarts with " + outside.diskInWords());
    return new ScriptedServer(scene, me, servers, outside.saved(), outside.snapshot());
  }

  /** Calls a method of the student's object, as a move with this line. */
  public void call(String line, Consumer<RaftServer> call) {
    begin(line);
    run(() -> line, call);
    awaitReaction();
  }

  /**
   * Delivers a {@link Message}, an {@link InstallSnapshot} or a {@link Probe}. Ends the script at a
   * vote or a refusal for which this server has not asked.
   *
   * @throws IllegalArgumentException for an {@link AppendEntriesReply}, which must come from a peer
   */
  public void receive(int from, Object message) {
    requireRequestFor(from, message);
    call(arrival(from, message), server -> deliver(server, from, message));
  }

  /** Delivers a message every 5 ticks, until this server starts an election or that is overdue. */
  public void keepReceiving(int from, IntFunction<?> messageOfRound, String inWords) {
    begin(this + " receives from " + Words.server(from) + " every 5 ticks: " + inWords);
    for (int round = 1; round <= LONGEST_TIMEOUT / 5 && !startsElection(); round++) {
      Object message = messageOfRound.apply(round);
      requireRequestFor(from, message);
      run(from, message);
      pass(5, this::startsElection);
    }
  }

  private void requireRequestFor(int from, Object message) {
    if (message instanceof AppendEntriesReply) {
      throw new IllegalArgumentException("let a peer answer, in place of " + inWords(message));
    }
    if (message instanceof RequestVoteReply reply) {
      String voter = Words.server(from);
      scene.require(
          outside.hasAskedFor(from, reply),
          this + " asks " + voter + " for its vote, so that it can get " + inWords(reply) + ".",
          this + " has sent " + voter + " no RequestVote with that answer.");
    }
  }

  /** Drops the messages that this server has sent after its last move. */
  public void loseMessages() {
    begin("The messages of " + this + " are lost.");
  }

  public void propose(String command) {
    expectLeader();
    call(this + " is given the command " + command + ".", server -> server.propose(command));
  }

  public void addVoter(int member) {
    expectLeader();
    String line = this + " is asked to add " + Words.server(member) + ".";
    call(line, server -> ((MemberServer) server).addVoter(member));
  }

  public void removeServer(int member) {
    expectLeader();
    String line = this + " is asked to remove " + Words.server(member) + ".";
    call(line, server -> ((MemberServer) server).removeServer(member));
  }

  public void compact(int index, String state) {
    String line = this + " is asked to compact its log up to index " + index + ".";
    call(line, server -> ((SnapshotServer) server).compact(index, state));
  }

  public void tick(int ticks) {
    begin(this + " ticks " + ticks + " times.");
    pass(ticks, () -> false);
  }

  /** Ticks until this server asks for votes in a new term, and returns the number of ticks. */
  public int timeOut() {
    begin(this + " ticks until its election timeout.");
    int ticks = pass(LONGEST_TIMEOUT, this::startsElection);
    boolean asks = startsElection();
    String expected = this + " sends RequestVote in a new term within 60 ticks.";
    scene.require(asks, expected, asks ? "" : outside.reactionInWords());
    return ticks;
  }

  /** Lets this server time out, and gives it the votes that it asks for. */
  public void winElection() {
    scene.move(
        this + " wins an election, with a vote from each server that it asks.",
        () -> {
          timeOut();
          RequestVoteReply vote = new RequestVoteReply(term(), true);
          Set<Integer> asked = receivers(RequestVote.class);
          begin("");
          asked.forEach(voter -> run(voter, vote));
          awaitReaction();
        });
    expectLeader();
  }

  /**
   * Lets time pass in which this server and some others receive each other's messages. The exchange
   * continues the last move of each server, so it begins with the messages of that move.
   */
  public void exchangeWith(ScriptedServer... others) {
    List<ScriptedServer> group = new ArrayList<>(List.of(this));
    group.addAll(List.of(others));
    List<String> names = group.stream().map(ScriptedServer::toString).toList();
    scene.move(String.join(" and ", names) + " exchange messages for a while.");
    for (int tick = 0; tick < EXCHANGE_TICKS; tick++) {
      exchangeOnce(group);
    }
  }

  /** Works like {@link #exchangeWith}, but ends when the follower has confirmed a command. */
  public void replicateTo(ScriptedServer follower, String command) {
    scene.move(this + " and " + follower + " exchange messages until both have " + command + ".");
    for (int tick = 0; tick < EXCHANGE_TICKS && isLeader; tick++) {
      exchangeOnce(List.of(follower, this));
      int index = indexSent(follower.me, command);
      if (index > 0 && follower.confirmedIndex() >= index) {
        break;
      }
    }
    awaitReaction();
  }

  private static void exchangeOnce(List<ScriptedServer> group) {
    for (ScriptedServer receiver : group) {
      group.forEach(receiver::receiveInExchange);
      receiver.tickOnce();
    }
  }

  /** Returns the index with which this leader has sent a command to a follower, or else 0. */
  private int indexSent(int follower, String command) {
    for (AppendEntries request : sentTo(follower, AppendEntries.class)) {
      int position = request.entries().indexOf(new Entry(term(), command));
      if (position >= 0) {
        return request.prevLogIndex() + position + 1;
      }
    }
    return 0;
  }

  /** Continues the last move with ticks, until this leader has sent AppendEntries to a follower. */
  public void awaitRequestTo(ScriptedServer follower) {
    int ticks = pass(HEARTBEAT_TICKS, () -> !sentTo(follower.me, AppendEntries.class).isEmpty());
    if (ticks > 0) {
      scene.moves().extend("Then " + this + " ticks until its next heartbeat.");
    }
  }

  /** Delivers the next request of a leader. The reply stays in the network. */
  public void receiveRequestOf(ScriptedServer leader) {
    leader.awaitRequestTo(this);
    receiveFrom(leader);
  }

  /**
   * Delivers a copy of the first reply by which a follower has confirmed its {@link
   * #confirmedIndex}. Does nothing if the follower has confirmed nothing since its last move.
   */
  public void receiveLateSuccessOf(ScriptedServer follower) {
    for (AppendEntriesReply reply : follower.sentTo(me, AppendEntriesReply.class)) {
      if (reply.success() && reply.prevLogIndex() + reply.count() == follower.confirmedIndex()) {
        call(
            arrival(follower.me, reply) + " (a late copy)",
            server -> deliver(server, follower.me, reply));
        return;
      }
    }
  }

  /** Delivers the messages that another server has sent to this one after its last move. */
  public void receiveFrom(ScriptedServer sender) {
    List<Object> messages = sender.outside.takeMessagesTo(me);
    String words = String.join(", ", messages.stream().map(Words::message).distinct().toList());
    begin(
        this
            + " receives the last messages of "
            + sender
            + ": "
            + (words.isEmpty() ? "none" : words));
    messages.forEach(message -> run(sender.me, message));
    awaitReaction();
  }

  /** Ends the script with this server's reaction to the last move, unless that is as expected. */
  public void expect(boolean isMet, String expected) {
    expect(isMet, expected, isMet ? "" : outside.reactionInWords());
  }

  /** Ends the script unless an expectation about this server is met. */
  public void expect(boolean isMet, String expected, String seen) {
    if (!isMet && !lastInExchange.isEmpty()) {
      String messages = String.join(", and ", lastInExchange.values());
      scene.moves().extend(this + " last receives " + messages);
    }
    scene.expect(isMet, expected, seen);
  }

  /** Ends the script unless {@code isLeader} returns a value. */
  public void expectLeader(boolean leads, String expected) {
    expect(isLeader == leads, expected, roleInWords());
  }

  /** Ends the script unless this server has started an election in the last move, or has not. */
  public void expectElection(boolean starts, String expected) {
    String seen = this + (starts ? " starts no election." : " starts an election.");
    expect(startsElection() == starts, expected, seen);
  }

  /** Ends the script unless this server has applied exactly these commands since its start. */
  public void expectApplied(List<String> commands, String expected) {
    expect(outside.applied().equals(commands), expected, outside.appliedInWords());
  }

  /** Ends the script unless this server has applied a command since its start, or has not. */
  public void expectApplied(String command, boolean isApplied, String expected) {
    boolean isMet = outside.applied().contains(command) == isApplied;
    expect(isMet, expected, outside.appliedInWords());
  }

  /** Ends the script with the contents of this server's disk, unless they are as expected. */
  public void expectOnDisk(boolean isMet, String expected) {
    expect(isMet, expected, this + " has saved " + outside.diskInWords());
  }

  /** Describes the last messages between this server and another one. */
  public String lastExchangeWith(ScriptedServer other) {
    return lastMessageTo(other) + "\n" + other.lastMessageTo(this);
  }

  private String lastMessageTo(ScriptedServer other) {
    List<Object> messages = sentTo(other.me, Object.class);
    return messages.isEmpty()
        ? this + " sends nothing to " + other + "."
        : "In the end, " + this + " sends " + Words.message(messages.get(messages.size() - 1));
  }

  private void expectLeader() {
    scene.require(isLeader, this + " leads, because it has won the last election.", roleInWords());
  }

  private String roleInWords() {
    return "isLeader() of " + this + " returns " + isLeader + ".";
  }

  public boolean isLeader() {
    return isLeader;
  }

  /** Returns the highest term that this server has started with or sent. */
  public int term() {
    return outside.highestTerm();
  }

  /** Returns the record of all that this server has sent, saved and applied. */
  public RecordedOutside outside() {
    return outside;
  }

  public <T> List<T> sent(Class<T> type) {
    return outside.letters(type).stream().map(letter -> type.cast(letter.message())).toList();
  }

  public <T> List<T> sentTo(int to, Class<T> type) {
    return outside.letters(type).stream()
        .filter(letter -> letter.to() == to)
        .map(letter -> type.cast(letter.message()))
        .toList();
  }

  /** Returns the other servers to which this server has sent a type of message. */
  public Set<Integer> receivers(Class<?> type) {
    return new TreeSet<>(outside.letters(type).stream().map(Letter::to).toList());
  }

  public boolean grantsVote() {
    return sent(RequestVoteReply.class).stream().anyMatch(RequestVoteReply::granted);
  }

  public boolean refusesEntries() {
    return confirmedIndex() < 0 && !sent(AppendEntriesReply.class).isEmpty();
  }

  /** Returns the highest index that this server has answered with success, or else -1. */
  public int confirmedIndex() {
    int highest = -1;
    for (AppendEntriesReply reply : sent(AppendEntriesReply.class)) {
      if (reply.success()) {
        highest = Math.max(highest, reply.prevLogIndex() + reply.count());
      }
    }
    return highest;
  }

  @Override
  public String toString() {
    return Words.server(me);
  }

  private void begin(String move) {
    scene.move(move);
    outside.forgetReaction();
    lastInExchange.clear();
    termBeforeMove = term();
  }

  private boolean startsElection() {
    return sent(RequestVote.class).stream().anyMatch(request -> request.term() > termBeforeMove);
  }

  /** Lets the ticks after a call pass. The report names them unless they only do routine work. */
  private void awaitReaction() {
    boolean wasLeader = isLeader;
    int term = term();
    int sent = sent(Object.class).size();
    pass(REACTION_TICKS, () -> false);
    if (isLeader != wasLeader
        || term() != term
        || (!isLeader && sent(Object.class).size() > sent)) {
      scene.moves().extend("Then " + this + " ticks " + REACTION_TICKS + " times.");
    }
  }

  private int pass(int maxTicks, BooleanSupplier isDone) {
    int ticks = 0;
    while (ticks < maxTicks && !isDone.getAsBoolean()) {
      ticks++;
      tickOnce();
      // A right design may ask itself for its vote.
      outside.takeMessagesTo(me).forEach(message -> run(me, message));
    }
    return ticks;
  }

  private void tickOnce() {
    run(() -> this + " ticks", RaftServer::tick);
  }

  private void receiveInExchange(ScriptedServer sender) {
    for (Object message : sender.outside.takeMessagesTo(me)) {
      if (sender.me != me) {
        lastInExchange.put(message.getClass(), "from " + sender + ": " + inWords(message));
      }
      run(sender.me, message);
    }
  }

  private String arrival(int from, Object message) {
    String sender = Words.server(from) + (from == me ? " (itself)" : "");
    return this + " receives from " + sender + ": " + inWords(message);
  }

  /** Adds the hint of a refusal, because the next request of a leader may depend on the hint. */
  private static String inWords(Object message) {
    if (message instanceof AppendEntriesReply reply && !reply.success() && reply.hintIndex() != 0) {
      return Words.message(reply) + " hint=" + reply.hintIndex() + ":" + reply.hintTerm();
    }
    return Words.message(message);
  }

  private void run(int from, Object message) {
    if (from == me) {
      scene.moves().addDetail(this + message.getClass().getName(), arrival(from, message));
    }
    run(() -> arrival(from, message), server -> deliver(server, from, message));
  }

  private void run(Supplier<String> input, Consumer<RaftServer> call) {
    guarded(
        input,
        () -> {
          RaftServer running = Objects.requireNonNull(raft);
          call.accept(running);
          isLeader = running.isLeader();
        });
  }

  /** Runs the student's code. If that code fails, the report names the input of this call. */
  private void guarded(Supplier<String> input, Runnable call) {
    try {
      guard.call(call);
    } catch (BrokenRule broken) {
      scene.moves().stopAt(input.get());
      throw broken;
    }
  }

  private static void deliver(RaftServer server, int from, Object message) {
    if (message instanceof InstallSnapshot request) {
      ((SnapshotServer) server).receive(from, request);
    } else if (message instanceof Probe probe) {
      ((ReadServer) server).receive(from, probe);
    } else {
      server.receive(from, Copies.of((Message) message));
    }
  }
}
