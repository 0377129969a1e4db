package io.raftlessons.site.interpreter;

/** Connects one {@link Interpreter} with the library, in a browser or on a JVM. */
public interface Host {
  /** Returns the table of the classes and calls that this host offers. */
  Library library();

  /**
   * Calls the library's member with this number. The arguments lie in the slots from {@code at} on,
   * as {@link Machine} describes them. The result overwrites the slot {@code at}.
   */
  void call(int number, int[] ints, Object[] refs, int at);

  /**
   * Returns a new class with the name and the parents of a student's class. The shells of its
   * objects are instances of this class, so casts, arrays and {@code getClass} work as usual.
   */
  Class<?> define(StudentClass type);

  /**
   * Returns a value that is identical for two objects exactly if they have the same class. The
   * caller may only compare it with {@code ==}. In a browser, {@code getClass} is much slower.
   */
  default Object classKey(Object object) {
    return object.getClass();
  }
}
