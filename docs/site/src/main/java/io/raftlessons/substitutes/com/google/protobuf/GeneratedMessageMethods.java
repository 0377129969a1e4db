package io.raftlessons.substitutes.com.google.protobuf;

import java.lang.reflect.Method;

/**
 * Lets protobuf work with only the methods that {@code PagePolicy} lists. At the first use of
 * reflection, protobuf looks up all accessors of a message, also those that it never calls.
 */
final class GeneratedMessageMethods {
  private GeneratedMessageMethods() {}

  /** Returns a public method, or null if the policy does not list it. */
  static Method getMethodOrDie(Class<?> type, String name, Class<?>... parameters) {
    try {
      return type.getMethod(name, parameters);
    } catch (NoSuchMethodException notListed) {
      return null;
    }
  }
}
