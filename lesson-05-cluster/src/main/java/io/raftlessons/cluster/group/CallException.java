package io.raftlessons.cluster.group;

import java.util.Objects;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * A call has failed. The outcome keeps its name from the log of the leader to the node that the
 * client has asked, which turns it into an HTTP status.
 */
public final class CallException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** What the caller knows about the call after the failure. */
  public enum Outcome {
    /** The call changed nothing and never will. */
    NOT_DONE,
    /** The call changed nothing, because a node has too much to do. Try again later. */
    BUSY,
    /**
     * The call changed nothing. It has waited behind other calls until too little of its time was
     * left, so the caller must not repeat it within the same deadline.
     */
    OVERLOADED,
    /** The call may have been executed, or may still be executed later. Not for queries. */
    PERHAPS_DONE
  }

  private final Outcome outcome;

  public CallException(Outcome outcome, String message) {
    super(message);
    this.outcome = outcome;
  }

  public Outcome outcome() {
    return outcome;
  }

  /** Returns what is known after a future has failed. An unknown exception says nothing. */
  public static Outcome outcomeOf(@Nullable Throwable failure) {
    return causeOf(failure) instanceof CallException known ? known.outcome : Outcome.PERHAPS_DONE;
  }

  /**
   * Returns why a future has failed, without the exception that the JDK wraps around it.
   *
   * @param failure not null; the JDK only declares it so
   */
  public static Throwable causeOf(@Nullable Throwable failure) {
    return failure instanceof CompletionException && failure.getCause() != null
        ? failure.getCause()
        : Objects.requireNonNull(failure);
  }
}
