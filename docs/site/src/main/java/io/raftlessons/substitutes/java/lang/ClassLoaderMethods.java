package io.raftlessons.substitutes.java.lang;

/** Methods of {@link ClassLoader} that TeaVM lacks. */
class ClassLoaderMethods {
  public String getName() {
    return "app";
  }
}
