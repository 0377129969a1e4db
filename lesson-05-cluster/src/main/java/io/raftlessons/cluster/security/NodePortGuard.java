package io.raftlessons.cluster.security;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerBuilder;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import io.raftlessons.cluster.config.Settings.Listener;
import java.util.Optional;

/** Refuses all calls at the port for nodes that arrive on the connection of another account. */
public final class NodePortGuard extends ServerTransportFilter implements ServerInterceptor {
  /** Why a connection is refused. A connection that is served lacks this attribute. */
  private static final Attributes.Key<String> REFUSAL = Attributes.Key.create("refusal");

  private final AllowedAccounts accounts;

  private NodePortGuard(AllowedAccounts accounts) {
    this.accounts = accounts;
  }

  /**
   * Adds the check to a server.
   *
   * @param accounts empty if the port serves all accounts
   */
  public static void protect(ServerBuilder<?> server, Optional<AllowedAccounts> accounts) {
    accounts
        .map(NodePortGuard::new)
        .ifPresent(guard -> server.addTransportFilter(guard).intercept(guard));
  }

  @Override
  public Attributes transportReady(Attributes connection) {
    return accounts
        .refusal(
            connection.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR),
            connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR))
        .map(reason -> connection.toBuilder().set(REFUSAL, reason).build())
        .orElse(connection);
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    String refusal = call.getAttributes().get(REFUSAL);
    if (refusal == null) {
      return next.startCall(call, headers);
    }
    accounts.logRefusal(Listener.NODE.label(), refusal);
    call.close(Status.PERMISSION_DENIED.withDescription(refusal), new Metadata());
    return new ServerCall.Listener<>() {};
  }
}
