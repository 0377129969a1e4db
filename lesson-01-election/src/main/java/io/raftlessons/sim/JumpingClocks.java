package io.raftlessons.sim;

import io.raftlessons.runtime.Internal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/**
 * Sets wall clocks wrong, by minutes or by years, and corrects them later. At any time every quorum
 * contains a server with a correct clock. This class has its own random numbers, so the rest of a
 * run does not depend on it.
 */
@Internal
public final class JumpingClocks {
  private static final long MILLI = 1_000_000;
  private static final long MINUTE_MILLIS = 60_000;
  private static final List<Long> ERRORS =
      List.of(5 * MINUTE_MILLIS, 90 * MINUTE_MILLIS, 730 * 24 * 60 * MINUTE_MILLIS);

  /**
   * How long a corrected clock still counts as wrong, in nanoseconds. A leader collects readings
   * for ten election timeouts, and pauses and late messages add to their age. Clocks that are wrong
   * in turn within this time would look like a majority of wrong clocks.
   */
  private static final long OLDEST_READING = 3_000 * MILLI;

  private final SimWorld world;
  private final SimRandom random;
  private final List<Long> errors;
  private final Set<String> wrong = new TreeSet<>();

  /** When each clock was last corrected, in virtual time. */
  private final Map<String, Long> correctedAt = new TreeMap<>();

  private boolean active = true;

  public JumpingClocks(SimWorld world, long seed) {
    this(world, seed, ERRORS);
  }

  /**
   * @param errors by how much a clock may be ahead or behind, in milliseconds
   */
  public JumpingClocks(SimWorld world, long seed, List<Long> errors) {
    this.world = world;
    this.errors = List.copyOf(errors);
    random = new SimRandom(seed * 31 + 7);
  }

  /**
   * Lets clocks jump until {@link #stop}.
   *
   * @param ready as long as it returns false, all clocks stay correct
   */
  public void startWhen(BooleanSupplier ready) {
    world.after(
        random.between(0, 300 * MILLI),
        () -> {
          if (active && ready.getAsBoolean()) {
            jump();
          }
          if (active) {
            startWhen(ready);
          }
        });
  }

  /** Corrects all clocks. */
  public void stop() {
    active = false;
    wrong.forEach(id -> world.wallClockError(id, 0));
    wrong.clear();
  }

  /** Lets a server that is down return with a wrong clock, unless too many clocks are wrong. */
  public void jumpWhileDown(String id) {
    long error = nextError();
    if (active && maySkewClockOf(id)) {
      skewClock(id, error);
    }
  }

  private long nextError() {
    return errors.get(random.nextInt(errors.size())) * (random.chance(0.7) ? 1 : -1);
  }

  private boolean maySkewClockOf(String id) {
    long others =
        world.ids().stream().filter(other -> !other.equals(id) && maySeemWrong(other)).count();
    return others < world.ids().size() / 2;
  }

  private boolean maySeemWrong(String id) {
    Long corrected = correctedAt.get(id);
    return wrong.contains(id) || (corrected != null && world.now() - corrected < OLDEST_READING);
  }

  private void skewClock(String id, long error) {
    if (world.fault("wall clock of " + id + " is wrong by " + error + " ms")) {
      world.reach().count("fault: wall clock is wrong");
      world.wallClockError(id, error);
      wrong.add(id);
    }
  }

  private void jump() {
    boolean toWrong = random.chance(0.7);
    String id = world.ids().get(random.nextInt(world.ids().size()));
    long error = nextError();
    if (toWrong && maySkewClockOf(id)) {
      skewClock(id, error);
    } else if (!wrong.isEmpty()) {
      String mended = new ArrayList<>(wrong).get(random.nextInt(wrong.size()));
      world.wallClockError(mended, 0);
      wrong.remove(mended);
      correctedAt.put(mended, world.now());
    }
  }
}
