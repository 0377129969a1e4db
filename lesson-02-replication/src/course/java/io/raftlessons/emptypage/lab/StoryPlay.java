package io.raftlessons.emptypage.lab;

import io.raftlessons.course.play.LessonPlay;
import io.raftlessons.course.play.Request;
import io.raftlessons.course.play.Scene;
import io.raftlessons.emptypage.check.BrokenRule;
import io.raftlessons.emptypage.check.Calm;
import io.raftlessons.emptypage.check.Clients;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.check.Load;
import io.raftlessons.emptypage.check.Referee;
import io.raftlessons.emptypage.check.Words;
import io.raftlessons.emptypage.members.MemberServer;
import io.raftlessons.script.Actor;
import io.raftlessons.script.Command;
import io.raftlessons.script.Commands;
import io.raftlessons.script.ElectionCommands;
import io.raftlessons.script.Server;
import io.raftlessons.script.Stage;
import io.raftlessons.script.Wording;
import io.raftlessons.sim.Check;
import io.raftlessons.wire.Envelope;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The student's own Raft in {@code ./lab play}, with the rules of one stage. */
public record StoryPlay(Implementation implementation, Goal goal) implements LessonPlay {
  private static final int MAX_SERVERS = 9;
  private static final int MAX_TICKS = 1_000;
  private static final int MAX_COMMANDS = 300;
  private static final int MAX_TERM = 1_000_000;

  /** Returns the heading of a story of a stage. */
  public static String title(Goal goal) {
    return "Your own Raft, stage " + goal.number();
  }

  @Override
  public String lesson() {
    return RaftLesson.numbered(goal.lesson()).directory();
  }

  @Override
  public Server.Factory servers() {
    return new PlayedGroup(implementation, goal);
  }

  @Override
  public Commands commands() {
    Commands commands = commandsOfStage3();
    if (goal != Goal.ELECTION) {
      int arguments = goal.hasStore() ? 3 : 1;
      commands.add(
          goal.hasStore() ? "busy N CLIENT writes|reads|crowd" : "busy N",
          goal.hasStore()
              ? "lets time pass while a client sends N requests. In a crowd, each write comes from the next client"
              : "lets time pass until a leader has committed N commands",
          arguments,
          arguments,
          StoryPlay::busy);
      commands.add(
          "burst LEADER N",
          "gives N commands to a leader, and loses its messages",
          2,
          2,
          StoryPlay::burst);
    }
    if (goal.compareTo(Goal.CRASHES) >= 0) {
      commands
          .add(
              "term SERVER TERM",
              "gives the disk of a server that is down a higher term",
              2,
              2,
              StoryPlay::term)
          .add(
              "strict",
              "also stops at an action that does harm only in a rare history. Use it right after cluster",
              0,
              0,
              (stage, command) -> referee(stage, command).applyPrecautions());
    }
    commands.add(
        "until-harm",
        "goes past mistakes, and stops only at a harm that a user would notice. Use it right after cluster",
        0,
        0,
        StoryPlay::untilHarm);
    commands.add(
        "ignore-speed",
        "goes on after a mistake that only costs time. Use it right after cluster",
        0,
        0,
        (stage, command) -> referee(stage, command).tolerateSlowness(mistake -> {}));
    CallCommands.addTo(commands, goal);
    // A server that hears a leader may ignore candidates from stage 4 on, and no story disturbs it.
    return goal.hasChanges() ? commands.without("disturb") : commands;
  }

  private Commands commandsOfStage3() {
    return ElectionCommands.all()
        .without("elect", "heartbeats", "slow", "sync", "term", "wait", "without-pre-vote")
        .add(
            "cluster s0 s1 s2...",
            "starts these servers with empty disks"
                + (goal.hasChanges() ? ". The last two are not voters" : ""),
            2,
            MAX_SERVERS,
            this::cluster)
        .add("timeout SERVER", "ticks until the server sends a message", 1, 1, StoryPlay::timer)
        .add("heartbeat SERVER", "does the same as timeout", 1, 1, StoryPlay::timer)
        .add("tick SERVER [N]", "ticks once, or N times", 1, 2, StoryPlay::tick)
        .add("propose SERVER COMMAND", "gives a command to a leader", 2, 2, StoryPlay::propose)
        .add(
            "calm [SERVER...]",
            "restores all links, "
                + (goal.hasChanges() ? "delays" : "loses")
                + " the messages in flight, and lets time pass until a leader is stable and its commands are applied. The named servers are unreachable",
            0,
            MAX_SERVERS,
            StoryPlay::calm)
        .add(
            "short-calm [SERVER...]",
            "does the same as calm, but waits only 1 s for a command, which can be too short for slow servers",
            0,
            MAX_SERVERS,
            (stage, command) ->
                passTime(stage, command, command.args(), Calm::requireEarlyProgress))
        .add(
            "disturb SERVER",
            "lets time pass while the server receives nothing and its clock runs 5 times as fast",
            1,
            1,
            StoryPlay::disturb);
  }

  private void cluster(Stage stage, Command command) {
    int size = command.args().size();
    if (goal.hasChanges() && (size < 2 + goal.spareServers() || size > MemberServer.MAX_SERVERS)) {
      throw command.error("name 4 to 7 servers, not " + size + ". The last two are not voters");
    }
    for (int server = 0; server < command.args().size(); server++) {
      if (!command.arg(server).equals(Words.server(server))) {
        throw command.error("name the servers s0, s1 and so on, in this order");
      }
    }
    stage.cluster(command);
  }

  private static void timer(Stage stage, Command command) {
    PlayedServer.Running server = running(stage, command);
    stage
        .trace()
        .event(
            command.arg(0) + (server.watched().isLeader() ? ": heartbeat" : ": election timeout"));
    server.watched().tickUntilItSends(() -> tickOnce(stage, server));
  }

  private static void tick(Stage stage, Command command) {
    PlayedServer.Running server = running(stage, command);
    long ticks = command.args().size() == 1 ? 1 : command.number(1);
    if (ticks < 1 || ticks > MAX_TICKS) {
      throw command.error("the number of ticks must be from 1 to " + MAX_TICKS);
    }
    stage.trace().event(command.arg(0) + ": " + ticks + (ticks == 1 ? " tick" : " ticks"));
    for (long i = 0; i < ticks; i++) {
      tickOnce(stage, server);
    }
  }

  private static void tickOnce(Stage stage, PlayedServer.Running server) {
    stage.pass(StageDriver.TICK_MILLIS);
    server.tick();
  }

  private static void propose(Stage stage, Command command) {
    PlayedServer.Running server = leader(stage, command);
    stage.trace().event(command.arg(0) + ": propose " + command.arg(1));
    stage.actor(command, 0).call(command, () -> server.propose(command.arg(1)));
  }

  private static Referee referee(Stage stage, Command command) {
    return PlayedServer.of(stage.actor(command, Words.server(0))).referee;
  }

  private static void untilHarm(Stage stage, Command command) {
    if (!referee(stage, command).goOnUntilHarm()) {
      throw command.error("a server has already led. Use until-harm right after cluster");
    }
  }

  private static void term(Stage stage, Command command) {
    Actor actor = stage.actor(command, 0);
    PlayedServer.Running server = PlayedServer.of(actor);
    int saved = server.referee.saved(server.id).currentTerm();
    long term = command.number(1);
    if (!actor.isDown()) {
      throw command.error(actor.id() + " is running. Crash it first");
    } else if (term <= saved || term > MAX_TERM) {
      throw command.error("the term must be from " + (saved + 1) + " to " + MAX_TERM);
    }
    server.referee.storeTerm(server.id, (int) term);
  }

  private static int count(Command command, int argument) {
    long count = command.number(argument);
    if (count < 1 || count > MAX_COMMANDS) {
      throw command.error("the number of commands must be from 1 to " + MAX_COMMANDS);
    }
    return (int) count;
  }

  private static void busy(Stage stage, Command command) {
    int count = count(command, 0);
    Clients clients = referee(stage, command).clients();
    boolean hasLoad = command.args().size() > 1;
    int client = hasLoad ? CallCommands.client(command, clients) : 0;
    Load load =
        Stream.of(Load.values())
            .filter(each -> !hasLoad || each.word().equals(command.arg(2)))
            .findFirst()
            .orElseThrow(
                () ->
                    command.error("expected writes, reads or crowd, but found " + command.arg(2)));
    if (load == Load.CROWD && (client > Integer.MAX_VALUE - count || !clients.admits(-1))) {
      throw command.error("there is no room for more clients. Begin a new story with this command");
    }
    passTime(stage, command, List.of(), calm -> calm.requireManyCommands(count, load, client));
  }

  private static void burst(Stage stage, Command command) {
    PlayedServer.Running leader = leader(stage, command);
    int count = count(command, 1);
    stage.trace().event(command.arg(0) + ": gets " + count + " commands");
    StageDriver driver = new StageDriver(stage, command, true);
    for (int i = 0; i < count && leader.watched().isLeader(); i++) {
      driver.propose(leader.id, leader.referee.nextCommand());
    }
    driver.end();
  }

  private static void calm(Stage stage, Command command) {
    passTime(stage, command, command.args(), Calm::requireProgress);
  }

  private static void disturb(Stage stage, Command command) {
    int candidate = running(stage, command).id;
    passTime(stage, command, command.args(), calm -> calm.disturb(candidate));
  }

  /** Lets time pass without the unreachable servers, and without those that are down. */
  static void passTime(
      Stage stage, Command command, List<String> unreachable, Consumer<Calm> check) {
    unreachable.forEach(name -> stage.actor(command, name));
    PlayedServer.Running first = PlayedServer.of(stage.actor(command, Words.server(0)));
    Referee referee = first.referee;
    int stopped = 0;
    for (Actor actor : stage.actors()) {
      stopped |=
          actor.isDown() || unreachable.contains(actor.id()) ? 1 << PlayedServer.of(actor).id : 0;
    }
    int voters = referee.appliedVoters();
    boolean hasMajority = 2 * Integer.bitCount(voters & ~stopped) > Integer.bitCount(voters);
    // While the voters change, a story may pass time without a majority. No progress is due then.
    if (first.goal.hasChanges() ? Integer.bitCount(stopped) == referee.size() : !hasMajority) {
      throw command.error("a majority of the servers must be running and reachable");
    }
    stage.heal();
    stage.trace().event("time passes");
    StageDriver driver = new StageDriver(stage, command, first.goal.hasChanges());
    try {
      check.accept(new Calm(referee, driver, stopped));
    } catch (BrokenRule broken) {
      driver.end();
      // The page marks the last step as the one that breaks the rule.
      driver.note("goes on like this until the time is up");
      throw PlayedServer.violation(broken);
    }
    driver.end();
    if (!hasMajority) {
      driver.note(
          "makes no progress, because most of the voters "
              + Words.servers(voters)
              + " are down or unreachable");
    }
  }

  /** Returns the server in the first argument, which must be a leader. */
  static PlayedServer.Running leader(Stage stage, Command command) {
    PlayedServer.Running server = running(stage, command);
    if (!server.watched().isLeader()) {
      throw command.error(command.arg(0) + " is not the leader");
    }
    return server;
  }

  /** Returns the server in the first argument, which must not be down. */
  static PlayedServer.Running running(Stage stage, Command command) {
    Actor actor = stage.actor(command, 0);
    if (actor.isDown()) {
      throw command.error(actor.id() + " is down");
    }
    return PlayedServer.of(actor);
  }

  @Override
  public Wording wording() {
    return new StoryWording(goal);
  }

  @Override
  public String words(Envelope message) {
    return new StoryWording(goal).words(message);
  }

  @Override
  public String label(Envelope message) {
    return new StoryWording(goal).label(message);
  }

  @Override
  public List<Check> checks() {
    return List.of();
  }

  @Override
  public boolean answersRequests() {
    return false;
  }

  @Override
  public List<String> opening() {
    return List.of(goal.hasChanges() ? "cluster s0 s1 s2 s3 s4" : "cluster s0 s1 s2");
  }

  @Override
  public List<Scene> scenes() {
    return List.of();
  }

  @Override
  public List<Request> requests() {
    List<Request> requests =
        new ArrayList<>(List.of(new Request("Tick once", "tick SERVER", false)));
    if (goal != Goal.ELECTION && !goal.hasStore()) {
      requests.add(new Request("Send command VALUE", "propose SERVER VALUE", true));
    }
    if (goal.hasChanges()) {
      requests.add(new Request("Add OTHER", "add SERVER OTHER", true));
      requests.add(new Request("Remove OTHER", "remove SERVER OTHER", true));
      requests.add(new Request("Remove itself", "remove SERVER SERVER", true));
    }
    if (goal.hasSnapshots()) {
      requests.add(new Request("Compact", "compact SERVER", false));
    }
    if (goal.hasStore()) {
      requests.add(new Request("c0 appends VALUE", "request SERVER c0 APPEND a VALUE", true));
      requests.add(new Request("c0 retries", "retry SERVER c0", true));
      requests.add(new Request("c1 reads", "request SERVER c1 GET a", true));
    }
    return requests;
  }
}
