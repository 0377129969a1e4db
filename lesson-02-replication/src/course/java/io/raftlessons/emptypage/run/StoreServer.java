package io.raftlessons.emptypage.run;

import com.google.protobuf.ByteString;
import io.raftlessons.emptypage.RaftServer;
import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.Message;
import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.Forward;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Connects a {@link RaftServer} to the network, the journal and the key-value store. One thread
 * calls all methods.
 *
 * <p>The interface does not say which server leads. So a follower offers a client's command to all
 * servers, until it has applied the command itself. Reads are commands too, so they are never
 * stale.
 */
final class StoreServer {
  static final List<String> NAMES = List.of("s0", "s1", "s2");

  /** The log has no snapshots, and all of it must fit into one message. */
  static final int MAX_ENTRIES = 5_000;

  private static final int RETRY_TICKS = 10;
  private static final Answer FULL =
      new Answer(
          507,
          "the log has reached its limit of "
              + MAX_ENTRIES
              + " entries. Lesson 4 adds snapshots. To begin with an empty store, quit and run the"
              + " command again with --fresh");

  private final int me;
  private final Journal journal;
  private final Consumer<Envelope.Builder> network;
  private final RandomGenerator random;
  private final KeyValueStore store = new KeyValueStore();
  private final RaftServer raft;

  /** The answers that clients of this server wait for, by command. */
  private final Map<String, CompletableFuture<Answer>> waiting = new LinkedHashMap<>();

  /**
   * The ids that this server has proposed in {@link #term}, so that retries do not fill the log.
   */
  private final Set<String> proposed = new HashSet<>();

  /** The term of the last message that this server has sent; 0 before the first one. */
  private int term;

  private int lastApplied;
  private long ticks;

  StoreServer(
      RaftServer.Factory factory,
      int me,
      Journal journal,
      Consumer<Envelope.Builder> network,
      RandomGenerator random) {
    this.me = me;
    this.journal = journal;
    this.network = network;
    this.random = random;
    raft = factory.start(me, NAMES.size(), journal.saved(), new RealOutside());
  }

  /** Returns the term in which this server leads, or 0 if it does not lead. */
  int leaderTerm() {
    return raft.isLeader() ? term : 0;
  }

  void tick() {
    raft.tick();
    if (++ticks % RETRY_TICKS == 0) {
      waiting.values().removeIf(CompletableFuture::isDone);
      List.copyOf(waiting.keySet()).forEach(this::offer);
    }
  }

  void receive(Envelope envelope) {
    if (envelope.hasForward()) {
      proposeIfLeader(envelope.getForward().getCommand().toStringUtf8());
    } else {
      raft.receive(NAMES.indexOf(envelope.getFrom()), Envelopes.unwrap(envelope));
    }
  }

  /** Completes the answer when this server applies the command. Retries until it is complete. */
  void submit(String command, CompletableFuture<Answer> answer) {
    if (Math.max(lastApplied, journal.saved().log().size()) >= MAX_ENTRIES) {
      answer.complete(FULL);
      return;
    }
    waiting.put(command, answer);
    offer(command);
  }

  private void offer(String command) {
    if (raft.isLeader()) {
      proposeIfLeader(command);
      return;
    }
    Forward forward = Forward.newBuilder().setCommand(ByteString.copyFromUtf8(command)).build();
    for (int peer = 0; peer < NAMES.size(); peer++) {
      if (peer != me) {
        sendEnvelope(peer, Envelope.newBuilder().setForward(forward));
      }
    }
  }

  private void proposeIfLeader(String command) {
    if (raft.isLeader() && !store.hasApplied(command) && proposed.add(KeyValueStore.id(command))) {
      raft.propose(command);
    }
  }

  private void sendEnvelope(int to, Envelope.Builder envelope) {
    network.accept(envelope.setFrom(NAMES.get(me)).setTo(NAMES.get(to)));
  }

  private final class RealOutside implements RaftServer.Outside {
    @Override
    public void send(int to, Message message) {
      if (to < 0 || to >= NAMES.size()) {
        throw new IllegalArgumentException("send to server " + to + ": the servers are 0, 1 and 2");
      }
      if (message.term() > term) {
        term = message.term();
        proposed.clear(); // another leader may have overwritten these commands
      }
      sendEnvelope(to, Envelopes.wrap(message));
    }

    @Override
    public void save(Saved state) {
      try {
        journal.save(state);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public void apply(int index, Entry entry) {
      if (index != lastApplied + 1) {
        throw new IllegalArgumentException(
            "apply of entry " + index + ", but the next entry to apply is " + (lastApplied + 1));
      }
      lastApplied = index;
      Optional<Answer> answer = store.apply(entry.command());
      CompletableFuture<Answer> client = waiting.remove(entry.command());
      if (client != null) {
        answer.ifPresent(client::complete);
      }
    }

    @Override
    public int random(int bound) {
      return random.nextInt(bound);
    }
  }
}
