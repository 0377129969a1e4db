package io.raftlessons.site.interpreter;

/**
 * A place in the student's code that the browser cannot run.
 *
 * @param file the path below the source root, such as {@code io/raftlessons/emptypage/MyRaft.java}
 */
public record Problem(String file, int line, String message) {}
