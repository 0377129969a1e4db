package io.raftlessons.substitutes.java.util.concurrent;

/** Carries the failure of a {@link CompletableFuture}. */
@SuppressWarnings("serial")
public final class CompletionException extends RuntimeException {
  public CompletionException(Throwable cause) {
    super(cause);
  }
}
