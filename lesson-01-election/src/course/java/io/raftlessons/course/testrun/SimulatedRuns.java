package io.raftlessons.course.testrun;

import io.raftlessons.course.testrun.Outcome.Colour;
import java.lang.reflect.InvocationTargetException;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs one seed of a simulation after the other until one fails, with the classes of a given
 * loader. A {@code ZooWorker} treats such a series of runs like a test with a special name. The
 * failure names the seed and the broken rule.
 */
public final class SimulatedRuns {
  private static final String SUITE = "io.raftlessons.sim.SimulationSuite";
  private static final Pattern NAME = Pattern.compile("seeds 1 to ([0-9]+) of (\\S+)");

  private SimulatedRuns() {}

  /**
   * Returns the name of a series of runs.
   *
   * @param simulation the class name of a {@code SimulationSuite}
   */
  public static String name(String simulation, int seeds) {
    return String.format(Locale.ROOT, "seeds 1 to %d of %s", seeds, simulation);
  }

  /** Returns the number of seeds in a series of runs. */
  public static int seeds(String name) {
    return Integer.parseInt(NAME.matcher(name).replaceFirst("$1"));
  }

  public static boolean isNamed(String test) {
    return NAME.matcher(test).matches();
  }

  public static Outcome of(String name, ClassLoader loader) {
    long start = System.nanoTime();
    Matcher matcher = NAME.matcher(name);
    if (!matcher.matches()) {
      throw new IllegalArgumentException(name);
    }
    Colour colour;
    String why;
    try {
      why =
          (String)
              Class.forName(SUITE, true, loader)
                  .getMethod("firstFailure", String.class, int.class)
                  .invoke(null, matcher.group(2), seeds(name));
      colour = why.isEmpty() ? Colour.GREEN : Colour.RED;
    } catch (InvocationTargetException e) {
      colour = Colour.BROKEN;
      why = String.valueOf(e.getCause());
    } catch (ReflectiveOperationException | LinkageError e) {
      colour = Colour.BROKEN;
      why = e.toString();
    }
    long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
    return new Outcome(name, colour, millis, why);
  }
}
