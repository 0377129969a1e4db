package io.raftlessons.emptypage.run;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.raftlessons.emptypage.store.Store.Request;
import java.net.URLEncoder;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The service of lessons 2 to 4, around a {@link KeyValueStore}. A follower offers a client's
 * command to all servers, until it has applied the command itself. Reads are commands too, so they
 * are never stale.
 */
final class KeyValueService implements Service {
  /** Without snapshots, the whole log must fit into one message. */
  static final int MAX_ENTRIES = 5_000;

  private static final Answer LOG_FULL =
      new Answer(
          507,
          "the log has reached its limit of "
              + MAX_ENTRIES
              + " entries. Lesson 4 adds snapshots. To begin with an empty store, quit and run the"
              + " command again with --fresh");

  private final LabServer host;
  private final boolean hasSnapshots;
  private final Supplier<String> ids;
  private final KeyValueStore store;

  /** The answers that clients of this server wait for, by command. */
  private final Map<String, CompletableFuture<Answer>> waiting = new LinkedHashMap<>();

  /** The ids that were proposed in {@link #term} and not applied, so that retries add no entry. */
  private final Set<String> proposed = new HashSet<>();

  /** The last term in which this server has proposed a command; 0 before the first one. */
  private int term;

  /**
   * @param ids returns unique ids, which sort by the time of their creation
   */
  KeyValueService(LabServer host, boolean hasSnapshots, Supplier<String> ids) {
    this.host = host;
    this.hasSnapshots = hasSnapshots;
    this.ids = ids;
    store = new KeyValueStore(hasSnapshots);
  }

  @Override
  public void submit(Request request, CallOptions options, CompletableFuture<Answer> answer) {
    if (!hasSnapshots && host.lastIndex() >= MAX_ENTRIES) {
      answer.complete(LOG_FULL);
      return;
    }
    String key = URLEncoder.encode(request.key(), UTF_8); // only the value may contain spaces
    String command = KeyValueStore.command(ids.get(), request.method(), key, request.value());
    waiting.put(command, answer);
    offer(command);
  }

  @Override
  public void retry() {
    waiting.values().removeIf(CompletableFuture::isDone);
    waiting.keySet().forEach(this::offer);
  }

  private void offer(String command) {
    if (host.leaderTerm() != 0) {
      proposeIfLeader(command);
    } else {
      host.broadcast(command);
    }
  }

  @Override
  public void receive(int from, ByteString command) {
    proposeIfLeader(command.toStringUtf8());
  }

  private void proposeIfLeader(String command) {
    if (host.leaderTerm() == 0 || store.hasApplied(command)) {
      return;
    }
    if (host.leaderTerm() != term) {
      term = host.leaderTerm();
      proposed.clear(); // another leader may have overwritten these commands
    }
    if (proposed.add(KeyValueStore.id(command))) {
      host.propose(command);
    }
  }

  @Override
  public void apply(String command) {
    proposed.remove(KeyValueStore.id(command));
    Optional<Answer> answer = store.apply(command);
    CompletableFuture<Answer> client = waiting.remove(command);
    if (client != null) {
      answer.ifPresent(result -> host.answer(client, result));
    }
  }

  @Override
  public void readable(int id) {
    throw new IllegalStateException("readable(" + id + "), but no read was started");
  }

  @Override
  public String snapshot() {
    return store.snapshot();
  }

  @Override
  public void restore(String snapshot) {
    store.restore(snapshot);
  }
}
