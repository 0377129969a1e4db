package io.raftlessons.cluster.admin;

import com.google.protobuf.Message;
import io.grpc.Context.CancellableContext;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.javalin.config.JavalinConfig;
import io.javalin.http.Context;
import io.javalin.http.HttpResponseException;
import io.raftlessons.cluster.operator.NodeCalls;
import io.raftlessons.cluster.operator.wire.OperatorGrpc;
import io.raftlessons.runtime.GrpcReasons;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;

/**
 * Lets the command {@code cluster} of versions before 0.3 manage this cluster. These commands find
 * the leader themselves: they send requests for the gRPC service {@code Operator} of any node to
 * {@code POST /operator/METHOD?node=HOST:PORT&millis=LIMIT}. The answers have their length in front
 * of them, and the length 0 follows the last one. Delete this class when no such command is in use.
 */
public final class OldCommandRoutes implements AdminRoutes {
  private static final int MAX_CALLS = 4;
  private static final long MAX_MILLIS = Duration.ofHours(1).toMillis();
  private static final String TYPE = "application/x-protobuf";

  private final NodeCalls calls;
  private final Predicate<String> knownAddress;
  private final Semaphore free = new Semaphore(MAX_CALLS);

  /**
   * @param knownAddress whether an address belongs to a node of this cluster. Requests are passed
   *     on to no other address
   */
  public OldCommandRoutes(NodeCalls calls, Predicate<String> knownAddress) {
    this.calls = calls;
    this.knownAddress = knownAddress;
  }

  @Override
  public void configure(JavalinConfig config) {
    config.routes.post("/operator/{method}", this::pass);
    config.routes.exception(
        StatusRuntimeException.class,
        (e, request) -> {
          request.header("grpc-status", Integer.toString(e.getStatus().getCode().value()));
          AdminServer.error(request, 502, GrpcReasons.of(e.getStatus()));
        });
  }

  private void pass(Context request) throws IOException {
    ServiceAdmin.refusePages(request);
    String node = String.valueOf(request.queryParam("node"));
    if (!TYPE.equals(request.header("content-type"))) {
      throw new HttpResponseException(415, "only older 'cluster' commands use this path");
    }
    if (!knownAddress.test(node) || !free.tryAcquire()) {
      throw Status.FAILED_PRECONDITION // The command then tries the next node.
          .withDescription("this node cannot pass requests on to " + node)
          .asRuntimeException();
    }
    // Cancels the call if the answer cannot be written. Otherwise, the node would wait for the
    // receiver until the time limit, and send no other snapshots.
    CancellableContext context = io.grpc.Context.current().withCancellation();
    io.grpc.Context outer = context.attach();
    try {
      MethodDescriptor<Message, Message> method = method(request.pathParam("method"));
      Iterator<Message> answers =
          calls.call(
              node,
              method,
              method.parseRequest(new ByteArrayInputStream(request.bodyAsBytes())),
              Duration.ofMillis(
                  Math.max(1, Math.min(MAX_MILLIS, MemberAdmin.number(request, "millis", 1)))));
      AdminServer.stream(
          request,
          TYPE,
          out -> {
            while (answers.hasNext()) {
              answers.next().writeDelimitedTo(out);
            }
            out.write(0);
          });
    } finally {
      context.detachAndCancel(outer, null);
      free.release();
    }
  }

  @SuppressWarnings("unchecked") // All methods of the service exchange messages.
  private static MethodDescriptor<Message, Message> method(String name) {
    return OperatorGrpc.getServiceDescriptor().getMethods().stream()
        .filter(method -> name.equals(method.getBareMethodName()))
        .map(method -> (MethodDescriptor<Message, Message>) method)
        .findFirst()
        .orElseThrow(() -> new HttpResponseException(404, "unknown request " + name));
  }
}
