package io.raftlessons.runtime;

/** Throws checked exceptions without declaring them, as code in Kotlin or with Lombok does. */
public final class Undeclared {
  private Undeclared() {}

  /** Throws the exception. The return type only lets the caller write {@code throw}. */
  @SuppressWarnings("unchecked")
  public static <E extends Throwable> RuntimeException raise(Throwable thrown) throws E {
    throw (E) thrown;
  }
}
