package io.raftlessons.course.trace;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.UsageException;
import io.raftlessons.course.testrun.OnlySelected;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/**
 * Writes a trace page and prints its path. {@code -Ptrace -Dscenario=NAME} shows a scenario, and
 * {@code -Ptrace -Dsim.seed=N} shows a seed. A lesson ignores the scenarios of other lessons.
 */
public abstract class TraceCommand {
  protected abstract LessonTraces traces();

  @Test
  void writesAPage() throws IOException {
    String name = System.getProperty("scenario");
    Long seed = Long.getLong("sim.seed");
    if ((name == null) == (seed == null)) {
      throw new UsageException(
          "-Ptrace needs -Dscenario=NAME or -Dsim.seed=N; the scenarios are "
              + String.join(", ", Scenarios.all().keySet()));
    }
    if (seed != null) {
      say(seed(seed));
      return;
    }
    String lesson = Scenarios.find(name).lesson();
    if (lesson.equals(traces().lesson())) {
      say(scenario(name));
    } else {
      OnlySelected.requireSelected("scenario " + name, lesson);
    }
  }

  private Path seed(long seed) {
    String repeat = "./mvnw -q -pl " + traces().lesson() + " -am -Ptrace test -Dsim.seed=" + seed;
    return SimTraces.write(
        traces().lesson(), traces().simulationTest(), traces().simulation(), seed, repeat);
  }

  private Path scenario(String name) throws IOException {
    LessonTraces.Shown shown = traces().scenario(Scenarios.find(name).name());
    return TracePage.write(
        shown.recording(), RunDescription.ofScenario(name, traces().lesson(), shown));
  }

  /** Prints the path without the logger, because the path is the result of the command. */
  @SuppressWarnings("SystemOut")
  private static void say(Path page) {
    assertThat(page).isNotEmptyFile();
    System.out.println("trace: " + page);
  }
}
