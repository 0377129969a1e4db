package io.raftlessons.substitutes.org.assertj.core.error;

/** Finds none of JUnit's errors, so AssertJ throws an {@link AssertionError} with the same text. */
public class ConstructorInvoker {
  public Object newInstance(String name, Class<?>[] types, Object... values)
      throws ClassNotFoundException {
    throw new ClassNotFoundException(name);
  }
}
