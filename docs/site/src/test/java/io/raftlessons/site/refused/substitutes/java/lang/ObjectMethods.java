package io.raftlessons.site.refused.substitutes.java.lang;

/** A substitute that the build must refuse. Only {@code JavaScriptBuildTest} uses it. */
public final class ObjectMethods {
  public static String greeting(String name) {
    return "hello " + name;
  }
}
