package io.raftlessons.site.lesson;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.StudentImplementation;
import io.raftlessons.course.exercise.StudentCode;
import io.raftlessons.course.testrun.TestTimeLimit;
import io.raftlessons.site.interpreter.Interpreter;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs the student's classes in the interpreter, and stops their endless loops. The limit applies
 * to a single call of the student's code, so that a slow browser does not fail a long test.
 */
public final class StudentServers {
  /** The time limit of one call, which equals the limit of a short test in {@code ./lab}. */
  private static final long SECONDS = 3;

  /** The number of loop iterations between two readings of the clock. */
  private static final int TURNS_PER_CHECK = 256;

  /** The classes as the compiler has written them. */
  private static Map<String, byte[]> compiled = Map.of();

  /** The interpreter with the student's classes; null until a server needs it. */
  private static @Nullable StudentServers current;

  private final Interpreter interpreter;
  private int turns;

  /** The value of {@link Interpreter#entries} at the last check, which identifies the call. */
  private int call = -1;

  /** The time in nanoseconds at which a check first saw {@link #call}. */
  private long callSeenAt;

  /** The failure that has stopped an endless loop; null if there was none. */
  private @Nullable AssertionError stop;

  private StudentServers() {
    interpreter = new Interpreter(StudentCode.compile(Lesson.current()).classes(), this::turn);
  }

  static void load(Map<String, byte[]> classes) {
    compiled = classes;
    restart();
  }

  public static Map<String, byte[]> compiled() {
    return compiled;
  }

  /**
   * Discards the static fields of the student's classes, as a new class loader does. The next
   * server has the student's code in the exercises that the system properties select at that time.
   */
  public static void restart() {
    current = null;
  }

  /** Returns the failure that has stopped an endless loop since the last restart. */
  static Optional<AssertionError> stop() {
    return Optional.ofNullable(current == null ? null : current.stop);
  }

  /** Ends a long test at once after an endless loop. A simulation catches failures and goes on. */
  public static void requireNotStopped() {
    if (current != null && current.stop != null) {
      throw current.stop;
    }
  }

  /**
   * Creates an object of the student's class.
   *
   * @param constructor the descriptor of the constructor
   * @return null if the student has no such class
   */
  public static @Nullable Object create(String type, String constructor, Object[] arguments)
      throws Throwable {
    GradeProgress.stillWorking();
    requireNotStopped();
    StudentServers servers = current;
    if (servers == null) {
      if (!StudentImplementation.isChosen()) {
        return null;
      }
      servers = new StudentServers();
      current = servers;
    }
    try {
      return servers.interpreter.has(type)
          ? servers.interpreter.create(type, constructor, arguments)
          : null;
    } catch (NoSuchMethodException e) {
      throw new IllegalStateException(
          "your class must keep the constructor of the starter: " + e, e);
    }
  }

  private void turn() {
    if (stop == null && ++turns % TURNS_PER_CHECK == 0) {
      long now = System.nanoTime();
      if (call != interpreter.entries()) {
        call = interpreter.entries();
        callSeenAt = now;
      } else if (now - callSeenAt > TimeUnit.SECONDS.toNanos(SECONDS)) {
        stop = TestTimeLimit.givenUp(SECONDS, interpreter.stack());
      }
    }
    if (stop != null) {
      throw stop;
    }
  }
}
