package io.raftlessons.course.lab;

import io.raftlessons.course.Bug;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.UsageException;
import io.raftlessons.course.compiler.MutantCompiler;
import io.raftlessons.course.compiler.MutantLoader;
import io.raftlessons.course.exercise.CompilerErrors;
import io.raftlessons.course.play.PlayCommand;
import io.raftlessons.course.play.PlayServer;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;

/**
 * Starts {@code ./lab play} with the servers that the options choose: the reference, the student's
 * own ({@code --mine}), or the reference with a known bug ({@code --bug ID}).
 */
final class LabPlay {
  private static final String USAGE =
      "Usage: ./lab play [SCENARIO|FILE|SEED] [--mine|--bug ID] [--port N]";

  /** The name of a scenario, the path of a script file, the seed of a random play, or "". */
  private String name = "";

  private int port;
  private boolean mine;
  private String bug = "";

  private LabPlay() {}

  /** Serves the page until the JVM ends. */
  static void run(List<String> args) throws IOException, InterruptedException {
    Supplier<String> page = start(args);
    Browser.open(page.get());
    System.out.println("Press Ctrl-C to stop.");
    new CountDownLatch(1).await();
  }

  /**
   * Starts the server of the page.
   *
   * @return the server, which is {@link AutoCloseable} and supplies the address of the page
   * @throws UsageException if an argument is wrong, or if the chosen servers cannot start
   */
  static Supplier<String> start(List<String> args) throws IOException {
    LabPlay play = parse(args);
    if (!play.bug.isEmpty()) {
      return play.startWithBug();
    }
    for (LessonCommand command : LessonCommand.all()) {
      Optional<PlayServer> page = command.play(play.name, play.port);
      if (page.isPresent()) {
        return page.get();
      }
    }
    if (play.mine) {
      System.setProperty("raft.impl", "mine");
      CompilerErrors.check(Lesson.current());
    }
    return PlayCommand.start(play.name, play.port);
  }

  private static LabPlay parse(List<String> args) {
    LabPlay play = new LabPlay();
    ArrayDeque<String> left = new ArrayDeque<>(args);
    while (!left.isEmpty()) {
      String arg = left.remove();
      switch (arg) {
        case "--mine" -> play.mine = true;
        case "--bug" -> play.bug = value(arg, left);
        case "--port" -> play.port = port(value(arg, left));
        default -> {
          if (arg.startsWith("-") || !play.name.isEmpty()) {
            throw new UsageException("unexpected '" + arg + "'. " + USAGE);
          }
          play.name = arg;
        }
      }
    }
    if (play.mine && !play.bug.isEmpty()) {
      throw new UsageException("--mine and --bug exclude each other: bugs are in the reference");
    }
    return play;
  }

  private static String value(String option, ArrayDeque<String> left) {
    String value = left.poll();
    if (value == null) {
      throw new UsageException(option + " needs a value. " + USAGE);
    }
    return value;
  }

  private static int port(String text) {
    if (!text.matches("\\d{1,5}") || Integer.parseInt(text) > 65_535) {
      throw new UsageException("--port " + text + ": a port is a number from 0 to 65535");
    }
    return Integer.parseInt(text);
  }

  /** Loads all classes of the course again, with those that the bug changes. */
  @SuppressWarnings("unchecked")
  private Supplier<String> startWithBug() throws IOException {
    Bug chosen = find(bug);
    System.setProperty("raft.impl", "bug:" + chosen.id());
    try (MutantCompiler compiler = new MutantCompiler()) {
      ClassLoader loader =
          new MutantLoader(
              compiler.compile(Lesson.current(), chosen), LabPlay.class.getClassLoader());
      return (Supplier<String>)
          loader
              .loadClass(PlayCommand.class.getName())
              .getMethod("start", String.class, int.class)
              .invoke(null, name, port);
    } catch (InvocationTargetException e) {
      throw known(e.getTargetException());
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Returns an exception of the other class loader as one of this class loader. */
  private static RuntimeException known(Throwable cause) {
    return cause.getClass().getName().equals(UsageException.class.getName())
        ? new UsageException(String.valueOf(cause.getMessage()))
        : new IllegalStateException(cause);
  }

  /** Returns a bug of this lesson or of an earlier one. */
  private static Bug find(String id) throws IOException {
    List<Bug> known = new ArrayList<>();
    for (Lesson lesson : Lesson.all()) {
      if (lesson.name().compareTo(Lesson.current().name()) <= 0) {
        known.addAll(lesson.bugs());
      }
    }
    return known.stream()
        .filter(candidate -> candidate.isNamed(id))
        .findFirst()
        .orElseThrow(() -> UsageException.unknown("bug", id, known.stream().map(Bug::id).toList()));
  }
}
