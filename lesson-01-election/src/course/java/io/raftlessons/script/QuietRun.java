package io.raftlessons.script;

import io.raftlessons.core.Role;
import io.raftlessons.sim.Check;
import io.raftlessons.wire.Envelope;
import java.util.List;

/**
 * Runs commands like a {@link CommandRun}, but records nothing and does not describe states and
 * messages. A search runs thousands of commands, and would spend much of its time on these texts.
 */
public final class QuietRun {
  private static final Command ALL = Command.parse("", 0, "deliver all");

  private final Commands commands;
  private final Stage stage;

  public QuietRun(Server.Factory servers, Commands commands, Wording wording, List<Check> checks) {
    this.commands = commands;
    stage = new Stage(servers, wording);
    stage.quiet();
    stage.check(checks);
  }

  /**
   * Runs a command. See {@link CommandRun#run} for the exceptions.
   *
   * @return the lines of the trace about clients, state machines and servers that stop
   */
  public List<String> run(String text) {
    commands.run(stage, Command.parse("", 0, text));
    return stage.trace().take().stream().map(Trace.Line::text).toList();
  }

  public List<String> servers() {
    return stage.actors().stream().map(Actor::id).toList();
  }

  public boolean leads(String id) {
    Actor actor = stage.actor(ALL, id);
    return !actor.isDown() && actor.role() == Role.LEADER;
  }

  /** Returns a sentence about each server that has stopped by itself. */
  public List<String> stops() {
    return stage.actors().stream()
        .filter(actor -> actor.isDown() && !actor.situation().stopReason().isEmpty())
        .map(actor -> actor.id() + " is down" + actor.situation().stopReason())
        .toList();
  }

  /** Returns the messages in flight, in the order in which they were sent. */
  public List<Envelope> messages() {
    return stage.chosen(ALL);
  }

  /** Returns the words that select a message in flight in a command, such as {@code a > b 2}. */
  public String place(Envelope message) {
    Link link = new Link(message.getFrom(), message.getTo(), false);
    List<Envelope> onLink = messages().stream().filter(link::carries).toList();
    return link.inWords() + (onLink.size() == 1 ? "" : " " + (onLink.indexOf(message) + 1));
  }
}
