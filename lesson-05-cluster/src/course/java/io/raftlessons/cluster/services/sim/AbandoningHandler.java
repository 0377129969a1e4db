package io.raftlessons.cluster.services.sim;

import io.raftlessons.cluster.services.sim.HandlerContext.Cancelled;
import java.util.List;

/**
 * The handlers of a service that abandons closures. Like an SDK, they start a closure only while
 * they await it. Each call goes on until it is cancelled, and then undoes its work with a call.
 */
final class AbandoningHandler {
  static final String SERVICE = "Saga";

  /** The handler that gives up its closure after a timeout, and then waits for an awakeable. */
  static final String WAIT = "wait";

  /** The handler that gives up its closure after a timeout, and then sleeps again and again. */
  static final String POLL = "poll";

  /** The handler that gives up its closure only when it is cancelled. */
  static final String INSIST = "insist";

  /** The handler that does nothing. */
  static final String PING = "ping";

  static final List<String> HANDLERS = List.of(WAIT, POLL, INSIST, PING);

  /** The input with which a closure always fails, so that later attempts replay that closure. */
  static final String FAILS = "fails";

  /** The input with which a closure never starts. A server cannot tell it from one that hangs. */
  static final String NEVER_STARTS = "never starts";

  private static final long TIMEOUT_MILLIS = 100;
  private static final long POLL_MILLIS = 3_000;

  private AbandoningHandler() {}

  /** Returns the output of a handler. */
  static String run(String handler, String input, HandlerContext context, long nowMillis) {
    if (handler.equals(PING)) {
      return "pong";
    }
    try {
      abandonClosure(handler, input.equals(FAILS), context, nowMillis);
      while (handler.equals(POLL)) {
        context.await(context.sleep(nowMillis + POLL_MILLIS));
      }
      context.awaitAwakeable(context.awakeable());
      throw new IllegalStateException("no client completes the awakeable");
    } catch (Cancelled e) {
      return undo(context);
    }
  }

  private static void abandonClosure(
      String handler, boolean fails, HandlerContext context, long nowMillis) throws Cancelled {
    int closure = context.announce("pay");
    Integer[] awaited =
        handler.equals(INSIST)
            ? new Integer[] {closure}
            : new Integer[] {closure, context.sleep(nowMillis + TIMEOUT_MILLIS)};
    try {
      if (fails) {
        context.await(awaited);
      }
    } catch (HandlerContext.Blocked waits) {
      context.start(closure, Integer.MAX_VALUE);
      throw waits;
    }
  }

  private static String undo(HandlerContext context) {
    try {
      context.await(context.call(SERVICE, PING));
      return "undone";
    } catch (Cancelled again) {
      return "cancelled twice";
    }
  }
}
