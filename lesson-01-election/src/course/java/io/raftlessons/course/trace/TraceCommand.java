package io.raftlessons.course.trace;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.UsageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ServiceLoader;

/** Writes the pages of {@code ./lab trace} for one lesson. */
public final class TraceCommand {
  private final LessonTraces traces;

  public TraceCommand(Lesson lesson) {
    traces =
        ServiceLoader.load(LessonTraces.class).stream()
            .map(ServiceLoader.Provider::get)
            .filter(each -> each.lesson().equals(lesson.name()))
            .findFirst()
            .orElseThrow();
  }

  /**
   * Writes the page of a scenario or of a seed of the simulation, and returns its path.
   *
   * @throws UsageException if the name is neither a seed nor a scenario of this lesson
   */
  public Path write(String name) throws IOException {
    return name.matches("-?\\d+") ? ofSeed(name) : ofScenario(name);
  }

  /** Returns the command that writes a page again, for the root of the repository. */
  static String repeating(String lesson, String name) {
    return "./" + lesson + "/lab trace " + name;
  }

  private Path ofSeed(String digits) {
    long seed;
    try {
      seed = Long.parseLong(digits);
    } catch (NumberFormatException e) {
      throw new UsageException("the seed " + digits + " is too long. Use at most 18 digits");
    }
    String repeat = repeating(traces.lesson(), digits);
    return SimTraces.write(
        traces.lesson(), traces.simulationTest(), traces.simulation(), seed, repeat);
  }

  private Path ofScenario(String name) throws IOException {
    String owner = Scenarios.find(name).lesson();
    if (!owner.equals(traces.lesson())) {
      throw new UsageException(
          "scenario " + name + " belongs to another lesson. Run the command in " + owner);
    }
    LessonTraces.Shown shown = traces.scenario(Scenarios.find(name).name());
    return TracePage.write(shown.recording(), RunDescription.ofScenario(name, owner, shown));
  }
}
