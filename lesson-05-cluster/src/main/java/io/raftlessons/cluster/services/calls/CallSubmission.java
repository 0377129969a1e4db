package io.raftlessons.cluster.services.calls;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.raftlessons.cluster.services.ServiceCallException;
import io.raftlessons.cluster.services.machine.Acceptance;
import io.raftlessons.cluster.services.wire.Control;
import io.raftlessons.cluster.services.wire.InputPart;
import io.raftlessons.cluster.services.wire.Invoke;
import io.raftlessons.cluster.services.wire.ServiceCommand;
import io.raftlessons.cluster.services.wire.ServiceReply;
import io.raftlessons.runtime.EventLoop;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Stores one call in its partition, in several commands if its input is long. A submission succeeds
 * only if the partition has the whole input of the call, or of another call with its key (JN-20).
 *
 * @param partBytes the most bytes of the input in one command
 * @param log appends a command to the partition, and returns the reply with any status
 * @param acceptance reads linearizably what the partition has of the call
 */
record CallSubmission(
    EventLoop loop,
    Invoke call,
    int partBytes,
    Function<ServiceCommand, CompletableFuture<ServiceReply>> log,
    Supplier<CompletableFuture<Acceptance>> acceptance) {

  /** Returns a reply with status OK, or fails with a {@link ServiceCallException}. */
  CompletableFuture<ServiceReply> submit() {
    int missing = call.getInput().size() - partBytes;
    Invoke first =
        missing <= 0
            ? call
            : call.toBuilder()
                .setInput(call.getInput().substring(0, partBytes))
                .setMissing(missing)
                .build();
    return log.apply(ServiceCommand.newBuilder().setInvoke(first).build())
        .thenCompose(
            reply -> {
              boolean isOwn = ServiceCalls.requireOk(reply).getId().equals(call.getId());
              if (reply.getWhole() || (isOwn && missing <= 0)) {
                return completedFuture(reply);
              }
              return isOwn ? appendFrom(partBytes, reply) : confirm(reply);
            });
  }

  /** Appends the rest of the input. The result is the first reply, unless another call has won. */
  private CompletableFuture<ServiceReply> appendFrom(int offset, ServiceReply first) {
    int end = Math.min(offset + partBytes, call.getInput().size());
    InputPart.Builder part =
        InputPart.newBuilder()
            .setId(call.getId())
            .setOffset(offset)
            .setInput(call.getInput().substring(offset, end))
            .setNotBefore(call.getNotBefore());
    return log.apply(ServiceCommand.newBuilder().setInputPart(part).build())
        .thenCompose(
            reply -> {
              if (reply.getWhole()) {
                return completedFuture(first);
              }
              return reply.getStatus() == ServiceReply.Status.OK && end < call.getInput().size()
                  ? appendFrom(end, first)
                  : confirm(first);
            });
  }

  /**
   * Reads the outcome that the replies have left open: the partition has discarded the parts, or it
   * has a half-stored call of a rule level below 0.8, which also gets the status OK.
   */
  private CompletableFuture<ServiceReply> confirm(ServiceReply first) {
    return confirm(first, loop.now() + TimeUnit.MILLISECONDS.toNanos(call.getTimeout()));
  }

  private CompletableFuture<ServiceReply> confirm(ServiceReply first, long deadline) {
    return acceptance
        .get()
        .thenComposeAsync(
            found ->
                switch (found.state()) {
                  case ACCEPTED ->
                      completedFuture(
                          found.id().equals(first.getId())
                              ? first
                              : ServiceReply.newBuilder().setId(found.id()).build());
                  case ARRIVING -> pause(deadline).thenCompose(over -> confirm(first, deadline));
                  case ABANDONED -> replace(found.id());
                  case UNKNOWN -> throw discarded();
                },
            loop::execute);
  }

  private CompletableFuture<?> pause(long deadline) {
    if (loop.now() >= deadline) {
      throw new ServiceCallException(
          503,
          "another call with this key has not sent its whole input yet; try again in a minute");
    }
    CompletableFuture<Boolean> over = new CompletableFuture<>();
    loop.schedule(CommandAppender.PAUSE_NANOS, () -> over.complete(true));
    return over;
  }

  /** Frees the key of an invocation that has never run, with a command that all levels know. */
  private CompletableFuture<ServiceReply> replace(String abandoned) {
    Control.Builder purge = Control.newBuilder().setId(abandoned).setAction(Control.Action.PURGE);
    return log.apply(ServiceCommand.newBuilder().setControl(purge).build())
        .thenCompose(
            reply -> {
              if (abandoned.equals(call.getId())) {
                throw discarded(); // The id is spent: its callers have received the failure.
              }
              if (reply.getStatus() != ServiceReply.Status.NOT_FOUND
                  && reply.getStatus() != ServiceReply.Status.GONE) {
                ServiceCalls.requireOk(reply);
              }
              return submit();
            });
  }

  private static ServiceCallException discarded() {
    return new ServiceCallException(
        503, "the cluster has discarded the input before it was complete; send the call again");
  }
}
