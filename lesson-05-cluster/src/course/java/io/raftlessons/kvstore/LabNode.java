package io.raftlessons.kvstore;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.raftlessons.emptypage.ingress.Ingress;
import io.raftlessons.emptypage.ingress.Ingress.Call;
import io.raftlessons.emptypage.replica.RaftReplica;
import io.raftlessons.emptypage.run.Answer;
import io.raftlessons.emptypage.run.CallOptions;
import io.raftlessons.emptypage.run.HttpApi;
import io.raftlessons.emptypage.run.LabServer;
import io.raftlessons.emptypage.run.Service;
import io.raftlessons.emptypage.store.Store;
import io.raftlessons.emptypage.store.Store.Request;
import io.raftlessons.emptypage.store.Store.StoreOutside;
import io.raftlessons.kvstore.wire.Command;
import io.raftlessons.kvstore.wire.NodeMessage;
import io.raftlessons.kvstore.wire.OpenSession;
import io.raftlessons.kvstore.wire.Reply;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Wraps a {@link Node} for {@code ./lab raft run}: serves callers that name their own client, and
 * rejects an idempotency key that belongs to another request. The class is in the package of the
 * node, so that the node's parts need not be public.
 *
 * <p>The session of an idempotency key has the name {@code kKEY/DIGEST}, with the request's digest.
 */
public final class LabNode implements Service {
  public static final Answer FULL =
      new Answer(
          507,
          HttpFront.STORE_FULL
              + ". To begin with an empty store, quit and run the command again with --fresh");

  /** Takes the place of the store's answer. No store answers with such characters. */
  private static final String KEY_IN_USE = "key in use";

  private final LabServer lab;
  private final RaftReplica<?> replica;
  private final Sessions sessions = new Sessions();

  /** The name of the latest session of each idempotency key. That session may have ended. */
  private final Map<String, String> sessionsByKey = new HashMap<>();

  private final IngressWatch ingress;
  private final NamedClients namedClients;
  private final Node node;
  private int lastCall;

  public LabNode(
      LabServer lab,
      RaftReplica<?> replica,
      Function<StoreOutside, Store> newStore,
      Ingress.Factory newIngress,
      RandomGenerator random) {
    this.lab = lab;
    this.replica = replica;
    ingress = new IngressWatch(lab, newIngress);
    namedClients = new NamedClients(replica, sessions, random);
    Ingress.Factory gapless = GaplessIngress.ifNeeded(ingress, newStore, lab::millis);
    node =
        new Node(
            new Forwarder(replica, gapless, random, lab::millis),
            new StoreServer(replica, sessions, newStore, lab::millis),
            new Membership(replica, random));
  }

  /** Returns the command of an entry in a form that people can read. */
  public static String describe(String command) {
    return Encoding.describe(command);
  }

  @Override
  public void submit(Request request, CallOptions options, CompletableFuture<Answer> answer) {
    String key = Escaping.escapeKey(request.key());
    String value = Escaping.escapeValue(request.value());
    Timeouts timeouts = new Timeouts(Duration.ofMillis(10L * lab.slowdown()));
    int timeout = options.lostAnswers().isPresent() ? Timeouts.MIN_TICKS : timeouts.ticks();
    LabCall open = new LabCall(answer, timeout, options.lostAnswers().orElse(0));
    Future<?> unused =
        open.outcome.thenAccept(outcome -> answer.complete(answerOf(request, outcome)));
    if (request.client() == HttpApi.NO_CLIENT) {
      Call call =
          new Call(
              ++lastCall, idempotencyKey(request, options), request.method(), key, value, timeout);
      ingress.watch(call.id(), open);
      node.forwarder().call(call, open.outcome);
    } else {
      namedClients.call(
          new Request(request.client(), request.number(), request.method(), key, value), open);
    }
  }

  /** Adds the digest, because an ingress may assume that equal keys mean equal requests. */
  private static String idempotencyKey(Request request, CallOptions options) {
    if (options.idempotencyKey().isEmpty() || request.method().equals("GET")) {
      return "";
    }
    String text =
        String.join(" ", request.method(), Escaping.escapeKey(request.key()), request.value());
    String key = URLEncoder.encode(options.idempotencyKey(), UTF_8).replace("%2F", "/");
    return key + "/" + UUID.nameUUIDFromBytes(text.getBytes(UTF_8));
  }

  private static Answer answerOf(Request request, Outcome outcome) {
    return switch (outcome.kind()) {
      case DONE ->
          outcome.value().equals(KEY_IN_USE)
              ? Answer.KEY_IN_USE
              : Answer.done(request, Escaping.unescapeValue(outcome.value()));
      case NOT_DONE -> Answer.NOT_DONE;
      case UNKNOWN -> Answer.UNKNOWN;
      case FULL -> FULL;
    };
  }

  @Override
  public void tick() {
    node.tick();
    namedClients.tick();
  }

  @Override
  public void retry() {
    namedClients.retry();
  }

  @Override
  public void receive(int from, ByteString payload) {
    NodeMessage message = Encoding.decodeMessage(payload);
    OpenSession open = message.getOpenSession();
    if (message.hasOpenSession() && replica.isLeader() && isKeyInUse(open.getName())) {
      Reply.Builder reply = Reply.newBuilder().setId(open.getId()).setValue(KEY_IN_USE);
      replica.send(from, NodeMessage.newBuilder().setReply(reply).build().toByteString());
    } else if (!namedClients.consumes(from, message)) {
      node.receive(from, payload);
    }
  }

  /** Skips the second of two sessions for one key. The retry of its call is then rejected. */
  @Override
  public void apply(String text) {
    Command command = Encoding.decodeCommand(text);
    if (command.hasExecute()) {
      namedClients.withSession(command.getExecute().getClient(), () -> node.apply(text));
    } else if (command.hasOpenSession()) {
      applyIfKeyIsFree(command.getOpenSession(), text);
    } else if (command.hasOldSession()) {
      applyIfKeyIsFree(command.getOldSession(), text);
    } else {
      node.apply(text);
    }
    if (command.hasClock()) {
      sessionsByKey.values().retainAll(sessions.names());
    }
  }

  private void applyIfKeyIsFree(String session, String text) {
    if (!isKeyInUse(session)) {
      node.apply(text);
      noteKey(session);
    }
  }

  /** Returns whether another open session has the same idempotency key. */
  private boolean isKeyInUse(String session) {
    String owner = sessionsByKey.getOrDefault(keyOf(session), session);
    return !owner.equals(session) && sessions.names().contains(owner);
  }

  private void noteKey(String session) {
    sessionsByKey.put(keyOf(session), session);
  }

  /** Returns the name of a session without its digest, or the whole name if it has no digest. */
  private static String keyOf(String session) {
    int slash = session.lastIndexOf('/');
    return slash < 0 ? session : session.substring(0, slash + 1);
  }

  @Override
  public void readable(int id) {
    node.readable(id);
  }

  @Override
  public String snapshot() {
    return node.snapshot();
  }

  @Override
  public void restore(String snapshot) {
    node.restore(snapshot);
    sessionsByKey.clear();
    sessions.names().forEach(this::noteKey);
  }
}
