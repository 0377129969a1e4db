package io.raftlessons.cluster.services.invoker;

/**
 * The state of an {@link Attempt}.
 *
 * <pre>
 *  QUEUED ---admitted after a wait---&gt; LOADING
 *    | admitted at once                   | journal read
 *    v                                    |
 *  RUNNING &lt;------------------------------+
 *    |   ^ resume
 *    |   +-------&gt; DRAINING
 *    |     drain      | no closure runs
 *    | asked to       |
 *    v suspend        |
 *  HALF_CLOSED &lt;------+
 *    | cancellation; last message or failure (also in RUNNING and DRAINING)
 *    v
 *  STORING ---all applied---&gt; ENDED &lt;---no command in flight--- ABORTED
 *
 *  Each state before ENDED leads to ABORTED if the call is stopped or the leadership ends,
 *  and to LOST if the outcome of a command is unknown.
 * </pre>
 */
enum AttemptState {
  /** The attempt waits in the {@link AttemptQueue} and has no stream yet. */
  QUEUED,

  /** The attempt reads the journal again, because the journal may have changed during the wait. */
  LOADING,

  /** The stream is open in both directions. */
  RUNNING,

  /** The service finishes its closures before a handover, and gets no further results. */
  DRAINING,

  /** The request has ended, so the service must suspend the handler when it needs a result. */
  HALF_CLOSED,

  /** The service has ended, has failed or has missed a cancellation. The rest goes to the log. */
  STORING,

  /** The stream is cut. The attempt waits for the outcome of its last command. */
  ABORTED,

  /** The attempt is over, and the state machine decides whether another one follows. */
  ENDED,

  /** The attempt is over, but the state machine may not know that. Another attempt must follow. */
  LOST;

  boolean hasStarted() {
    return this != QUEUED && this != LOADING;
  }

  /** Returns whether the attempt can send to the service. */
  boolean sends() {
    return this == RUNNING || this == DRAINING;
  }

  /** Returns whether the attempt accepts messages of the service. */
  boolean receives() {
    return sends() || this == HALF_CLOSED;
  }

  boolean isOver() {
    return this == ENDED || this == LOST;
  }
}
