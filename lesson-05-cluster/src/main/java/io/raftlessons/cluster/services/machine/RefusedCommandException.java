package io.raftlessons.cluster.services.machine;

import io.raftlessons.cluster.services.CallLimit;
import io.raftlessons.cluster.services.machine.wire.InvocationState.ErrorKind;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Thrown if the machine does not carry out a command of a service, and does not store it either.
 */
final class RefusedCommandException extends Exception {
  private static final long serialVersionUID = 1;

  /** What the command lacks. A lack of room is no fault of the service. */
  enum Lack {
    NOTHING,
    ROOM,
    ROOM_IN_JOURNALS
  }

  private final Lack lack;

  /** The code of the terminal error that ends the invocation; 0 if a later attempt may succeed. */
  private final int terminalCode;

  /** The limit that ends the invocation; null if the command is refused for another reason. */
  private final @Nullable CallLimit limit;

  private final ErrorKind kind;

  private RefusedCommandException(int terminalCode, Lack lack, String message) {
    this(terminalCode, lack, message, null, ErrorKind.OTHER);
  }

  private RefusedCommandException(
      int terminalCode, Lack lack, String message, @Nullable CallLimit limit, ErrorKind kind) {
    super(message);
    this.limit = limit;
    this.kind = kind;
    this.lack = lack;
    this.terminalCode = terminalCode;
  }

  /** Returns an exception that fails the attempt. The service sends the command again later. */
  static RefusedCommandException retriable(String message) {
    return new RefusedCommandException(0, Lack.NOTHING, message);
  }

  /** Returns an exception after which the call is retried until there is room. */
  static RefusedCommandException lacksRoom(SharedLimit full, String message) {
    return new RefusedCommandException(0, Lack.ROOM, message, null, full.errorKind());
  }

  /** Returns an exception after which the call is retried until the journals have room. */
  static RefusedCommandException lacksRoomIn(JournalRoom journals) {
    return new RefusedCommandException(0, Lack.ROOM_IN_JOURNALS, journals.full());
  }

  /** Returns an exception that ends the invocation with an error. */
  static RefusedCommandException terminal(int code, String message) {
    return new RefusedCommandException(code, Lack.NOTHING, message);
  }

  /** Returns an exception that ends the invocation with an error because of a limit. */
  static RefusedCommandException over(CallLimit limit, int code, String message) {
    return new RefusedCommandException(code, Lack.NOTHING, message, limit, ErrorKind.OTHER);
  }

  Optional<CallLimit> limit() {
    return Optional.ofNullable(limit);
  }

  ErrorKind kind() {
    return kind;
  }

  Lack lack() {
    return lack;
  }

  int terminalCode() {
    return terminalCode;
  }
}
