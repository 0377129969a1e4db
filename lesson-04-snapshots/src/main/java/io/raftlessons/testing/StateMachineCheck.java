package io.raftlessons.testing;

import io.raftlessons.replication.StateMachine;
import io.raftlessons.replication.StateMachine.Command;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Checks that a {@link StateMachine} behaves the same on every server.
 *
 * <pre>{@code
 * StateMachineCheck.of(Tally::new, random -> ("add k" + random.nextInt(9)).getBytes(UTF_8))
 *     .state(Tally::counts)
 *     .run();
 * }</pre>
 *
 * <p>The check applies random logs one command at a time. Then it applies them in the other ways
 * that a server may choose: in batches, later, with snapshots, restores and restarts. Results and
 * states must agree. The check does not know which results are right for your service.
 *
 * <p>The check changes the default locale and time zone of the JVM for short periods, so do not run
 * other tests in parallel with it. It closes each machine that is {@link AutoCloseable}.
 *
 * @param <M> the class of the state machine
 */
public final class StateMachineCheck<M extends StateMachine> {
  /** A function that may throw a checked exception. */
  @FunctionalInterface
  public interface ThrowingFunction<T, R> {
    R apply(T argument) throws Exception;
  }

  private static final int COMMANDS_IN_MEMORY = 2_000;
  private static final int COMMANDS_ON_DISK = 100;

  private final BiFunction<Random, Integer, List<Command>> logs;
  private Subject<M> subject;
  private int commands;
  private long seed = 1;

  private StateMachineCheck(Subject<M> subject, BiFunction<Random, Integer, List<Command>> logs) {
    this.subject = subject;
    this.logs = logs;
    commands = subject.isStored() ? COMMANDS_ON_DISK : COMMANDS_IN_MEMORY;
  }

  /**
   * Creates a check for a machine that keeps its state in memory.
   *
   * @param factory returns a new, empty machine at each call
   * @param generator returns a random command. The machine must accept the commands in any order
   */
  public static <M extends StateMachine> StateMachineCheck<M> of(
      Callable<M> factory, Function<Random, byte[]> generator) {
    return ofLogs(factory, (random, length) -> Logs.random(generator, random, length));
  }

  /**
   * Creates a check for a machine in memory whose commands refer to earlier commands, to their
   * indexes or to their times.
   *
   * @param factory returns a new, empty machine at each call
   * @param logs returns a random log of about the given length, with rising indexes from 1 or more
   */
  public static <M extends StateMachine> StateMachineCheck<M> ofLogs(
      Callable<M> factory, BiFunction<Random, Integer, List<Command>> logs) {
    return new StateMachineCheck<>(
        new Subject<M>(directory -> factory.call(), false, null, null), logs);
  }

  /**
   * Creates a check for a machine that stores its state in files. This check also restarts the
   * machine: it closes the machine and opens the same directory again.
   *
   * @param factory opens a machine in a temporary directory, which the check creates and deletes
   * @param generator returns a random command. The machine must accept the commands in any order
   */
  public static <M extends StateMachine> StateMachineCheck<M> ofStored(
      ThrowingFunction<Path, M> factory, Function<Random, byte[]> generator) {
    return new StateMachineCheck<>(
        new Subject<M>(factory, true, null, null),
        (random, length) -> Logs.random(generator, random, length));
  }

  /**
   * Sets a function that shows the state. Without one, the check can miss a wrong state that
   * affects no result.
   *
   * @param state returns a value with {@code equals}, or a map, collection, record or array of such
   *     values. The value must be equal for equal states, which the text of a hash table is not
   */
  public StateMachineCheck<M> state(ThrowingFunction<? super M, ?> state) {
    subject = new Subject<>(subject.factory(), subject.isStored(), state, subject.next());
    return this;
  }

  /**
   * Compares this machine with its next version, as in a rolling upgrade. On the logs of this
   * check, both must have equal results and states, and each must restore the snapshots of the
   * other.
   *
   * @param next provides the factory and the state function of the next version. Both checks need
   *     state functions that return equal values, or neither has one. Run {@code next} itself to
   *     check the new commands
   */
  public StateMachineCheck<M> upgradeTo(StateMachineCheck<?> next) {
    subject = new Subject<>(subject.factory(), subject.isStored(), subject.state(), next.subject);
    return this;
  }

  /** Sets the seed from which the logs are generated. The default is 1. */
  public StateMachineCheck<M> seed(long seed) {
    this.seed = seed;
    return this;
  }

  /**
   * Sets the length of the longest log. The default is 2,000 commands, or 100 with {@link
   * #ofStored}.
   */
  public StateMachineCheck<M> commands(int commands) {
    if (commands < 1) {
      throw new IllegalArgumentException("commands is " + commands + ", but must be at least 1");
    }
    this.commands = commands;
    return this;
  }

  /**
   * Runs the check. A run that passes takes over a second, because it waits for the clock to move.
   *
   * @throws AssertionError if the machine breaks its contract. The message has the difference, the
   *     likely cause, a short log and the seed
   * @throws IllegalArgumentException if the factory or the state function cannot be used
   */
  public void run() {
    Subject<?> next = subject.next();
    if (next != null && (next.state() == null) != (subject.state() == null)) {
      throw new IllegalArgumentException(
          "Only one of the two versions has a state function. Call state() on both checks");
    }
    Optional<Failure> failure = new Search(subject, logs, seed, commands).run();
    if (failure.isPresent()) {
      throw failure.get().toError(seed);
    }
  }
}
