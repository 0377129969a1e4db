package io.raftlessons.cluster.services.machine;

import io.raftlessons.cluster.services.machine.wire.InvocationState;
import io.raftlessons.cluster.services.machine.wire.InvocationState.ErrorKind;
import io.raftlessons.runtime.Internal;
import java.util.List;
import java.util.Map;

/** Reads the kind of a call's last error, also from states below rule level 0.20. */
@Internal
public final class ErrorKinds {
  /** The first words of the refusals that the rule levels below 0.20 store without a kind. */
  private static final List<Map.Entry<String, ErrorKind>> REFUSALS_WITHOUT_KIND =
      List.of(
          Map.entry("the state of all objects would be larger than", ErrorKind.OBJECT_STATE_FULL),
          Map.entry("the cluster is full;", ErrorKind.DATA_FULL),
          Map.entry("the room for idempotency keys is full", ErrorKind.KEYS_FULL),
          Map.entry("the state of finished workflows fills its room", ErrorKind.WORKFLOWS_FULL),
          Map.entry(
              "the outputs of calls with /send fill their room", ErrorKind.SEND_OUTPUTS_FULL));

  private static final String WAIT_WITHOUT_KIND =
      "waits for a slot, because calls with unfinished closures";

  private ErrorKinds() {}

  /** Returns the kind of the last error; {@code OTHER} if the call has no error. */
  public static ErrorKind of(InvocationState call) {
    return call.getErrorKind() == ErrorKind.UNRECORDED ? fromWords(call) : call.getErrorKind();
  }

  private static ErrorKind fromWords(InvocationState call) {
    String error = call.getLastError();
    if (error.startsWith(WAIT_WITHOUT_KIND)) {
      return ErrorKind.SLOTS_POSTPONED;
    }
    // A refusal of the cluster is exempt from the retry policy, unlike an error of a handler.
    if (call.getExemptFailures() == 0) {
      return ErrorKind.OTHER;
    }
    return REFUSALS_WITHOUT_KIND.stream()
        .filter(refusal -> error.startsWith(refusal.getKey()))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse(ErrorKind.OTHER);
  }
}
