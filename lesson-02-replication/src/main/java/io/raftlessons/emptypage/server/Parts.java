package io.raftlessons.emptypage.server;

import java.io.IOException;

/** Chooses between the student's classes and ours, and calls their constructors. */
public final class Parts {
  private Parts() {}

  /** Returns the class MyX if the class path has it, and otherwise our class PlainX. */
  public static Class<?> mineOr(Class<?> ours) {
    try {
      return Class.forName(ours.getName().replace(".Plain", ".My"));
    } catch (ClassNotFoundException notWritten) {
      return ours;
    }
  }

  public static Object create(Class<?> type, Object... arguments) throws IOException {
    try {
      for (var constructor : type.getDeclaredConstructors()) {
        if (constructor.getParameterCount() == arguments.length && constructor.trySetAccessible()) {
          return constructor.newInstance(arguments);
        }
      }
      throw new NoSuchMethodException("the constructor of the starter is missing");
    } catch (ReflectiveOperationException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw new IOException(type.getSimpleName() + " cannot start: " + cause, cause);
    }
  }
}
