package io.raftlessons.replication;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Remembers the first failure of a snapshot's stream, because the machine may swallow it. */
final class StreamFailure {
  private final BooleanSupplier isShutDown;

  /** The first failure; null while the stream works. */
  private volatile @Nullable Throwable first;

  StreamFailure(BooleanSupplier isShutDown) {
    this.isShutDown = isShutDown;
  }

  /** Notes the exception of a read or a write. */
  void note(Throwable failure) {
    if (first == null) {
      first = failure;
    }
  }

  boolean isUsable() {
    return first == null && !isShutDown.getAsBoolean();
  }

  /** Throws an exception if the stream has failed, or if the server was shut down. */
  void requireUsable() throws IOException {
    rethrow();
    if (isShutDown.getAsBoolean()) {
      throw new UncheckedIOException(new IOException("the server was shut down"));
    }
  }

  /** Throws the first failure as it is, if there is one. */
  void rethrow() throws IOException {
    Throwable failure = first;
    if (failure != null) {
      StreamFailure.<IOException>throwAs(failure);
    }
  }

  /** Keeps the class of the exception, although a store in Kotlin can throw any checked one. */
  @SuppressWarnings("unchecked")
  private static <E extends Throwable> void throwAs(Throwable failure) throws E {
    throw (E) failure;
  }
}
