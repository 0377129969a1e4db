package io.raftlessons.kvstore;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.raftlessons.kvstore.wire.Command;
import io.raftlessons.kvstore.wire.NodeMessage;
import io.raftlessons.kvstore.wire.SnapshotHeader;
import java.io.UncheckedIOException;
import java.util.Base64;

/**
 * Converts protobuf messages to commands and snapshots, and back. The Raft of the course takes only
 * text, so each message becomes a prefix and Base64.
 */
final class Encoding {
  /**
   * The prefix that distinguishes our commands from Raft's own entries. It also tells them from the
   * stored commands of version 0.10, so it must not change.
   */
  private static final String COMMAND_PREFIX = "store needs-version-0.11 ";

  /** The start of each snapshot, which tells it from a snapshot of version 0.10. */
  private static final String SNAPSHOT_PREFIX = "\0needs-version-0.11 ";

  private static final Command NO_OP = Command.getDefaultInstance();

  /** The two parts of a snapshot. */
  record State(SnapshotHeader header, String storeSnapshot) {}

  private Encoding() {}

  static String encode(Command command) {
    return COMMAND_PREFIX + toBase64(command);
  }

  static String encode(State state) {
    return SNAPSHOT_PREFIX + toBase64(state.header()) + "\n" + state.storeSnapshot();
  }

  /** Returns the command of an entry. Raft's own entries, such as configurations, become no-ops. */
  static Command decodeCommand(String text) {
    if (text.startsWith(COMMAND_PREFIX)) {
      return parse(Command.parser(), fromBase64(text.substring(COMMAND_PREFIX.length())));
    }
    return OldFormat.isCommand(text) ? OldFormat.decodeCommand(text) : NO_OP;
  }

  static State decodeState(String text) {
    if (!text.startsWith(SNAPSHOT_PREFIX)) {
      return OldFormat.decodeState(text);
    }
    int lineEnd = text.indexOf('\n');
    ByteString header = fromBase64(text.substring(SNAPSHOT_PREFIX.length(), lineEnd));
    return new State(parse(SnapshotHeader.parser(), header), text.substring(lineEnd + 1));
  }

  static NodeMessage decodeMessage(ByteString payload) {
    return parse(NodeMessage.parser(), payload);
  }

  /** Returns the command of an entry in a form that people can read. */
  static String describe(String text) {
    Command command = decodeCommand(text);
    return switch (command.getKindCase()) {
      case OPEN_SESSION -> "session " + command.getOpenSession();
      case EXECUTE -> "store " + Escaping.display(command.getExecute().getStoreCommand());
      case STORE_COMMAND -> "store " + Escaping.display(command.getStoreCommand());
      case CLOCK -> "clock " + command.getClock().getToMillis() + " ms";
      case BARRIER -> "barrier";
      case OLD_SESSION, KIND_NOT_SET -> text;
    };
  }

  private static String toBase64(MessageLite message) {
    return Base64.getEncoder().encodeToString(message.toByteArray());
  }

  private static ByteString fromBase64(String text) {
    return ByteString.copyFrom(Base64.getDecoder().decode(text));
  }

  private static <T> T parse(Parser<T> parser, ByteString bytes) {
    try {
      return parser.parseFrom(bytes);
    } catch (InvalidProtocolBufferException e) {
      throw new UncheckedIOException(e);
    }
  }
}
