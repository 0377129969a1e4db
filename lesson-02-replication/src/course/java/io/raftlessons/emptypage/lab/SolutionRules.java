package io.raftlessons.emptypage.lab;

import io.raftlessons.course.UsageException;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** What {@code ./lab raft} and the browser both demand of the student's class. */
public final class SolutionRules {
  public static final String MY_RAFT = "io.raftlessons.emptypage.MyRaft";

  private static final Pattern RANDOM =
      Pattern.compile(
          "java\\.(util\\.(Splittable)?Random\\.<init>\\(\\)|lang\\.(Strict)?Math\\.random"
              + "|util\\.concurrent\\.ThreadLocalRandom|security\\.SecureRandom|util\\.UUID"
              + "|util\\.Collections\\.shuffle\\([^,]*\\))");
  private static final Pattern CLOCK =
      Pattern.compile(
          "java\\.(lang\\.System\\.(nanoTime|currentTimeMillis)|util\\.(Date|Calendar)"
              + "|time\\.(\\*|Clock|Instant|(Local|Zoned|Offset)(Date|Time)))");
  private static final Pattern THREAD =
      Pattern.compile(
          "java\\.(lang\\.(Thread\\b|Object\\.wait)|util\\.Timer"
              + "|util\\.concurrent\\.(\\w*(Executor|Future)|TimeUnit\\.sleep|locks\\.LockSupport))");

  private SolutionRules() {}

  /**
   * Returns what a server uses in the place of the JDK's random numbers, clocks and threads; empty
   * for all other code.
   *
   * @param used a text that begins with the full name of a class or a member, such as {@code
   *     java.lang.Thread} or {@code java.util.Random.<init>()}
   */
  public static Optional<String> insteadOf(String used) {
    if (RANDOM.matcher(used).lookingAt()) {
      return Optional.of(
          "Take random numbers from outside.random(bound), so that the checker can repeat a run.");
    }
    if (CLOCK.matcher(used).lookingAt()) {
      return Optional.of("A server has no clock. Count the calls of tick: each one means 10 ms.");
    }
    if (THREAD.matcher(used).lookingAt()) {
      return Optional.of(
          "A server has no threads, and never waits. For a timer, count the calls of tick.");
    }
    return Optional.empty();
  }

  public static UsageException missingConstructor(String type) {
    return new UsageException(
        "the class "
            + type
            + " must implement RaftServer, and needs a constructor (int me, int servers, Saved saved, Outside outside)");
  }

  public static UsageException failedInitializer(@Nullable Throwable cause) {
    return new UsageException("the initializer of a static field throws " + cause);
  }

  /** Returns the text by which a change of a static field is noticed. */
  public static String contents(@Nullable Object value) {
    return Arrays.deepToString(new Object[] {value});
  }
}
