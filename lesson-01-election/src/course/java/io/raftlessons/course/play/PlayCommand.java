package io.raftlessons.course.play;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.TextFile;
import io.raftlessons.course.UsageException;
import io.raftlessons.course.testrun.TestTimeLimit;
import io.raftlessons.course.trace.Scenarios;
import io.raftlessons.script.Script;
import java.io.File;
import java.io.IOException;
import java.net.BindException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.UnaryOperator;

/** Starts the page that the arguments of {@code ./lab play} describe. */
public final class PlayCommand {
  /** How long the servers may take for a play. The student's code may contain an endless loop. */
  private static final Duration TIME_LIMIT = Duration.ofSeconds(10);

  private PlayCommand() {}

  /**
   * Starts the server of the page for the lesson in the working directory.
   *
   * @param name the name of a scenario, the path of a script file, the seed of a random play, or ""
   *     for the lesson's first scene
   * @param port the port, or 0 for any free one
   * @throws UsageException if there is no such script, if the servers cannot start, or if the port
   *     is in use
   */
  public static PlayServer start(String name, int port) throws IOException {
    return start(lesson(Lesson.current().name()), name, port);
  }

  /** Starts the server of the page for a lesson. See {@link #start(String, int)}. */
  public static PlayServer start(LessonPlay lesson, String name, int port) throws IOException {
    PlayStart start = start(lesson, name);
    Optional<Playback.Stop> stop = Playback.of(lesson, null, lesson.opening()).stop();
    if (stop.isPresent()) {
      throw new UsageException("the servers cannot start: " + stop.get().reason());
    }
    try {
      PlayAnswers answers = new PlayAnswers((directory, bug) -> Optional.of(lesson));
      // A breakpoint may pause the servers for any time.
      UnaryOperator<String> limited =
          TestTimeLimit.isDebugged()
              ? answers::answer
              : new TimedAnswers(answers::answer, TIME_LIMIT);
      return new PlayServer(PlayPage.html(lesson, start), limited, port);
    } catch (BindException e) {
      throw new UsageException("port " + port + " is in use. Choose another one with --port");
    }
  }

  /**
   * Returns the implementation for a lesson.
   *
   * @throws UsageException if the lesson has none
   */
  public static LessonPlay lesson(String name) {
    return ServiceLoader.load(LessonPlay.class, PlayCommand.class.getClassLoader()).stream()
        .map(ServiceLoader.Provider::get)
        .filter(lesson -> lesson.lesson().equals(name))
        .findFirst()
        .orElseThrow(() -> new UsageException("there is no play for " + name));
  }

  static PlayStart start(LessonPlay lesson, String name) throws IOException {
    if (name.isEmpty()) {
      return lesson.scenes().isEmpty() || PlayStart.hasBug()
          ? PlayStart.free(lesson)
          : PlayStart.ofScene(lesson, 0);
    }
    if (name.matches("\\d{1,18}")) {
      return RandomPlay.of(lesson, Long.parseLong(name));
    }
    if (name.endsWith(".script") || new File(name).isFile()) {
      return ofFile(lesson, new File(name));
    }
    Scenarios.Place place = Scenarios.find(name);
    Path file =
        Lesson.current()
            .directory()
            .resolveSibling(place.lesson())
            .resolve("src/test/scripts")
            .resolve(place.name() + ".script");
    if (!Files.exists(file) || !place.lesson().equals(lesson.lesson())) {
      throw new UsageException(
          name + " cannot be played by hand. './lab trace " + name + "' shows it event by event");
    }
    return PlayStart.of(lesson, Script.parse(place.name() + ".script", TextFile.readString(file)));
  }

  /** Reads a script, or a file that has only commands and comments, one on each line. */
  private static PlayStart ofFile(LessonPlay lesson, File file) throws IOException {
    if (!file.isFile()) {
      throw new UsageException(
          "there is no file "
              + file
              + (file.isAbsolute() ? "" : " in " + Path.of("").toAbsolutePath()));
    }
    return PlayStart.ofText(lesson, file.getName(), TextFile.readString(file.toPath()));
  }
}
