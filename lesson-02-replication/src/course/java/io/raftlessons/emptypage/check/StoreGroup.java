package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.store.ShrinkableStore;
import io.raftlessons.emptypage.store.Store;
import io.raftlessons.emptypage.store.Store.Request;
import io.raftlessons.emptypage.store.Store.StoreOutside;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Two objects of the student's store, for which a script plays Raft and the clients. At first s0
 * leads, and s1 applies each command too.
 */
public final class StoreGroup {
  /** How often a client sends a request. A right store need not answer the first copy. */
  private static final int MAX_SENDINGS = 3;

  /** The limit on the commands and reads that follow from one move. */
  private static final int MAX_REACTIONS = 1_000;

  /** The number of characters that a report shows of a command or a snapshot. */
  private static final int MAX_SHOWN_LENGTH = 80;

  private final Implementation implementation;
  private final Queue<String> proposed = new ArrayDeque<>();
  private final Queue<Integer> reads = new ArrayDeque<>();
  private Consumer<String> moves;
  private Server leader;
  private Server follower;
  private boolean isFollowerCutOff;

  /** The id of the last client that {@link #newGet} has made up. Scripts use lower ids. */
  private int lastReader = 900;

  /** Starts both stores. The consumer receives a line for each move. */
  public StoreGroup(Implementation implementation, Consumer<String> moves) {
    this.implementation = implementation;
    this.moves = moves;
    leader = new Server(0);
    follower = new Server(1);
    leader.leads = true;
  }

  public boolean canForget() {
    return leader.store instanceof ShrinkableStore;
  }

  /** Returns the first request of a new client, which reads a key. */
  public Request newGet(String key) {
    return new Request(++lastReader, 1, "GET", key, "");
  }

  /** Makes several moves, and tells them as one line. */
  public void inOneMove(String line, Runnable parts) {
    Consumer<String> told = moves;
    told.accept(line);
    moves = part -> {};
    parts.run();
    moves = told;
  }

  /** Sends a request to the leader, and lets Raft do all that the store asks for. */
  public void serve(Request request) {
    String line = leader + " serves " + Words.request(request) + leader.againIfAsked(request) + ".";
    int sendings = 0;
    try {
      do {
        sendings++;
        leader.request(request);
        settle();
      } while (answerTo(request).isEmpty() && sendings < MAX_SENDINGS);
    } finally {
      String retries = " For lack of an answer, the client sends it " + sendings + " times.";
      moves.accept(sendings == 1 ? line : line + retries);
    }
  }

  /** Sends a request to the leader. Its command or its read waits for a later move. */
  public void send(Request request) {
    moves.accept(
        leader
            + " receives "
            + Words.request(request)
            + leader.againIfAsked(request)
            + ", and Raft does nothing yet.");
    leader.request(request);
  }

  /** Sends a request to the follower, and returns that server's answer. */
  public Optional<String> askFollower(Request request) {
    moves.accept(follower + " does not lead, and receives " + Words.request(request) + ".");
    follower.request(request);
    return Optional.ofNullable(follower.answers.get(request));
  }

  /** Applies the waiting commands, and then confirms the waiting reads. */
  public void commit() {
    moves.accept(
        "Raft commits all waiting commands"
            + (hasWaitingRead() ? ", and then confirms the reads." : "."));
    settle();
  }

  public void loseProposals() {
    moves.accept("Raft loses the waiting commands.");
    proposed.clear();
  }

  public boolean hasWaitingRead() {
    return !reads.isEmpty();
  }

  public void confirmOldestRead() {
    Integer id = reads.poll();
    if (id != null) {
      moves.accept("Raft confirms the oldest waiting read with readable(" + id + ").");
      leader.call(store -> store.readable(id));
    }
  }

  /** Returns the leader's first answer since the last sending of a request. */
  public Optional<String> answerTo(Request request) {
    return Optional.ofNullable(leader.answers.get(request));
  }

  public String answerInWords(Request request) {
    return leader
        + answerTo(request).map(value -> " answers \"" + value + "\".").orElse(" does not answer.");
  }

  public String snapshot() {
    moves.accept(leader + " takes a snapshot.");
    return leader.snapshot();
  }

  public void restore(String snapshot) {
    moves.accept(leader + " restores that snapshot: " + quoted(snapshot));
    leader.restore(snapshot);
  }

  public void restartLeader() {
    String snapshot = snapshotFor(leader + " takes a snapshot, restarts, and restores it");
    leader = new Server(leader.id);
    leader.restore(snapshot);
    leader.leads = true;
  }

  /** Restarts the leader from its snapshot, which must then have the same text as before. */
  public void compareWithRestoredCopy() {
    String before = leader.snapshot();
    restartLeader();
    String after = snapshotFor(leader + " takes another snapshot");
    if (!after.equals(before)) {
      int same = 0;
      while (same < Math.min(before.length(), after.length())
          && before.charAt(same) == after.charAt(same)) {
        same++;
      }
      throw Rule.EQUAL_SNAPSHOTS.broken(
          "The state has not changed, but after %s equal characters, the first snapshot has %s, and the second has %s.",
          same, quoted(before.substring(same)), quoted(after.substring(same)));
    }
  }

  public void cutOffFollower() {
    moves.accept(follower + " has applied all commands so far, and is cut off.");
    isFollowerCutOff = true;
  }

  /**
   * Swaps the roles of the two stores. A follower that was cut off has missed commands, so that
   * follower first restores a snapshot of the old leader.
   */
  public void changeLeader() {
    if (isFollowerCutOff) {
      follower.restore(snapshotFor(follower + " restores a new snapshot of " + leader));
      isFollowerCutOff = false;
    }
    moves.accept(follower + " becomes the leader.");
    Server former = leader;
    leader = follower;
    follower = former;
    leader.leads = true;
    follower.leads = false;
  }

  void removeSession(int client) {
    moves.accept(
        "The session of " + Words.client(client) + " expires: removeSession(" + client + ").");
    replicate(store -> ((ShrinkableStore) store).removeSession(client));
  }

  void removeKey(String key) {
    moves.accept("The key " + key + " is deleted: removeKey(\"" + key + "\").");
    replicate(store -> ((ShrinkableStore) store).removeKey(Copies.of(key)));
  }

  /** Returns the leader's snapshot, and tells a move together with the text of that snapshot. */
  private String snapshotFor(String move) {
    String end = ".";
    try {
      String snapshot = leader.snapshot();
      end = ": " + quoted(snapshot);
      return snapshot;
    } finally {
      moves.accept(move + end);
    }
  }

  private static String quoted(String text) {
    String shown =
        text.length() > MAX_SHOWN_LENGTH ? text.substring(0, MAX_SHOWN_LENGTH) + "..." : text;
    StringBuilder quoted = new StringBuilder("\"");
    for (int i = 0; i < shown.length(); i++) {
      char sign = shown.charAt(i);
      if (sign == '\n') {
        quoted.append("\\n");
      } else if (sign < ' ') {
        quoted.append('\\').append(Integer.toOctalString(sign));
      } else {
        quoted.append(sign);
      }
    }
    return quoted.append('"').toString();
  }

  private void apply(String command) {
    try {
      replicate(store -> store.apply(command));
    } catch (BrokenRule broken) {
      String seen = String.valueOf(broken.getMessage());
      String stop = seen.endsWith(".") ? "" : ".";
      throw broken.rule().broken("%s%s The applied command is %s.", seen, stop, quoted(command));
    }
  }

  private void settle() {
    for (int count = 0; !proposed.isEmpty() || !reads.isEmpty(); count++) {
      if (count == MAX_REACTIONS) {
        throw Rule.CALLS_RETURN.broken("The store of %s proposes or reads without end.", leader);
      } else if (proposed.isEmpty()) {
        int id = reads.remove();
        leader.call(store -> store.readable(id));
      } else {
        apply(proposed.remove());
      }
    }
  }

  private void replicate(Consumer<Store> change) {
    leader.call(change);
    if (!isFollowerCutOff) {
      follower.call(change);
    }
  }

  /** One object of the student's store, and its outside. */
  private final class Server implements StoreOutside {
    final int id;
    final Map<Request, String> answers = new HashMap<>();
    boolean leads;

    /** The student's object; null until its constructor has returned. */
    @Nullable Store store;

    private final CallGuard guard;
    private final List<Request> asked = new ArrayList<>();
    private boolean isInRequest;
    private String lastSnapshot = "";

    Server(int id) {
      this.id = id;
      guard = new CallGuard(implementation, "The store of " + Words.server(id));
      guard.call(() -> store = implementation.store().orElseThrow().apply(this));
    }

    void call(Consumer<Store> method) {
      guard.call(() -> method.accept(Objects.requireNonNull(store)));
    }

    void request(Request request) {
      asked.add(request);
      answers.remove(request);
      isInRequest = true;
      call(running -> running.request(Copies.of(request)));
      isInRequest = false;
    }

    void restore(String snapshot) {
      call(running -> running.restore(snapshot));
    }

    String againIfAsked(Request request) {
      return asked.contains(request) ? " again" : "";
    }

    String snapshot() {
      call(
          running ->
              lastSnapshot = Objects.requireNonNull(running.snapshot(), "the snapshot is null"));
      return lastSnapshot;
    }

    @Override
    public boolean isLeader() {
      return leads;
    }

    @Override
    public void propose(String command) {
      guard.effect(
          () -> {
            if (store instanceof ShrinkableStore && !isInRequest) {
              throw Rule.PROPOSES_IN_REQUEST.broken(
                  "The store of %s proposes \"%s\" in another method.", this, command);
            } else if (leads) {
              proposed.add(Objects.requireNonNull(command, "propose(null)"));
            }
          });
    }

    @Override
    public void read(int readId) {
      if (leads) {
        guard.effect(() -> reads.add(readId));
      }
    }

    @Override
    public void answer(int client, int number, String value) {
      guard.effect(
          () -> {
            Objects.requireNonNull(value, WatchedStore.NULL_ANSWER);
            for (Request request : asked) {
              if (request.client() == client && request.number() == number) {
                answers.putIfAbsent(request, value);
              }
            }
          });
    }

    @Override
    public String toString() {
      return Words.server(id);
    }
  }
}
