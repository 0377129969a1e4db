package io.raftlessons.kvstore;

import static io.raftlessons.emptypage.members.MemberServer.MAX_SERVERS;

import com.google.protobuf.ByteString;
import io.raftlessons.emptypage.replica.RaftReplica;
import io.raftlessons.emptypage.run.Answer;
import io.raftlessons.emptypage.store.Store.Request;
import io.raftlessons.kvstore.wire.NodeMessage;
import io.raftlessons.kvstore.wire.Reply;
import io.raftlessons.kvstore.wire.Session;
import io.raftlessons.kvstore.wire.StoreRequest;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Serves the calls of {@code ./lab raft run} that have {@code ?client=7&number=1}. They test the
 * store without the ingress, so this class sends them to all servers. Their sessions never expire,
 * because the caller may repeat a request at any time.
 */
final class NamedClients {
  private static final int MAX_KNOWN_CLIENTS = 10_000;

  /** Takes the place of the store's answer. No store answers with such characters. */
  private static final String OUTDATED = "number is outdated";

  private record Waiting(Request request, LabCall call) {}

  private final RaftReplica<?> replica;
  private final Sessions sessions;

  /** The open calls, by the id of their messages. */
  private final Map<Long, Waiting> waiting = new TreeMap<>();

  /** The highest number that this server has seen of each client, in the order of last use. */
  private final Map<Integer, Integer> highest = new LinkedHashMap<>(16, 0.75f, true);

  private long lastId;

  NamedClients(RaftReplica<?> replica, Sessions sessions, RandomGenerator random) {
    this.replica = replica;
    this.sessions = sessions;
    lastId = random.nextLong();
  }

  void call(Request request, LabCall call) {
    waiting.put(++lastId, new Waiting(request, call));
    broadcast(lastId, request);
  }

  void tick() {
    waiting.values().forEach(each -> each.call().tick(Answer.UNKNOWN));
    waiting.values().removeIf(each -> each.call().hasEnded());
  }

  void retry() {
    waiting.forEach((id, each) -> broadcast(id, each.request()));
  }

  private void broadcast(long id, Request request) {
    ByteString payload =
        Forwarder.requestMessage(id, request.client(), request.number(), request).toByteString();
    IntStream.range(0, MAX_SERVERS).forEach(server -> replica.send(server, payload));
  }

  /** Handles an outdated request, and the reply to a named client. Returns false for the rest. */
  boolean consumes(int from, NodeMessage message) {
    if (message.hasRequest() && isOutdated(message.getRequest())) {
      Reply.Builder reply =
          Reply.newBuilder().setId(message.getRequest().getId()).setValue(OUTDATED);
      replica.send(from, NodeMessage.newBuilder().setReply(reply).build().toByteString());
      return true;
    }
    Reply reply = message.getReply();
    Waiting open = message.hasReply() ? waiting.get(reply.getId()) : null;
    if (open == null) {
      return false;
    }
    if (reply.hasRejection()) {
      replica.answer(open.call().outcome, Outcome.FULL);
    } else if (reply.getValue().equals(OUTDATED)) {
      open.call().end(Answer.outdated(open.request()));
    } else if (reply.hasValue() && !open.call().losesAnswer()) {
      replica.answer(open.call().outcome, Outcome.done(reply.getValue()));
    }
    return true;
  }

  /** Notes the number of a named client, and returns whether the client has used a higher one. */
  private boolean isOutdated(StoreRequest request) {
    if (!isNamed(request.getClient())) {
      return false;
    }
    int seen = highest.merge(request.getClient(), request.getNumber(), Math::max);
    if (highest.size() > MAX_KNOWN_CLIENTS) {
      highest.remove(highest.keySet().iterator().next());
    }
    int executed = sessions.find(request.getClient()).map(Session::getLastNumber).orElse(0);
    return request.getNumber() < Math.max(seen, executed);
  }

  /** Applies a request. A named client gets a session first, and may repeat a rejected number. */
  void withSession(int client, Runnable apply) {
    if (!isNamed(client)) {
      apply.run();
      return;
    }
    Optional<Session> before = sessions.find(client);
    sessions.put(
        before.orElse(Session.newBuilder().setName("c" + client).setClient(client).build()));
    apply.run();
    Optional<Session> after = sessions.find(client).or(() -> before);
    after.ifPresent(
        session ->
            sessions.put(
                session.toBuilder()
                    .clearRejectedNumber()
                    .setLastUseMillis(Long.MAX_VALUE)
                    .build()));
  }

  private static boolean isNamed(int client) {
    return client < Sessions.FIRST_CLIENT;
  }
}
