package io.raftlessons.runtime;

import io.grpc.Status;
import java.util.Objects;

/**
 * Describes the status of a gRPC call for a message to the user, like {@link Reasons}.
 *
 * @hidden
 */
@Internal
public final class GrpcReasons {
  private GrpcReasons() {}

  /** Returns the description of a status, or says that the status has none. */
  public static String of(Status status) {
    return Objects.requireNonNullElse(status.getDescription(), "no reason given");
  }
}
