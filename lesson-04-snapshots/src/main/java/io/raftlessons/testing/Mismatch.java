package io.raftlessons.testing;

import java.util.concurrent.Callable;

/** Reports that a machine has thrown an exception, or has not behaved as in the plain run. */
final class Mismatch extends RuntimeException {
  private static final long serialVersionUID = 1;

  Mismatch(String observation) {
    super(observation);
  }

  private Mismatch(String method, Throwable thrown) {
    super(method + " threw " + thrown, thrown);
  }

  /** Calls code of the user, and reports its exception as a mismatch. */
  static <T> T call(String method, Callable<T> code) {
    try {
      return code.call();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("The check was interrupted", e);
    } catch (Throwable e) {
      // Errors count too: a restore that has misread a length often asks for a huge array.
      throw new Mismatch(method, e);
    }
  }
}
