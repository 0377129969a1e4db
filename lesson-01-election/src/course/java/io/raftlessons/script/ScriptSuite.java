package io.raftlessons.script;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.TextFile;
import io.raftlessons.course.trace.LessonTraces;
import io.raftlessons.course.trace.Recording;
import io.raftlessons.course.trace.RunRecorder;
import io.raftlessons.sim.Violation;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Replays scripts and compares their traces. With {@code -Dscripts.update=true}, the tests write
 * the traces into the script files instead. Review the diff after such an update.
 */
public abstract class ScriptSuite {
  /** Returns the name of the directory of the lesson that contains the scripts. */
  public abstract String lesson();

  /** Returns the factory for the servers on which the scripts run. */
  protected abstract Server.Factory servers();

  protected abstract Commands commands();

  protected abstract Wording wording();

  /** Without a test of its own, a script would never be replayed. */
  @Test
  void everyScriptHasATestOfItsName() throws IOException {
    List<String> tests = new ArrayList<>();
    for (Class<?> type = getClass(); type != null; type = type.getSuperclass()) {
      for (Method method : type.getDeclaredMethods()) {
        tests.add(method.getName().replaceAll("([A-Z])", "-$1").toLowerCase(Locale.ROOT));
      }
    }
    assertThat(scripts(lesson())).isNotEmpty();
    for (Path file : scripts(lesson())) {
      assertThat(tests).contains(file.getFileName().toString().replace(".script", ""));
    }
  }

  /**
   * Graded tests compare only some fields. The script files must show all fields of the reference.
   */
  @Test
  void tracesShowEveryFieldOfTheReference() throws IOException {
    for (Path file : scripts(lesson())) {
      Script script = Script.parse(String.valueOf(file.getFileName()), TextFile.readString(file));
      if (!Boolean.getBoolean("scripts.update") && !hasOtherTraces(script.file())) {
        assertThat(play(script))
            .as("%s has other traces. If they changed on purpose, run .ci/regenerate", file)
            .isEqualTo(script.blocks().stream().map(Script.Block::expected).toList());
      }
    }
  }

  /** Returns whether the servers of a later lesson do more in a script, and a test says what. */
  protected boolean hasOtherTraces(String file) {
    return false;
  }

  /**
   * Replays a script and fails if its trace is not the expected one.
   *
   * @param script the file's name without ".script"
   */
  protected final void replay(String script) throws IOException {
    String name = script + ".script";
    Path file = directory(lesson()).resolve(name);
    Script parsed = Script.parse(name, TextFile.readString(file));
    if (Boolean.getBoolean("scripts.update") && isOwnLesson()) {
      TextFile saved = TextFile.read(file);
      saved.write(file, parsed.with(play(parsed)).replace("\n", TextFile.lineEnd(saved.text())));
      return;
    }
    ScriptRun run = play(parsed, new Stage(servers(), wording()));
    if (run.stopped() != null || !run.differences().isEmpty()) {
      throw new AssertionError(ScriptTraces.keep(this, script, record(parsed)), run.stopped());
    }
  }

  /**
   * Returns whether the scripts run on the servers of their own lesson. Only this lesson updates
   * the files, because later lessons must produce the same traces.
   */
  final boolean isOwnLesson() {
    return Path.of("").toAbsolutePath().endsWith(lesson());
  }

  /**
   * Returns the traces of a script, one for each block.
   *
   * @throws RuntimeException if the script stops before its end
   */
  public final List<List<String>> play(Script script) {
    ScriptRun run = play(script, new Stage(servers(), wording()));
    RuntimeException stopped = run.stopped();
    if (stopped != null) {
      throw stopped;
    }
    return run.traces().stream().map(ScriptRun.BlockTrace::texts).toList();
  }

  private ScriptRun play(Script script, Stage stage) {
    Commands commands = commands();
    List<ScriptRun.BlockTrace> traces = new ArrayList<>();
    RuntimeException stopped = null;
    for (int i = 0; i < script.blocks().size() && stopped == null; i++) {
      Script.Block block = script.blocks().get(i);
      stage.record(r -> r.say(block.prose()));
      try {
        for (Command command : block.commands()) {
          stage.record(r -> r.does(command.name(), command.text()));
          commands.run(stage, command);
        }
      } catch (ScriptException | Violation broken) {
        stopped = broken;
      }
      traces.add(new ScriptRun.BlockTrace(stage.trace().take(), stage.recordedEvents()));
    }
    return new ScriptRun(script, traces, stopped);
  }

  /** The result and the recording of a played script. */
  record Recorded(ScriptRun run, Recording recording) {}

  /**
   * Plays a script as far as possible and records all events, including those that the trace omits.
   */
  final Recorded record(Script script) {
    Stage stage = new Stage(servers(), wording());
    RunRecorder recorder = stage.record();
    recorder.say(script.prose());
    ScriptRun run = play(script, stage);
    RuntimeException stopped = run.stopped();
    if (stopped != null) {
      recorder.say(List.of(String.valueOf(stopped.getMessage())));
    }
    return new Recorded(run, recorder.recording(List.of()));
  }

  /** Plays a script of this lesson and returns its recording for a page or a figure. */
  public final LessonTraces.Shown show(String script) throws IOException {
    String name = script + ".script";
    Script parsed = Script.parse(name, TextFile.readString(directory(lesson()).resolve(name)));
    return new LessonTraces.Shown(parsed.title(), record(parsed).recording());
  }

  /** Returns the script files of a lesson, sorted by name. */
  public static List<Path> scripts(String lesson) throws IOException {
    try (Stream<Path> files = Files.list(directory(lesson))) {
      return files
          .filter(file -> String.valueOf(file.getFileName()).matches("[^.].*\\.script"))
          .sorted()
          .toList();
    }
  }

  private static Path directory(String lesson) {
    return root().resolve(lesson).resolve("src/test/scripts");
  }

  /** Returns the directory that contains the lessons. */
  public static Path root() {
    Path directory = Path.of("").toAbsolutePath();
    while (!Files.exists(directory.resolve("mvnw"))) {
      directory =
          requireNonNull(
              directory.getParent(), "there is no mvnw in the working directory or above it");
    }
    return directory;
  }
}
