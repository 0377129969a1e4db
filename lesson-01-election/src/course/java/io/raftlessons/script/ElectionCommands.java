package io.raftlessons.script;

import io.raftlessons.core.Role;
import java.util.ArrayList;
import java.util.List;

/** The commands that lesson 1 adds to scripts. */
public final class ElectionCommands {
  private ElectionCommands() {}

  public static Commands all() {
    return new Commands()
        .add(
            "cluster SERVER...",
            "starts these servers with empty disks. All of them are voters",
            1,
            Commands.ANY,
            Stage::cluster)
        .add(
            "without-pre-vote",
            "servers that start after this command campaign without a pre-vote",
            0,
            0,
            (stage, c) -> stage.withoutPreVote())
        .add(
            "term SERVER TERM",
            "restarts the server with this currentTerm and no vote on its disk",
            2,
            2,
            ElectionCommands::term)
        .add(
            "timeout SERVER",
            "advances the time until the server's election timeout expires",
            1,
            1,
            ElectionCommands::timeout)
        .add(
            "heartbeat SERVER",
            "advances the time until the leader sends its next heartbeat",
            1,
            1,
            ElectionCommands::heartbeat)
        .add(
            "heartbeats SERVER MILLISECONDS",
            "advances the time by this much while the leader's heartbeats are sent and answered. The trace does not show them",
            2,
            2,
            ElectionCommands::heartbeats)
        .add(
            "elect SERVER [VOTER...]",
            "lets the server's election timeout expire and delivers the election messages between it and the voters (by default all servers) until it is the leader. The trace shows only the last event. All other election messages are lost",
            1,
            Commands.ANY,
            ElectionCommands::elect)
        .add(
            "wait MILLISECONDS",
            "advances the time by this much, but no timer expires",
            1,
            1,
            (stage, c) -> stage.pass(c.number(0)))
        .add(
            "run MILLISECONDS",
            "lets time run: each timer expires when it is due, and each message arrives 20 ms after it was sent. The trace shows only the events that change something",
            1,
            1,
            Stage::run)
        .add(
            "deliver all | FROM > TO [first|last|N] | A <> B",
            "delivers messages in flight: all of them, all of one link, or the first, last or N-th of a link. With `all` and `<>`, the answers are delivered too, until no such message is left. `*` stands for any server",
            1,
            4,
            ElectionCommands::deliver)
        .add(
            "drop all | FROM > TO [first|last|N]",
            "drops messages in flight",
            1,
            4,
            (s, c) -> s.drop(s.chosen(c)))
        .add(
            "duplicate FROM > TO [first|last|N]",
            "duplicates messages in flight. The copies are put behind all other messages",
            3,
            4,
            (s, c) -> s.duplicate(s.chosen(c)))
        .add(
            "cut FROM > TO | A <> B",
            "cuts a link in one direction or in both. Messages that are sent after this command are lost",
            3,
            3,
            (stage, c) -> stage.cut(Link.of(stage, c)))
        .add("heal", "restores all links", 0, 0, (stage, c) -> stage.heal())
        .add(
            "slow SERVER",
            "makes the server's disk slow: each write waits for the command `sync`",
            1,
            1,
            (stage, c) -> stage.actor(c, 0).slowDisk(c, true))
        .add("sync SERVER", "completes the next write of a slow disk", 1, 1, ElectionCommands::sync)
        .add(
            "crash SERVER",
            "crashes the server. It loses everything that is not on its disk",
            1,
            1,
            ElectionCommands::crash)
        .add(
            "restart SERVER",
            "starts a crashed server from its disk",
            1,
            1,
            ElectionCommands::restart)
        .add(
            "state [SERVER...]",
            "shows the state of these servers (by default all)",
            0,
            Commands.ANY,
            ElectionCommands::state);
  }

  private static void term(Stage stage, Command command) {
    Actor actor = stage.actor(command, 0);
    actor.crash();
    stage.diskReplaced(actor);
    actor.server().storeTerm(command.number(1));
    stage.start(actor);
  }

  private static void timeout(Stage stage, Command command) {
    Actor actor = stage.actor(command, 0);
    if (actor.role() == Role.LEADER) {
      throw command.error("a leader has no election timeout. Use the command heartbeat");
    }
    stage.trace().event(actor.id() + ": election timeout");
    stage.wake(command, actor);
  }

  private static void heartbeat(Stage stage, Command command) {
    Actor actor = stage.actor(command, 0);
    if (actor.role() != Role.LEADER) {
      throw command.error(actor.id() + " is not the leader");
    }
    stage.trace().event(actor.id() + ": heartbeat");
    stage.wake(command, actor);
  }

  private static void heartbeats(Stage stage, Command command) {
    stage.heartbeats(command, stage.actor(command, 0), command.number(1));
  }

  private static void elect(Stage stage, Command command) {
    List<String> voters = new ArrayList<>();
    for (int i = 1; i < command.args().size(); i++) {
      voters.add(stage.actor(command, i).id());
    }
    if (voters.isEmpty()) {
      stage.actors().forEach(actor -> voters.add(actor.id()));
    }
    stage.elect(command, stage.actor(command, 0), voters);
  }

  private static void deliver(Stage stage, Command command) {
    if (command.args().equals(List.of("all"))) {
      stage.deliverUntilQuiet(command, message -> true);
    } else if (command.args().size() == 3 && command.arg(1).equals("<>")) {
      stage.deliverUntilQuiet(command, Link.of(stage, command)::carries);
    } else {
      stage.deliver(stage.chosen(command));
    }
  }

  private static void sync(Stage stage, Command command) {
    Actor actor = stage.actor(command, 0);
    stage.trace().event(actor.id() + ": sync");
    if (!actor.host(command).sync()) {
      throw command.error("the disk of " + actor.id() + " has no write to complete");
    }
  }

  private static void crash(Stage stage, Command command) {
    Actor actor = stage.actor(command, 0);
    actor.host(command);
    actor.crash();
    stage.trace().event(actor.id() + ": crashes");
  }

  private static void restart(Stage stage, Command command) {
    Actor actor = stage.actor(command, 0);
    if (!actor.isDown()) {
      throw command.error(actor.id() + " is already running");
    }
    stage.start(actor);
    stage.trace().event(actor.id() + ": restarts with " + actor.state());
  }

  private static void state(Stage stage, Command command) {
    List<Actor> shown = new ArrayList<>();
    for (int i = 0; i < command.args().size(); i++) {
      shown.add(stage.actor(command, i));
    }
    for (Actor actor : shown.isEmpty() ? stage.actors() : shown) {
      stage.trace().event(actor.id() + ": " + actor.state());
    }
  }
}
