package io.raftlessons.script;

import io.raftlessons.core.Role;
import io.raftlessons.wire.Envelope;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The servers of a script and the messages between them after a command.
 *
 * @param servers all servers, in the order in which they were started first
 * @param messages the messages in flight, in the order in which they were sent
 * @param cuts the links that are cut, such as {@code a > b}
 */
public record Situation(
    List<ServerState> servers, List<MessageInFlight> messages, List<String> cuts) {
  /**
   * The state of a server.
   *
   * @param down whether the server has crashed or stopped
   * @param stopReason why the server stopped by itself; empty if it did not
   * @param fields the fields that the lesson's traces show, with their values; empty if the server
   *     is down
   */
  public record ServerState(
      String id, boolean down, String stopReason, Role role, Map<String, String> fields) {
    /** Returns the value of a field, or "" if the server does not have it. */
    public String field(String name) {
      return fields.getOrDefault(name, "");
    }

    public boolean leads() {
      return !down && role == Role.LEADER;
    }
  }

  /**
   * A message in flight.
   *
   * @param place selects this message in a command, such as {@code a > b 2} for the second message
   *     from a to b
   * @param sentAt when the message was sent, in nanoseconds
   */
  public record MessageInFlight(String place, Envelope message, long sentAt) {}

  /** Returns the state of a server. */
  public ServerState server(String id) {
    return servers.stream().filter(server -> server.id().equals(id)).findFirst().orElseThrow();
  }

  /** Returns the leader of the highest term; empty if no server leads. */
  public Optional<ServerState> leader() {
    return servers.stream()
        .filter(ServerState::leads)
        .max((a, b) -> Long.compare(term(a), term(b)));
  }

  private static long term(ServerState server) {
    return Long.parseLong(server.fields().getOrDefault("currentTerm", "0"));
  }

  /**
   * Returns the first message in flight between two servers of this kind; empty if there is none.
   */
  public Optional<MessageInFlight> message(String from, String to, Envelope.BodyCase kind) {
    return messages.stream()
        .filter(m -> m.message().getFrom().equals(from) && m.message().getTo().equals(to))
        .filter(m -> m.message().getBodyCase() == kind)
        .findFirst();
  }
}
