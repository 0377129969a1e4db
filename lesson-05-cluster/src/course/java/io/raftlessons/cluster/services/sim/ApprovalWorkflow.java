package io.raftlessons.cluster.services.sim;

import io.raftlessons.cluster.services.protocol.wire.Completion;
import io.raftlessons.cluster.services.sim.HandlerContext.Cancelled;
import io.raftlessons.sim.Violation;
import java.util.List;

/** The workflow of the {@link RetentionCheck}. It has a status, a document and a promise. */
final class ApprovalWorkflow {
  static final String SERVICE = "Approval";

  /** The run. It sets the status to {@link #PAID}, and returns the decision if there is one. */
  static final String PAY = "pay";

  /** Completes the promise with its input unless it has a result, and returns the result. */
  static final String DECIDE = "decide";

  /** Returns the status and the decision, with a bar between them. Both may be empty. */
  static final String LOOK = "look";

  static final List<String> SHARED_HANDLERS = List.of(DECIDE, LOOK);
  static final String PAID = "paid";

  private static final String STATUS = "status";
  private static final String DECISION = "decision";

  /** The last value that a run sets. Three of them fill the room of {@link RunLimits#expiring}. */
  private static final String DOCUMENT = "x".repeat(2_000);

  private ApprovalWorkflow() {}

  /** Runs a handler and returns its output. */
  static String run(String handler, String input, HandlerContext context) {
    try {
      if (handler.equals(PAY)) {
        context.set(STATUS, PAID);
        context.set("document", DOCUMENT);
      } else if (handler.equals(DECIDE)) {
        context.await(context.completePromise(DECISION, input));
      }
      String status = handler.equals(LOOK) ? context.get(STATUS) + "|" : "";
      Completion decision = context.await(context.peekPromise(DECISION));
      return status + decision.getValue().getContent().toStringUtf8();
    } catch (Cancelled e) {
      throw new Violation("OnlyKnownFailures", "no client has cancelled a call of " + handler);
    }
  }
}
