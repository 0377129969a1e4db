package io.raftlessons.cluster.services.machine;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftlessons.cluster.log.Rules.Rule;
import io.raftlessons.cluster.services.AttemptStart;
import io.raftlessons.cluster.services.CallLimit;
import io.raftlessons.cluster.services.machine.Allowance.Use;
import io.raftlessons.cluster.services.machine.RefusedCommandException.Lack;
import io.raftlessons.cluster.services.machine.wire.InvocationState;
import io.raftlessons.cluster.services.machine.wire.InvocationState.ErrorKind;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.FrameDecoder;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.protocol.ProtocolVersion;
import io.raftlessons.cluster.services.protocol.wire.Error;
import io.raftlessons.cluster.services.protocol.wire.Start;
import io.raftlessons.cluster.services.protocol.wire.StateEntry;
import io.raftlessons.cluster.services.protocol.wire.Suspension;
import io.raftlessons.cluster.services.wire.AttemptFailed;
import io.raftlessons.cluster.services.wire.Deployment;
import io.raftlessons.cluster.services.wire.RetryPolicy;
import io.raftlessons.cluster.services.wire.ServiceReply;
import io.raftlessons.cluster.services.wire.ServiceReply.Status;
import io.raftlessons.cluster.services.wire.Told;
import io.raftlessons.replication.keyvalue.PersistentMap;
import io.raftlessons.runtime.Reasons;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Starts attempts, and applies the messages that services send during them. */
final class Attempts {
  private static final int MAX_ERROR_LENGTH = 1_000;

  private final LimitChecks limits;
  private final Deployments deployments;
  private final VirtualObjects objects;
  private final Invocations invocations;
  private final InvocationTable table;
  private final Commands commands;

  Attempts(
      LimitChecks limits,
      Deployments deployments,
      VirtualObjects objects,
      Invocations invocations,
      Commands commands) {
    this.limits = limits;
    this.deployments = deployments;
    this.objects = objects;
    this.invocations = invocations;
    this.table = invocations.table();
    this.commands = commands;
  }

  /** Returns what an attempt needs; empty if the invocation has ended or must wait. */
  Optional<AttemptStart> start(String id) {
    Invocation invocation = table.running(id);
    if (invocation == null || !invocation.canRun(invocations.time())) {
      return Optional.empty();
    }
    InvocationState state = invocation.state();
    String chosen = invocations.deploymentChanges().ofNextAttempt(invocation);
    // A deployment cannot be removed while an invocation needs it.
    Deployment deployment =
        Objects.requireNonNull(deployments.directory().deployments().get(chosen), chosen);
    VirtualObject object = objects.get(invocation.object());
    long time = invocations.time();
    ProtocolVersion protocol = ProtocolVersion.ofStored(deployment.getProtocolVersion());
    // Old calls that fail again and again must not starve the calls that can end and make room.
    boolean yields = state.getFailures() > 0 && !table.journals().isLargestHere(invocation);
    return Optional.of(
        new AttemptStart(
            id,
            deployment,
            deployments.handler(chosen, state.getService(), state.getHandler()),
            "/invoke/" + state.getService() + "/" + state.getHandler(),
            () -> replay(invocation, object, time, protocol),
            invocation.journal().size(),
            yields ? invocations.quorumTime() : state.getCreated()));
  }

  private static ByteString replay(
      Invocation invocation, VirtualObject object, long time, ProtocolVersion protocol) {
    List<ByteString> frames = new ArrayList<>();
    frames.add(
        Frame.of(MessageType.START, startMessage(invocation, object, time, protocol)).toBytes());
    invocation.journal().entries().forEach(entry -> frames.add(entry.value().toBytes()));
    return ByteString.copyFrom(frames); // shares the memory of the journal
  }

  private static Start startMessage(
      Invocation invocation, VirtualObject object, long time, ProtocolVersion protocol) {
    InvocationState state = invocation.state();
    Start.Builder start =
        Start.newBuilder()
            .setId(InvocationIds.toBytes(state.getId()))
            .setDebugId(state.getId())
            .setKnownEntries(invocation.journal().size())
            .setKey(state.getKey())
            .setRetryCountSinceLastStoredEntry(state.getFailures())
            .setDurationSinceLastStoredEntry(time - state.getLastProgress())
            .setRandomSeed(InvocationIds.randomSeed(state.getId()));
    if (protocol == ProtocolVersion.V7 && !state.getIdempotencyKey().isEmpty()) {
      start.setIdempotencyKey(state.getIdempotencyKey());
    }
    for (PersistentMap.Entry<String, ByteString> value : object.values()) {
      start.addStateMap(
          StateEntry.newBuilder().setKey(VirtualObject.bytes(value.key())).setValue(value.value()));
    }
    return start.build();
  }

  /** Applies messages that a service has sent during an attempt. */
  ServiceReply applyServiceMessages(Told told, long epoch) {
    ServiceReply refusal = refusal(told.getId(), told.getAttempt(), epoch);
    if (refusal != null) {
      return refusal;
    }
    String sender = told.getDeployment();
    if (!invocations.deploymentChanges().pin(invocations.running(told.getId()), sender)) {
      return Replies.invalid("deployment " + sender + " was removed");
    }
    table.journals().stepsOf(invocations.running(told.getId()));
    try {
      for (Frame frame : frames(invocations.running(told.getId()), told.getFrames())) {
        Invocation invocation = table.running(told.getId());
        if (invocation == null || invocation.state().getAttemptOver()) {
          return Replies.invalid("the service has sent a message after its last one");
        }
        table.allowance().setOpen(false);
        apply(invocation, frame, told);
      }
      return Replies.OK;
    } catch (RefusedCommandException e) {
      return refuse(told.getId(), e);
    } catch (InvalidProtocolBufferException e) {
      return refuse(
          told.getId(),
          RefusedCommandException.retriable(
              "the service sent a message that cannot be read: " + Reasons.of(e)));
    } catch (IOException e) {
      return refuse(
          told.getId(), RefusedCommandException.retriable("the service sent " + Reasons.of(e)));
    }
  }

  /** Returns the messages that end in this command, and keeps the beginning of the next one. */
  private List<Frame> frames(Invocation invocation, ByteString more)
      throws IOException, RefusedCommandException {
    ByteString partial = invocation.state().getPartial();
    FrameDecoder decoder = new FrameDecoder(FrameDecoder.MAX_CONTENT_BYTES, partial);
    List<Frame> complete = decoder.take(more);
    if (!decoder.rest().equals(partial)) {
      if (decoder.rest().size() > partial.size()) {
        if (!(invocation.isShared()
            && invocations.rules().has(Rule.FULL_CLUSTER_RUNS_SHARED_HANDLERS))) {
          objects.requireNotFull();
        }
        int size = decoder.rest().size();
        invocations.requireRoom(Use.STEP, invocation, size, size - partial.size());
      }
      table.put(invocation.with(state -> state.setPartial(decoder.rest())));
    }
    return complete;
  }

  /** Records that an attempt has failed without an Error message, or that the service is silent. */
  ServiceReply failed(AttemptFailed failure, long epoch) {
    ServiceReply refusal = refusal(failure.getId(), failure.getAttempt(), epoch);
    if (refusal != null) {
      return refusal;
    }
    Invocation invocation = invocations.running(failure.getId());
    if (failure.getWaiting()) {
      ErrorKind kind = failure.getSlotsPostponed() ? ErrorKind.SLOTS_POSTPONED : ErrorKind.OTHER;
      table.put(invocations.withError(invocation, failure.getReason(), kind));
    } else if (failure.getCode() != 0) {
      // The invoker sets a code only for a message that is too long.
      limits.reportEnd(invocation, CallLimit.MESSAGE_BYTES, failure.getReason());
      invocations.end(
          invocation, Notifications.failedOutput(failure.getCode(), failure.getReason()));
    } else {
      fail(invocation, 500, failure.getReason(), Optional.empty());
    }
    return Replies.OK;
  }

  /**
   * Records that this attempt is the latest one, and returns null. If the attempt is over, changes
   * nothing and returns a refusal, because the messages of an older attempt must not get into the
   * journal of a newer one.
   */
  private @Nullable ServiceReply refusal(String id, long attempt, long epoch) {
    Invocation invocation = table.running(id);
    if (invocation == null) {
      return Replies.refused(Status.NOT_FOUND, "invocation " + id + " is unknown or has ended");
    }
    InvocationState state = invocation.state();
    boolean older =
        state.getEpoch() == epoch
            && (attempt < state.getAttempt()
                || (attempt == state.getAttempt() && state.getAttemptOver()));
    if (older || !invocation.canRun(invocations.time())) {
      return Replies.invalid("attempt " + attempt + " of invocation " + id + " is over");
    }
    if (attempt != state.getAttempt() || epoch != state.getEpoch()) {
      table.put(
          invocation.with(
              changed ->
                  changed
                      .setEpoch(epoch)
                      .setAttempt(attempt)
                      .setAttemptOver(false)
                      .clearPartial()));
    }
    return null;
  }

  private void apply(Invocation invocation, Frame frame, Told told)
      throws RefusedCommandException, InvalidProtocolBufferException {
    int knownEntries = told.getKnownEntries();
    boolean isVersion7 = ProtocolVersion.ofStored(told.getProtocolVersion()) == ProtocolVersion.V7;
    switch (frame.type()) {
      case MessageType.SUSPENSION -> {
        Suspension suspension =
            isVersion7
                ? Protocol7.suspension(frame.content())
                : Suspension.parseFrom(frame.content());
        requireRoom(suspension);
        List<String> awaited = NotificationId.awaitedBy(suspension);
        if (invocations.rules().has(Rule.REFUSES_EARLY_SUSPENSION)
            && Waits.needService(invocation, awaited)) {
          String error = "the service has suspended the call before its own step had a result";
          fail(invocation, 500, error, Optional.empty());
        } else {
          invocations.suspend(invocation, awaited, knownEntries);
          invocations.tickets().leaveQueueIfSuspended(invocation.id());
        }
      }
      case MessageType.ERROR -> {
        Error error = Error.parseFrom(frame.content());
        applyError(invocation, error, isVersion7 ? error.getBehavior() : Error.Behavior.RETRY);
      }
      default -> {
        if (isVersion7) {
          Protocol7.refuseScope(frame);
        }
        commands.apply(acknowledgeCancel(invocation, knownEntries), frame);
      }
    }
  }

  private void applyError(Invocation invocation, Error error, Error.Behavior behavior) {
    String text = shortened(error.getMessage());
    switch (behavior) {
      case PAUSE -> invocations.retry(invocation, text, ErrorKind.OTHER, Invocation.PAUSED);
      case FAIL -> invocations.end(invocation, Notifications.failedOutput(error.getCode(), text));
      case RETRY, UNRECOGNIZED ->
          fail(
              invocation,
              error.getCode(),
              text,
              error.hasNextRetryDelay()
                  ? Optional.of(error.getNextRetryDelay())
                  : Optional.empty());
    }
  }

  private static String shortened(String error) {
    return error.substring(0, Math.min(error.length(), MAX_ERROR_LENGTH));
  }

  /** Records that a handler has seen its cancellation, if it takes a step after receiving it. */
  private Invocation acknowledgeCancel(Invocation invocation, int knownEntries) {
    int pending = invocation.state().getPendingCancel();
    if (pending == 0 || knownEntries < pending) {
      return invocation;
    }
    Invocation informed = invocation.with(InvocationState.Builder::clearPendingCancel);
    table.put(informed);
    return informed;
  }

  private void requireRoom(Suspension suspension) throws RefusedCommandException {
    int awaited =
        suspension.getWaitingCompletionsCount()
            + suspension.getWaitingSignalsCount()
            + suspension.getWaitingNamedSignalsCount();
    limits.checkAwaited(awaited);
  }

  private ServiceReply refuse(String id, RefusedCommandException refused) {
    Invocation invocation = invocations.running(id);
    String reason = Reasons.of(refused);
    if (refused.terminalCode() != 0) {
      refused.limit().ifPresent(limit -> limits.reportEnd(invocation, limit, reason));
      invocations.end(invocation, Notifications.failedOutput(refused.terminalCode(), reason));
    } else if (refused.lack() != Lack.NOTHING && invocations.rules().has(Rule.WAITS_FOR_ROOM)) {
      // The service's retry policy does not apply, because it could pause or kill a healthy call.
      int failures = invocation.state().getFailures() + 1;
      long delay = RetryDelays.afterFailures(RetryPolicy.getDefaultInstance(), failures);
      invocations.retry(exempt(invocation), reason, refused.kind(), delay);
      if (refused.lack() == Lack.ROOM_IN_JOURNALS) {
        invocations.tickets().queueForRoom(invocation);
      }
    } else {
      fail(invocation, 500, reason, Optional.empty());
    }
    return Replies.invalid(reason);
  }

  /** Returns an invocation whose next failure does not count towards its handler's retry policy. */
  private Invocation exempt(Invocation invocation) {
    return invocations.rules().has(Rule.EXEMPTS_FAILURES_FROM_POLICY)
        ? invocation.with(state -> state.setExemptFailures(state.getExemptFailures() + 1))
        : invocation;
  }

  /**
   * Retries, pauses or ends an invocation whose attempt has failed.
   *
   * @param delay present if the SDK applies a retry policy of its own, such as that of a step
   */
  private void fail(Invocation invocation, int code, String error, Optional<Long> delay) {
    InvocationState state = invocation.state();
    RetryPolicy policy =
        deployments
            .handler(state.getDeployment(), state.getService(), state.getHandler())
            .getRetryPolicy();
    int failures = invocation.countedFailures() + 1;
    String shortened = shortened(error);
    if (delay.isPresent() && invocations.rules().has(Rule.EXEMPTS_FAILURES_FROM_POLICY)) {
      // The SDK counts these attempts, and turns the last failure into the result of the step.
      invocations.retry(exempt(invocation), shortened, ErrorKind.OTHER, delay.get());
      return;
    }
    boolean last = RetryDelays.isLast(policy, failures);
    if (last && policy.getKill()) {
      invocations.end(invocation, Notifications.failedOutput(code, shortened));
    } else {
      invocations.retry(
          invocation,
          shortened,
          ErrorKind.OTHER,
          last && invocations.rules().has(Rule.PAUSES_AFTER_LAST_ATTEMPT)
              ? Invocation.PAUSED
              : delay.orElse(RetryDelays.afterFailures(policy, failures)));
    }
  }
}
