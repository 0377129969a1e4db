package io.raftlessons.course.play;

import io.raftlessons.course.NotStarted;
import io.raftlessons.course.trace.Recording;
import io.raftlessons.script.ClientChecks;
import io.raftlessons.script.CommandRun;
import io.raftlessons.script.ScriptException;
import io.raftlessons.script.Situation;
import io.raftlessons.sim.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Plays all lines of a play from the beginning. The page keeps no other state than these lines, so
 * the same lines always show the same page. A line is a command, or a comment that begins with
 * {@code #}.
 */
final class Playback {
  /** The comment or command at which a play ended early, and the reason. */
  record Stop(int line, String reason) {}

  private final LessonPlay lesson;
  private final @Nullable Scene scene;
  private final CommandRun run;
  private final ClientChecks clients = new ClientChecks();
  private final List<List<String>> traces = new ArrayList<>();
  private final List<Integer> events = new ArrayList<>();
  private int step;
  private int stepBegan;
  private @Nullable Stop stop;
  private @Nullable BrokenRule broken;

  private Playback(LessonPlay lesson, @Nullable Scene scene) {
    this.lesson = lesson;
    this.scene = scene;
    run = new CommandRun(lesson.servers(), lesson.commands(), lesson.wording(), lesson.checks());
  }

  /**
   * Plays the lines up to the first one that is wrong or breaks a rule.
   *
   * @param scene the scene in which the user is, or null
   */
  static Playback of(LessonPlay lesson, @Nullable Scene scene, List<String> lines) {
    Playback playback = new Playback(lesson, scene);
    for (int i = 0; i < lines.size() && playback.goesOn(); i++) {
      playback.play(i, lines.get(i).strip());
    }
    return playback;
  }

  private boolean goesOn() {
    return stop == null && broken == null;
  }

  private void play(int line, String text) {
    List<String> trace = List.of();
    try {
      if (text.startsWith("#")) {
        run.say(List.of(text.substring(1).strip()));
      } else {
        trace = run.run(text);
        if (lesson.checksClients()) {
          clients.check(trace);
        }
      }
    } catch (Violation violation) {
      broken = BrokenRule.of(violation);
      trace = trace.isEmpty() ? run.takeTrace() : trace;
    } catch (NotStarted notStarted) {
      stop =
          new Stop(
              line,
              "this step needs exercise " + notStarted.exercise() + ", which you have not started");
    } catch (ScriptException wrong) {
      stop = new Stop(line, wrong.reason());
    } catch (RuntimeException | AssertionError failure) {
      stop = new Stop(line, "the command failed: " + failure);
    }
    traces.add(trace);
    events.add(run.events());
    if (scene != null && line + 1 >= scene.setup().size() && goesOn()) {
      while (step < scene.steps().size() && scene.steps().get(step).done().test(situation())) {
        step++;
        stepBegan = line + 1;
      }
    }
  }

  LessonPlay lesson() {
    return lesson;
  }

  Optional<Scene> scene() {
    return Optional.ofNullable(scene);
  }

  /** Returns the number of steps of the scene that the user has done. */
  int step() {
    return step;
  }

  /** Returns the number of lines that had been played when the current step of the scene began. */
  int stepBegan() {
    return Math.max(stepBegan, scene == null ? 0 : scene.setup().size());
  }

  /** Returns why the play ended before its last line; empty if it did not, or broke a rule. */
  Optional<Stop> stop() {
    return Optional.ofNullable(stop);
  }

  /** Returns the rule that the last line has broken; empty if all rules hold. */
  Optional<BrokenRule> broken() {
    return Optional.ofNullable(broken);
  }

  Situation situation() {
    return run.situation();
  }

  /** Returns the trace of each line that was played. */
  List<List<String>> traces() {
    return traces;
  }

  /** Returns for each line that was played the number of recorded events after it. */
  List<Integer> events() {
    return events;
  }

  /** Ends the recording and returns it. */
  Recording recording() {
    return run.recording();
  }
}
