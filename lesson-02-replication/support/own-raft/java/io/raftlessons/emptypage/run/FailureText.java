package io.raftlessons.emptypage.run;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.stream.Stream;

/** Explains why a server stops, with the lines of the student's class. */
final class FailureText {
  private static final int MAX_LINES = 5;
  private static final String ADVICE =
      "\nRun ./lab raft to find the mistake. If an earlier version of your class saved the data,"
          + " start again with --fresh.";

  private FailureText() {}

  static String thrown(Throwable failure, Class<?> raft) {
    Throwable cause = failure instanceof UncheckedIOException io ? io.getCause() : failure;
    if (cause instanceof IOException) {
      return "cannot use its disk or its port: "
          + cause.getMessage()
          + ".\nCheck that the disk has room. --fresh deletes the data of all servers.";
    }
    return cause + lines(failure.getStackTrace(), raft) + ADVICE;
  }

  static String stuck(int seconds, StackTraceElement[] stack, Class<?> raft) {
    return "a call has not returned for " + seconds + " seconds" + lines(stack, raft) + ADVICE;
  }

  /** Returns the frames in the package of the class, or the first frames if there are none. */
  private static String lines(StackTraceElement[] stack, Class<?> raft) {
    String own = raft.getPackageName().replace(".", "\\.") + "\\.[^.]+";
    List<StackTraceElement> frames =
        Stream.of(stack).filter(frame -> frame.getClassName().matches(own)).toList();
    StringBuilder text = new StringBuilder();
    (frames.isEmpty() ? Stream.of(stack) : frames.stream())
        .limit(MAX_LINES)
        .forEach(
            frame ->
                text.append(
                    "\n  at %s:%d, in %s"
                        .formatted(
                            frame.getFileName(), frame.getLineNumber(), frame.getMethodName())));
    return text.toString();
  }
}
