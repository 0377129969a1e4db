package io.raftlessons.replication;

import java.io.BufferedOutputStream;
import java.io.ObjectOutputStream;
import java.io.PrintStream;
import java.io.Writer;
import java.lang.StackWalker.StackFrame;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.DeflaterOutputStream;
import org.jspecify.annotations.Nullable;

/** Finds the buffers through which the current thread calls the stream of a snapshot. */
final class CallingBuffers {
  private static final List<Class<?>> BUFFERS =
      List.of(
          Writer.class,
          BufferedOutputStream.class,
          DeflaterOutputStream.class,
          ObjectOutputStream.class);

  /** More frames than a chain of streams has. The frames beyond belong to the program. */
  private static final int MAX_FRAMES = 64;

  /** Null if this runtime lacks the class, or forbids its use. */
  private static final @Nullable StackWalker STACK = stackWalker();

  private CallingBuffers() {}

  private static @Nullable StackWalker stackWalker() {
    try {
      return StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);
    } catch (LinkageError | SecurityException unavailable) {
      return null;
    }
  }

  /** Returns the names of the buffers' base classes; empty if the stack cannot be inspected. */
  static Optional<List<String>> find() {
    return STACK == null ? Optional.empty() : Optional.of(STACK.walk(CallingBuffers::buffersIn));
  }

  private static List<String> buffersIn(Stream<StackFrame> frames) {
    List<Class<?>> found = new ArrayList<>();
    frames
        .limit(MAX_FRAMES)
        .map(StackFrame::getDeclaringClass)
        .takeWhile(caller -> caller != MachineGuard.class)
        .forEachOrdered(caller -> note(caller, found));
    return found.stream().map(Class::getSimpleName).toList();
  }

  private static void note(Class<?> caller, List<Class<?>> found) {
    if (caller == PrintStream.class) {
      found.remove(Writer.class); // A PrintStream empties its own Writer in each call.
    }
    for (Class<?> buffer : BUFFERS) {
      if (buffer.isAssignableFrom(caller) && !found.contains(buffer)) {
        found.add(buffer);
      }
    }
  }
}
