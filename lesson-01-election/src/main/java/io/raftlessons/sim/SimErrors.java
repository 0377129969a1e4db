package io.raftlessons.sim;

import org.jspecify.annotations.Nullable;

/**
 * Throws errors into the steps of servers, like a JVM that has run out of memory: after a step of
 * the core, or while its effects are carried out. The server must then take no further step and
 * send no further message. The errors use their own random numbers, so that runs without errors
 * stay the same.
 */
final class SimErrors {
  /**
   * The error that is thrown. It is not an exception, because many handlers catch only exceptions.
   */
  static final class Injected extends Error {
    private static final long serialVersionUID = 1L;

    Injected(String where) {
      super("injected " + where, null, false, false);
    }
  }

  /** Separates the random numbers of this class from others with the same seed. */
  private static final long STREAM = 0x6572726F7273L;

  private final SimRandom random;
  private final double probability;
  private boolean active = true;

  /**
   * @param probability the probability of an error at each place where one can be thrown
   */
  SimErrors(long seed, double probability) {
    random = new SimRandom(seed ^ STREAM);
    this.probability = probability;
  }

  /** Stops throwing errors. */
  void stop() {
    active = false;
  }

  /**
   * Returns how long a server that stopped because of an error stays up before its process ends.
   */
  long nanosToCrash() {
    return random.between(0, 100_000_000);
  }

  /** Returns how long it takes until the process is started again. */
  long nanosToRestart() {
    return random.between(0, 500_000_000);
  }

  /**
   * Throws an error with the given probability, but only if a task of the server's raft loop is
   * running.
   *
   * @param running the loop whose task is running; null if the world itself runs a task
   */
  void at(String where, SimHost host, @Nullable SimLoop running) {
    if (active && running != null && running == host.raftLoop() && random.chance(probability)) {
      host.markErrorThrown();
      throw new Injected(where);
    }
  }
}
