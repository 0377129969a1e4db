package io.raftlessons.substitutes.java.lang;

/** Methods of {@link Class} that TeaVM lacks. */
class ClassMethods {
  public boolean isAnonymousClass() {
    return ((Class<?>) (Object) this).getSimpleName().isEmpty();
  }
}
