package io.raftlessons.script;

import io.raftlessons.wire.Envelope;

/**
 * Selects messages by sender and receiver: {@code a > b}, or {@code a <> b} for both directions.
 * {@code *} stands for any server.
 */
record Link(String from, String to, boolean bothWays) {
  private static final String ANY_SERVER = "*";

  /** Parses the first three arguments of a command. */
  static Link of(Stage stage, Command command) {
    if (command.args().size() < 3) {
      throw command.error("name the messages as FROM > TO or FROM <> TO");
    }
    String arrow = command.arg(1);
    if (!arrow.equals(">") && !arrow.equals("<>")) {
      throw command.error("expected > or <>, but found " + arrow);
    }
    return new Link(serverAt(stage, command, 0), serverAt(stage, command, 2), arrow.equals("<>"));
  }

  private static String serverAt(Stage stage, Command command, int i) {
    return command.arg(i).equals(ANY_SERVER) ? ANY_SERVER : stage.actor(command, i).id();
  }

  boolean carries(Envelope message) {
    return (is(from, message.getFrom()) && is(to, message.getTo()))
        || (bothWays && is(to, message.getFrom()) && is(from, message.getTo()));
  }

  /** Returns the words that name this link in a command. */
  String inWords() {
    return from + (bothWays ? " <> " : " > ") + to;
  }

  private static boolean is(String pattern, String id) {
    return pattern.equals(ANY_SERVER) || pattern.equals(id);
  }
}
