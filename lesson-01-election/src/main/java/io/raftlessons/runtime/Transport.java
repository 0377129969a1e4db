package io.raftlessons.runtime;

import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.Envelope;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Sends messages between servers. A message may be lost, delayed or duplicated, and the protocol
 * must tolerate all three. Messages to one peer keep their order unless a connection breaks between
 * them or stalls, with two exceptions. Chunks of snapshots keep their order only among themselves.
 * And while messages wait for a thin link, votes, replies and additional heartbeats may overtake
 * them; see {@link ControlLane}.
 *
 * <p>Thread-safe. No method blocks.
 */
public interface Transport extends AutoCloseable {
  /**
   * The conditions that a server must meet; otherwise its messages are lost.
   *
   * @param maxMessageBytes the size of the largest serialized envelope that is sent
   * @param cluster the fingerprint that envelopes must carry; empty for any
   * @param localId the id of the server; empty for any
   */
  record Demands(int maxMessageBytes, OptionalLong cluster, Optional<String> localId) {
    /** No conditions: any server may use the transport. */
    public static final Demands NONE =
        new Demands(Integer.MAX_VALUE, OptionalLong.empty(), Optional.empty());
  }

  /**
   * Sends a message to {@code envelope.getTo()}. Drops it if the peer is unknown or unreachable, or
   * if its queue is full. A server treats an exception of this method as a lost message, and stops
   * at an {@link Error}.
   */
  void send(Envelope envelope);

  /**
   * Sets the handler for messages to this server. Called once, before the first message is
   * expected; earlier messages are dropped. The transport calls the handler on one of its threads,
   * so the handler must only pass the message to a loop.
   */
  void handle(Consumer<Envelope> handler);

  /**
   * Receives the newest configuration of the group, which contains the address of each member. A
   * server with changing members calls this method when it starts and after each change. A
   * transport that finds its peers in another way ignores the call.
   */
  default void members(Configuration latest) {}

  /**
   * Sets a function that tells, on any thread, whether this server is the leader. Only a leader
   * knows that the addresses in its configuration are the newest ones.
   */
  default void leadership(BooleanSupplier isLeader) {}

  /** Receives the id of this server's disk, which {@link #identify} reports to other servers. */
  default void storage(long id) {}

  /**
   * Finds out which process answers under an id at an address. Messages to that id keep their
   * route. A leader calls this method before it changes the address of a member.
   *
   * @param limit the longest time to wait for an answer
   * @return a future whose result is empty if no process answers in time, if this server itself
   *     answers, or if the transport cannot find out. If the future fails, so does the change
   */
  default CompletableFuture<Optional<PeerIdentity>> identify(
      String id, String address, Duration limit) {
    return CompletableFuture.completedFuture(Optional.empty());
  }

  /**
   * Finds out whether a member would answer if the configuration gave it this address. The member
   * may be this server. A leader refuses to move a voter that its majority needs, unless the result
   * is true.
   *
   * @param limit the longest time to wait for an answer
   */
  default CompletableFuture<Boolean> answersAt(String id, String address, Duration limit) {
    return identify(id, address, limit).thenApply(Optional::isPresent);
  }

  /**
   * Returns why this transport cannot reach a server that a new configuration gives this address;
   * empty if it may reach the server. The raft loop logs the result as a warning, and a leader does
   * not move a member from an address without a problem to one with a problem. An exception counts
   * as a problem. This method must neither connect nor block.
   */
  default Optional<String> addressProblem(String id, String address) {
    return Optional.empty();
  }

  /** Returns the peers to which no connection can be made, each with its address and the cause. */
  default SortedMap<String, String> unreachable() {
    return new TreeMap<>();
  }

  /**
   * Returns the links on which small messages arrive and large ones do not: those of this server,
   * and those that its peers have reported. A link is listed only after it has lost a message.
   */
  default List<StalledLink> stalledLinks() {
    return List.of();
  }

  /**
   * Sets a listener that is called if this transport can never send or receive again although it
   * was not closed. The server then stops and reports the cause. A transport that cannot break in
   * this way never calls the listener.
   */
  default void whenBroken(Consumer<Throwable> listener) {}

  /**
   * Returns the conditions that this transport sets. The server compares them with its settings
   * when it is created.
   */
  default Demands demands() {
    return Demands.NONE;
  }

  /** Stops sending and receiving. Idempotent. */
  @Override
  void close();
}
