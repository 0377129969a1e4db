package io.raftlessons.replication.history;

/**
 * An operation of a client on one key, and its outcome. Values are JSON texts in canonical form,
 * and "" means no value. So JSON's own {@code null} is not allowed as a value.
 *
 * @param expect the expected value of a compare-and-set; "" if the key must have no value
 * @param value the value that is put, set or appended, or the number that is added
 * @param output the answer if the status is OK: the value that a get found, whether a delete found
 *     a value, whether a compare-and-set has set the value, the new length of an array, or the new
 *     sum. A put has the answer ""
 * @param callNanos the time of the call, on a clock that all clients share
 * @param returnNanos when the client got its answer or gave up
 */
public record Operation(
    String client,
    Kind kind,
    String key,
    String expect,
    String value,
    String output,
    long callNanos,
    long returnNanos,
    Status status) {

  /** The operations of the key-value machine on a single key. */
  public enum Kind {
    GET,
    PUT,
    DELETE,
    CAS,
    APPEND,
    ADD
  }

  /** What the client knows about the effect of its call. */
  public enum Status {
    /** The client got an answer. The operation took effect once, between call and return. */
    OK,
    /** The operation certainly had no effect and never will have one. */
    FAIL,
    /**
     * The client got no answer. The operation takes effect once or never, at any time after the
     * call, even after the return.
     */
    UNKNOWN
  }

  public Operation {
    if (callNanos > returnNanos) {
      throw new IllegalArgumentException(
          "the return time " + returnNanos + " is before the call time " + callNanos);
    }
    if (expect.equals("null") || value.equals("null") || output.equals("null")) {
      throw new IllegalArgumentException("null is not allowed as a value; use \"\" for no value");
    }
  }

  /** Returns a text for people, such as {@code c1 cas x a>b = true [10, 20]}. */
  @Override
  public String toString() {
    StringBuilder text = new StringBuilder(client);
    text.append(' ').append(JsonLines.name(kind)).append(' ').append(key);
    switch (kind) {
      case CAS -> text.append(' ').append(orNone(expect)).append('>').append(value);
      case PUT, APPEND, ADD -> text.append(' ').append(value);
      case GET, DELETE -> {}
    }
    switch (status) {
      case OK -> text.append(kind == Kind.PUT ? "" : " = " + orNone(output));
      case FAIL -> text.append(" failed");
      case UNKNOWN -> text.append(" ?");
    }
    text.append(" [").append(callNanos).append(", ");
    return text.append(status == Status.UNKNOWN ? "..." : returnNanos).append(']').toString();
  }

  private static String orNone(String value) {
    return value.isEmpty() ? "none" : value;
  }
}
