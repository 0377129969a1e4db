package io.raftlessons.script;

import io.raftlessons.course.trace.Excerpt;
import io.raftlessons.course.trace.Recording;
import io.raftlessons.course.trace.RunRecorder;
import io.raftlessons.sim.Check;
import java.util.List;

/**
 * Runs commands of a script one after another, and shows after each of them what the servers do and
 * which messages are in flight. The same commands always lead to the same result.
 */
public final class CommandRun {
  private final Commands commands;
  private final Stage stage;
  private final RunRecorder recorder;
  private int lines;

  public CommandRun(
      Server.Factory servers, Commands commands, Wording wording, List<Check> checks) {
    this.commands = commands;
    stage = new Stage(servers, wording);
    stage.check(checks);
    recorder = stage.record();
  }

  /** Adds a comment to the recording. */
  public void say(List<String> prose) {
    recorder.say(prose);
  }

  /**
   * Runs a command.
   *
   * @return the trace of this command
   * @throws ScriptException if the command is wrong; the run must not continue then, because the
   *     command may have done a part of its work
   * @throws io.raftlessons.sim.Violation if a step breaks a rule; the run must not continue then
   */
  public List<String> run(String text) {
    return texts(play(text));
  }

  List<Trace.Line> play(String text) {
    lines++;
    Command command = Command.parse("line", lines, text);
    recorder.does(command.name(), command.text());
    commands.run(stage, command);
    return takeLines();
  }

  /** Returns the trace since the last command that ended normally. */
  public List<String> takeTrace() {
    return texts(takeLines());
  }

  List<Trace.Line> takeLines() {
    return stage.trace().take();
  }

  private static List<String> texts(List<Trace.Line> lines) {
    return lines.stream().map(Trace.Line::text).toList();
  }

  public Situation situation() {
    return stage.situation();
  }

  public Timers timers() {
    return stage.timers();
  }

  /** Creates an excerpt of the recording, which does not end the recording. */
  public Excerpt excerpt() {
    return new Excerpt(recorder);
  }

  /** Returns the number of recorded events. */
  public int events() {
    return recorder.events();
  }

  /** Ends the recording and returns it. No command may follow. */
  public Recording recording() {
    return recorder.recording(List.of());
  }
}
