package io.raftlessons.emptypage.run;

import io.raftlessons.course.exercise.OwnClass;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Explains why a server stops, with the lines of the student's class. */
public final class FailureText {
  private static final int MAX_LINES = 5;
  private static final String ADVICE =
      "\nRun ./lab raft to find the mistake. If an earlier version of your class saved the data,"
          + " start again with --fresh.";

  private FailureText() {}

  static String thrown(Throwable failure, Class<?> raft) {
    Throwable cause = failure instanceof UncheckedIOException io ? io.getCause() : failure;
    for (Throwable each = failure; each != null; each = each.getCause()) {
      String own = inWireOrDisk(each.getStackTrace());
      if (!own.isEmpty()) {
        return (cause instanceof IOException ? cause.getMessage() : cause.toString()) + own;
      }
    }
    if (cause instanceof IOException) {
      return "cannot use its disk or its port: "
          + cause.getMessage()
          + ".\nCheck that the disk has room and that the port is free. A majority can go on"
          + " without this server. --fresh deletes the data of all servers.";
    }
    return cause
        + lines(failure.getStackTrace(), raft.getPackageName())
        + advice(failure.getStackTrace());
  }

  static String stuck(int seconds, StackTraceElement[] stack, Class<?> raft) {
    String own = inWireOrDisk(stack);
    return "a call has not returned for "
        + seconds
        + " seconds"
        + (own.isEmpty() ? lines(stack, raft.getPackageName()) + advice(stack) : own);
  }

  /** Returns the lines in the student's network, storage or snapshot file; "" if there are none. */
  private static String inWireOrDisk(StackTraceElement[] stack) {
    for (StackTraceElement frame : stack) {
      for (OwnClass own : OwnClass.values()) {
        if (frame.getClassName().startsWith(own.myName())) {
          return lines(stack, own.packageName()) + "\nRun ./lab " + own.command() + " to test it.";
        }
      }
    }
    return "";
  }

  private static String advice(StackTraceElement[] stack) {
    return Stream.of(stack).anyMatch(frame -> frame.getClassName().contains("MyIngress"))
        ? "\nThe mistake is in MyIngress. Run ./lab raft 7 to find it."
        : ADVICE;
  }

  /** Returns the frames in a package, or the first frames if there are none. */
  public static String lines(StackTraceElement[] stack, String packageName) {
    String own = packageName.replace(".", "\\.") + "\\.[^.]+";
    List<StackTraceElement> frames =
        Stream.of(stack).filter(frame -> frame.getClassName().matches(own)).toList();
    StringBuilder text = new StringBuilder();
    (frames.isEmpty() ? Stream.of(stack) : frames.stream())
        .limit(MAX_LINES)
        .forEach(
            frame ->
                text.append(
                    String.format(
                        Locale.ROOT,
                        "\n  at %s:%d, in %s",
                        frame.getFileName(),
                        frame.getLineNumber(),
                        frame.getMethodName())));
    return text.toString();
  }
}
