package io.raftlessons.kvstore;

import io.raftlessons.emptypage.replica.RaftReplica;
import io.raftlessons.emptypage.store.Store;
import io.raftlessons.emptypage.store.Store.Request;
import io.raftlessons.emptypage.store.Store.StoreOutside;
import io.raftlessons.kvstore.WaitingList.Sender;
import io.raftlessons.kvstore.wire.Command;
import io.raftlessons.kvstore.wire.Execute;
import io.raftlessons.kvstore.wire.NodeMessage;
import io.raftlessons.kvstore.wire.OpenSession;
import io.raftlessons.kvstore.wire.Rejection;
import io.raftlessons.kvstore.wire.Reply;
import io.raftlessons.kvstore.wire.StoreRequest;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Serves the {@link Forwarder}s of all servers. On the leader, this class opens sessions, gives
 * requests to the store, and sends the replies. A follower refuses each attempt. On every server,
 * this class passes the committed commands to the {@link ReplicatedState}.
 */
final class StoreServer {
  private record RequestId(int client, int number) {}

  private final RaftReplica<?> replica;
  private final Sessions sessions;
  private final ProposalCollector proposals;
  private final Store store;
  private final ReplicatedState state;
  private final Housekeeping housekeeping;
  private final WaitingList<String> waitingSessions = new WaitingList<>();
  private final WaitingList<RequestId> waitingRequests = new WaitingList<>();

  /**
   * The bytes of answers that this tick may still send. Without a limit, many reads of a long value
   * would fill the heap. An attempt beyond the limit gets no reply, and its ingress retries.
   */
  private int answerBudget = Quota.MAX_BYTES;

  /** The total size of the store's answers in bytes. {@link #apply} resets it for each command. */
  private long answeredBytes;

  StoreServer(
      RaftReplica<?> replica,
      Sessions sessions,
      Function<StoreOutside, Store> newStore,
      LongSupplier millis) {
    this.replica = replica;
    this.sessions = sessions;
    proposals = new ProposalCollector(replica, newStore, this::answer);
    store = proposals.store();
    state = new ReplicatedState(store, sessions, new UncountedValues(store, newStore));
    housekeeping = new Housekeeping(replica, state, millis);
  }

  // The messages of the forwarders

  void onOpenSession(int from, OpenSession message) {
    Sender sender = new Sender(from, message.getId());
    if (!replica.isLeader()) {
      refuse(sender);
      return;
    }
    boolean isFirst = waitingSessions.add(message.getName(), sender);
    if (isFirst) {
      proposeEntry(Command.newBuilder().setOpenSession(message.getName()));
    }
  }

  void onRequest(int from, StoreRequest message) {
    Sender sender = new Sender(from, message.getId());
    if (!replica.isLeader()) {
      refuse(sender);
      return;
    }
    Request request =
        new Request(
            message.getClient(),
            message.getNumber(),
            message.getMethod(),
            message.getKey(),
            message.getValue());
    boolean isFirst =
        waitingRequests.add(new RequestId(request.client(), request.number()), sender);
    // A repeated write waits for the entry of its first attempt. A repeated read goes to the store
    // again, because Raft does not repeat a lost probe, the heartbeat of ReadIndex.
    if (isFirst || request.method().equals("GET")) {
      for (String command : proposals.askStore(request)) {
        proposeEntry(Command.newBuilder().setExecute(state.withRequest(command, request)));
      }
    }
  }

  void tick() {
    if (!replica.isLeader()) {
      waitingSessions.removeAll().forEach(this::refuse);
      waitingRequests.removeAll(); // no refusal, because the next leader may still commit them
    }
    waitingSessions.tick();
    waitingRequests.tick();
    housekeeping.tick();
    answerBudget = Quota.MAX_BYTES;
  }

  /** Sends an answer of the store to each attempt that waits for it. */
  private void answer(int client, int number, String value) {
    answeredBytes += value.length();
    for (Sender sender : waitingRequests.remove(new RequestId(client, number))) {
      if (value.length() <= answerBudget) {
        answerBudget -= value.length();
        reply(List.of(sender), Reply.newBuilder().setValue(value));
      }
    }
  }

  // The results of Raft. Every server gets them, but only the leader has waiting attempts.

  void apply(Command command) {
    answeredBytes = 0; // only the answer to a command takes room in a session
    switch (command.getKindCase()) {
      case OPEN_SESSION -> applyOpenSession(command.getOpenSession());
      case EXECUTE -> applyExecute(command.getExecute());
      case CLOCK -> {
        state.advance(command.getClock());
        housekeeping.clockApplied();
      }
      case STORE_COMMAND -> {
        // Only version 0.10, or a store that proposes outside of a request, writes this kind.
        state.executeUncounted(command.getStoreCommand());
        housekeeping.storeChanged();
      }
      case OLD_SESSION -> OldFormat.addSession(sessions, command.getOldSession());
      case BARRIER, KIND_NOT_SET -> {}
    }
    housekeeping.commandAnswered(answeredBytes);
  }

  private void applyOpenSession(String name) {
    OptionalInt client = state.openSession(name);
    List<Sender> senders = waitingSessions.remove(name);
    if (client.isPresent()) {
      reply(senders, Reply.newBuilder().setClient(client.getAsInt()));
    } else {
      reply(senders, Reply.newBuilder().setRejection(Rejection.TOO_MANY_SESSIONS));
    }
  }

  private void applyExecute(Execute request) {
    Optional<Rejection> rejection = state.execute(request);
    if (rejection.isPresent()) {
      RequestId id = new RequestId(request.getClient(), request.getNumber());
      reply(waitingRequests.remove(id), Reply.newBuilder().setRejection(rejection.get()));
    } else {
      housekeeping.storeChanged(); // the store has already replied, through answer()
    }
  }

  void readable(int id) {
    store.readable(id);
  }

  String snapshot() {
    return state.snapshot();
  }

  void restore(String snapshot) {
    state.restore(snapshot);
    housekeeping.clockApplied(); // a snapshot stands for its clock entries too
  }

  private void proposeEntry(Command.Builder command) {
    replica.propose(Encoding.encode(command.build()));
  }

  /** Refuses an attempt that the store has not seen, and that therefore never takes effect. */
  private void refuse(Sender sender) {
    reply(List.of(sender), Reply.newBuilder().setLeaderHint(replica.leader()));
  }

  private void reply(List<Sender> senders, Reply.Builder reply) {
    for (Sender sender : senders) {
      NodeMessage message = NodeMessage.newBuilder().setReply(reply.setId(sender.id())).build();
      replica.send(sender.server(), message.toByteString());
    }
  }
}
