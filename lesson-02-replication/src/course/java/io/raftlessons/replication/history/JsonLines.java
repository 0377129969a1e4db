package io.raftlessons.replication.history;

import io.raftlessons.replication.history.Operation.Kind;
import io.raftlessons.replication.history.Operation.Status;
import io.raftlessons.replication.keyvalue.JsonText;
import java.io.IOException;
import java.util.List;
import java.util.Locale;

/**
 * Writes a history as text for other checkers. Each operation is one line with a JSON object. Every
 * object has the fields client, op, key, value, output, call_ns, return_ns and status, in this
 * order. {@code value} and {@code output} are JSON values, {@code null} for none. The value of a
 * compare-and-set is {@code [expected, new]}. The status is ok, fail (certainly no effect) or
 * unknown.
 */
public final class JsonLines {
  private JsonLines() {}

  /** Writes the operations of a history in the given order. */
  public static void write(List<Operation> history, Appendable out) throws IOException {
    for (Operation operation : history) {
      out.append(line(operation)).append('\n');
    }
  }

  private static String line(Operation operation) {
    return "{\"client\":"
        + JsonText.quote(operation.client())
        + ",\"op\":\""
        + name(operation.kind())
        + "\",\"key\":"
        + JsonText.quote(operation.key())
        + ",\"value\":"
        + (operation.kind() == Kind.CAS
            ? "[" + orNull(operation.expect()) + "," + orNull(operation.value()) + "]"
            : orNull(operation.value()))
        + ",\"output\":"
        + orNull(operation.output())
        + ",\"call_ns\":"
        + operation.callNanos()
        + ",\"return_ns\":"
        + operation.returnNanos()
        + ",\"status\":\""
        + name(operation.status())
        + "\"}";
  }

  static String name(Kind kind) {
    return kind.name().toLowerCase(Locale.ROOT);
  }

  private static String name(Status status) {
    return status.name().toLowerCase(Locale.ROOT);
  }

  private static String orNull(String json) {
    return json.isEmpty() ? "null" : json;
  }
}
