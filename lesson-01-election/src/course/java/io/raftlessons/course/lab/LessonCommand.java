package io.raftlessons.course.lab;

import io.raftlessons.course.UsageException;
import io.raftlessons.course.exercise.Hints;
import io.raftlessons.course.play.PlayServer;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import org.junit.jupiter.api.DynamicTest;

/**
 * A command of {@code ./lab} that a later lesson adds. The lesson names its public class in the
 * resource {@code META-INF/services/io.raftlessons.course.lab.LessonCommand}.
 */
public interface LessonCommand {
  /** Returns the word that selects this command. */
  String name();

  /**
   * Runs the command, and returns whether nothing has failed.
   *
   * @param args the words after the name
   */
  boolean run(List<String> args, PrintStream out) throws IOException, InterruptedException;

  /** Runs the command once for {@code ./lab watch NAME}, whose answer must come quickly. */
  default void runAfterSave(List<String> args, PrintStream out)
      throws IOException, InterruptedException {
    run(args, out);
  }

  /**
   * Starts the page for {@code ./lab play NAME}; empty if the name does not belong to this command.
   */
  Optional<PlayServer> play(String name, int port) throws IOException;

  /**
   * Returns the text that {@code ./lab hint NAME} prints.
   *
   * @param args the words after the name
   */
  default String hint(List<String> args, Hints hints) throws IOException, InterruptedException {
    throw new UsageException(name() + " has no hints");
  }

  /** Returns the checks of this command as tests for the editor of a lesson from 1 to 5. */
  default List<DynamicTest> editorTests(int lessonNumber) {
    return List.of();
  }

  /** Returns the commands of this lesson and of the lessons before it. */
  static List<LessonCommand> all() {
    return ServiceLoader.load(LessonCommand.class).stream()
        .map(ServiceLoader.Provider::get)
        .toList();
  }

  static Optional<LessonCommand> named(String name) {
    return all().stream().filter(command -> command.name().equals(name)).findFirst();
  }
}
