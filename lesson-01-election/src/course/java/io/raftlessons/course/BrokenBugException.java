package io.raftlessons.course;

import java.nio.file.Path;

/**
 * Reports a bug that cannot be applied to the source code as its file describes. The message starts
 * with the path of this file.
 */
public final class BrokenBugException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public BrokenBugException(Path bugFile, String problem) {
    super(bugFile + ": " + problem);
  }
}
