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
    if (failure instanceof IOException checked) {
      throw checked;
    } else if (failure instanceof RuntimeException unchecked) {
      throw unchecked;
    } else if (failure instanceof Error error) {
      throw error;
    } else if (failure != null) {
      throw new IOException(failure); // A store in Kotlin can throw any checked exception.
    }
  }
}
