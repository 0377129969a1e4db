package io.raftlessons.cluster.services.machine;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.log.Rules.Rule;
import io.raftlessons.cluster.services.machine.wire.EndedInvocation;
import io.raftlessons.cluster.services.machine.wire.InvocationState;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.wire.InputPart;
import io.raftlessons.cluster.services.wire.Invoke;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Collects the inputs that need several commands.
 *
 * <p>An invocation is provisional until its last part arrives: it reserves room, but does not hold
 * its key, and leaves no trace if it is discarded (JN-20). Each retry of a client collects its own
 * parts under its own id, so two bodies never mix. The first complete input takes the key.
 *
 * <p>Records below rule level 0.8 take the key with the first part, and store a timeout under it.
 * From that level on, the next call with the key replaces such an invocation.
 */
final class LongInputs {
  /** The output of an invocation that holds its key and does not get its input. */
  static final ByteString TIMED_OUT =
      Notifications.failedOutput(408, "the client did not send the whole input");

  private final Invocations invocations;
  private final InvocationTable table;

  /** See {@link Limits#inputTimeoutMillis}. */
  private final long timeoutMillis;

  LongInputs(Invocations invocations, long timeoutMillis) {
    this.timeoutMillis = timeoutMillis;
    this.invocations = invocations;
    table = invocations.table();
  }

  /** Returns the state of a new invocation that has only the first part of its input. */
  InvocationState begin(InvocationState description, Invoke call, boolean provisional) {
    long limit = provisional ? Math.max(timeoutMillis, call.getTimeout()) : timeoutMillis;
    return description.toBuilder()
        .setPartial(call.getInput())
        .setMissing(call.getMissing())
        .setNotBefore(invocations.time() + limit)
        .setProvisional(provisional)
        .build();
  }

  /** Adds a part to the input of an invocation, which starts when no part is missing any more. */
  void add(Invocation invocation, InputPart part) {
    InvocationState old = invocation.state();
    int missing = old.getMissing() - part.getInput().size();
    if (old.getMissing() == 0 || part.getOffset() != old.getPartial().size() || missing < 0) {
      return; // The command was repeated.
    }
    invocations.waits().timers.removeStart(invocation);
    ByteString content = old.getPartial().concat(part.getInput());
    InvocationState.Builder state = old.toBuilder().setMissing(missing);
    if (old.getProvisional()) {
      // The time limits count from the latest part, so a slow link can carry any input.
      long elapsed = invocations.time() - old.getLastProgress();
      state
          .setLastProgress(invocations.time())
          .setNotBefore(old.getNotBefore() + elapsed)
          .setRepeatedUntil(old.getRepeatedUntil() + elapsed);
    }
    if (missing > 0) {
      invocations.schedule(new Invocation(state.setPartial(content).build(), invocation.journal()));
      return;
    }
    // Serialized messages can be joined: the first has the headers, and the second the value.
    ByteString headers = requireNonNull(invocation.journal().last(MessageType.INPUT)).content();
    ByteString value = CallAdmission.value(content).build().toByteString();
    Frame input = new Frame(MessageType.INPUT, 0, headers.concat(value));
    state.clearPartial().clearProvisional().setNotBefore(part.getNotBefore());
    if (old.getProvisional()) {
      table.remove(invocation);
      invocations.add(state.build(), input);
    } else {
      invocations.schedule(new Invocation(state.build(), Journal.EMPTY.withCommand(input)));
    }
  }

  /** Returns whether an invocation waits for parts of its input, or has ended without them. */
  boolean lacksInput(String id) {
    EndedInvocation ended = table.ended(id);
    if (ended == null) {
      Invocation running = table.running(id);
      return running != null && running.state().getMissing() > 0;
    }
    // The journal is the better witness, because a handler may pass on the timeout of its callee.
    Invocation past = table.histories().get(id);
    return past == null
        ? ended.getOutput().equals(TIMED_OUT)
        : past.journal().hasOnlyInput() && past.input().isEmpty();
  }

  /** Returns the invocations with a key that wait for parts of their inputs. */
  List<Invocation> incomplete(@Nullable CallKey key) {
    return key == null || table.incomplete().isEmpty()
        ? List.of()
        : table.incomplete().stream()
            .map(invocations::running)
            .filter(invocation -> key.equals(CallKey.wantedBy(invocation.state())))
            .toList();
  }

  /** Ends an invocation whose next part has not arrived in time. */
  void timeOut(Invocation invocation) {
    if (invocations.rules().has(Rule.INPUT_TIMEOUT_FREES_KEY)) {
      // A key that outlived the output of the timeout would tell a retry that the call has run.
      discard(invocation.id());
    } else {
      invocations.end(invocation, TIMED_OUT);
    }
  }

  /** Deletes an invocation that lacks its input, and frees its room and its key. */
  void discard(String id) {
    Invocation running = table.running(id);
    if (running != null) {
      invocations.end(running, TIMED_OUT);
    }
    EndedInvocation ended = table.ended(id);
    if (ended != null) {
      invocations.retention().discard(ended);
    }
  }

  /** See {@link ServiceMachine#acceptance}. */
  Acceptance acceptance(String ownId, @Nullable CallKey key) {
    boolean exists =
        table.running(ownId) != null
            || table.ended(ownId) != null
            || (InvocationIds.isValid(ownId) && table.callKeys().remembersId(ownId));
    String id = exists ? ownId : key == null ? null : table.find(key);
    if (id == null) {
      return new Acceptance(
          incomplete(key).isEmpty() ? Acceptance.State.UNKNOWN : Acceptance.State.ARRIVING, "");
    }
    if (!lacksInput(id)) {
      return new Acceptance(Acceptance.State.ACCEPTED, id);
    }
    return new Acceptance(
        table.ended(id) == null ? Acceptance.State.ARRIVING : Acceptance.State.ABANDONED, id);
  }
}
