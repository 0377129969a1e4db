package io.raftlessons.site.interpreter;

import org.jspecify.annotations.Nullable;

/**
 * The fields that the student's classes declare for one object. Until the constructor of the
 * library's parent class has created the {@link Shell}, this object also stands for the shell.
 */
public final class StudentObject implements Shell {
  private static final int[] NO_INTS = {};

  final StudentClass type;
  final int[] ints;
  final Object[] refs;

  /** The key of the method in a pending {@code super.method()} call; null if none is pending. */
  @Nullable String inherited;

  StudentObject(StudentClass type, FieldLayout layout) {
    this.type = type;
    ints = layout.intCount() == 0 ? NO_INTS : new int[layout.intCount()];
    refs = layout.newRefs();
  }

  /** Returns the fields of a shell, or of an object that is still under construction. */
  static StudentObject of(Object object) {
    return ((Shell) object).studentObject();
  }

  @Override
  public StudentObject studentObject() {
    return this;
  }

  public StudentClass type() {
    return type;
  }

  /**
   * Begins a call from the library. Returns null if the shell must run the library's own method.
   *
   * @param selector the number of the method's key, which is the same in all shells
   */
  public @Nullable Invocation begin(int selector, String key) {
    if (inherited != null && key.equals(inherited)) {
      inherited = null;
      return null;
    }
    Code code = type.select(selector, key);
    return code == null ? null : new Invocation(type.machine, code);
  }

  /**
   * Returns the exception for a call of an abstract method that the student's class lacks. Such a
   * call is possible because compiled JavaScript does not check its casts.
   */
  public RuntimeException lacks(String owner) {
    return Failures.wrongClass(type.binaryName(), owner);
  }
}
