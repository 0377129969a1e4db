package io.raftlessons.substitutes.java.lang;

/** Lets TeaVM compile ecj's parser, which parses a version only for an option that is not set. */
public final class Runtime$Version {
  private Runtime$Version() {}

  public static Runtime$Version parse(String text) {
    throw new UnsupportedOperationException("the browser cannot parse the version " + text);
  }

  public int compareTo(Runtime$Version other) {
    throw new UnsupportedOperationException("the browser cannot compare versions");
  }
}
