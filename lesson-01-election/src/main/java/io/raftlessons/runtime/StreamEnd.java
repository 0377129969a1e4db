package io.raftlessons.runtime;

/**
 * Why a stream between two servers has ended.
 *
 * @param code the kind of the reason. Both transports use the names of gRPC's status codes
 * @param reason a sentence for the log, which may come from the peer
 */
record StreamEnd(String code, String reason) {
  private static final String SAME_ID = "ALREADY_EXISTS";

  /** A header or a frame is malformed. */
  static StreamEnd malformed(String reason) {
    return new StreamEnd("INVALID_ARGUMENT", reason);
  }

  /** The receiver does not accept the sender until somebody changes one of the two. */
  static StreamEnd refused(String reason) {
    return new StreamEnd("FAILED_PRECONDITION", reason);
  }

  /** The receiver is another process with the sender's id. */
  static StreamEnd sameId(String id) {
    return new StreamEnd(SAME_ID, sameIdReason(id));
  }

  /** Version 0.19 has no code for this refusal and compares the reason, so keep these words. */
  private static String sameIdReason(String id) {
    return "the id " + id + " already belongs to the server that was called";
  }

  /** The receiver is the sender's own process. */
  static StreamEnd ownCall(String id) {
    return refused("server " + id + " has called itself");
  }

  static StreamEnd overLimit(String reason) {
    return new StreamEnd("RESOURCE_EXHAUSTED", reason);
  }

  static StreamEnd replaced(String reason) {
    return new StreamEnd("ABORTED", reason);
  }

  /** The connection has failed, and another attempt may succeed. */
  static StreamEnd unavailable(String reason) {
    return new StreamEnd("UNAVAILABLE", reason);
  }

  static StreamEnd timedOut(String reason) {
    return new StreamEnd("DEADLINE_EXCEEDED", reason);
  }

  static StreamEnd cancelled(String reason) {
    return new StreamEnd("CANCELLED", reason);
  }

  static StreamEnd insecure(String reason) {
    return new StreamEnd("UNAUTHENTICATED", reason);
  }

  /** Returns whether the peer has answered, but does not accept the stream. */
  boolean isRefusal() {
    return switch (code) {
      case SAME_ID,
          "FAILED_PRECONDITION",
          "INVALID_ARGUMENT",
          "UNIMPLEMENTED",
          "RESOURCE_EXHAUSTED",
          "ABORTED" ->
          true;
      default -> false;
    };
  }

  /** Returns whether the receiver has refused a sender with this id as {@link #sameId}. */
  boolean isSameId(String id) {
    return code.equals(SAME_ID) || reason.equals(sameIdReason(id));
  }

  boolean isInsecure() {
    return code.equals("PERMISSION_DENIED") || code.equals("UNAUTHENTICATED");
  }

  /** Returns a text of limited length without control characters, which could forge log lines. */
  @Override
  public String toString() {
    return readable(code, 30) + ": " + readable(reason, 300);
  }

  private static String readable(String text, int maxLength) {
    return text.substring(0, Math.min(text.length(), maxLength)).replaceAll("\\p{Cntrl}", " ");
  }
}
