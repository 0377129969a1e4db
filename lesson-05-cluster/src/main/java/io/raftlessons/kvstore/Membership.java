package io.raftlessons.kvstore;

import com.google.protobuf.ByteString;
import io.raftlessons.emptypage.replica.RaftReplica;
import io.raftlessons.kvstore.wire.Command;
import io.raftlessons.kvstore.wire.NodeMessage;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Adds or removes one voter for an operator. Raft would accept a change after which no majority
 * runs, and could then never undo it. So the leader first checks with pings which servers run.
 */
final class Membership {
  enum Action {
    ADD,
    REMOVE
  }

  enum Result {
    DONE,
    NOT_LEADER,
    BUSY,
    TOO_FEW_VOTERS,
    SERVERS_DO_NOT_RUN,
    UNKNOWN
  }

  private static final int RETRY_TICKS = 10;

  /** A change that has no result yet. */
  private static final class Change {
    final long id; // marks the barrier and the pings of this change
    final Action action;
    final int server;
    final long deadlineTick;
    final CompletableFuture<Result> caller;
    final Set<Integer> running = new TreeSet<>(); // the servers that have answered a ping
    boolean isBarrierApplied;
    boolean isProposed;

    Change(
        long id, Action action, int server, long deadlineTick, CompletableFuture<Result> caller) {
      this.id = id;
      this.action = action;
      this.server = server;
      this.deadlineTick = deadlineTick;
      this.caller = caller;
    }
  }

  private final RaftReplica<?> replica;
  private final RandomGenerator random;
  private @Nullable Change open; // null if no change is open
  private long ticks;

  Membership(RaftReplica<?> replica, RandomGenerator random) {
    this.replica = replica;
    this.random = random;
  }

  void change(Action action, int server, int timeoutTicks, CompletableFuture<Result> caller) {
    if (!replica.isLeader()) {
      replica.answer(caller, Result.NOT_LEADER);
    } else if (open != null) {
      replica.answer(caller, Result.BUSY);
    } else {
      open = new Change(random.nextLong(), action, server, ticks + timeoutTicks, caller);
      // Until a new entry is applied, this server's voters may be stale. Raft also accepts a change
      // only after it has committed an entry of this term.
      replica.propose(Encoding.encode(Command.newBuilder().setBarrier(open.id).build()));
    }
  }

  void onBarrier(long id) {
    if (open != null && open.id == id) {
      open.isBarrierApplied = true;
    }
  }

  void onPing(int from, long id) {
    replica.send(from, NodeMessage.newBuilder().setPong(id).build().toByteString());
  }

  void onPong(int from, long id) {
    if (open != null && open.id == id) {
      open.running.add(from);
    }
  }

  void tick() {
    ticks++;
    if (open == null || ticks % RETRY_TICKS != 0) {
      return;
    }
    if (ticks > open.deadlineTick) {
      finish(open, open.isProposed ? Result.UNKNOWN : Result.SERVERS_DO_NOT_RUN);
    } else if (!replica.isLeader() && !open.isProposed) {
      finish(open, Result.NOT_LEADER);
    } else if (open.isBarrierApplied) {
      advance(open);
    }
  }

  private void advance(Change change) {
    Set<Integer> wanted = wantedVoters(change);
    if (wanted.equals(replica.voters())) {
      finish(change, Result.DONE);
    } else if (wanted.size() < 2) {
      finish(change, Result.TOO_FEW_VOTERS);
    } else if (enoughServersRun(change, wanted)) {
      propose(change); // again and again, because Raft ignores a change that comes too early
    } else {
      ByteString ping = NodeMessage.newBuilder().setPing(change.id).build().toByteString();
      wanted.forEach(server -> replica.send(server, ping));
    }
  }

  private Set<Integer> wantedVoters(Change change) {
    Set<Integer> voters = new TreeSet<>(replica.voters());
    switch (change.action) {
      case ADD -> voters.add(change.server);
      case REMOVE -> voters.remove(change.server);
    }
    return voters;
  }

  private static boolean enoughServersRun(Change change, Set<Integer> wanted) {
    if (change.action == Action.ADD && !change.running.contains(change.server)) {
      return false;
    }
    return wanted.stream().filter(change.running::contains).count() > wanted.size() / 2;
  }

  private void propose(Change change) {
    change.isProposed = true;
    switch (change.action) {
      case ADD -> replica.addVoter(change.server);
      case REMOVE -> replica.removeServer(change.server);
    }
  }

  private void finish(Change change, Result result) {
    replica.answer(change.caller, result);
    open = null;
  }
}
