package io.raftlessons.emptypage.lab;

import static io.raftlessons.emptypage.members.MemberServer.MAX_SERVERS;

import io.raftlessons.emptypage.check.Calm;
import io.raftlessons.emptypage.check.Clients;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Words;
import io.raftlessons.emptypage.store.Store.Request;
import io.raftlessons.script.Command;
import io.raftlessons.script.Commands;
import io.raftlessons.script.Stage;
import java.util.List;

/** The commands of the stages 4 to 6, which make the calls of an operator or a client. */
final class CallCommands {
  private static final String REQUEST = " SERVER CLIENT [NUMBER] GET|PUT|APPEND KEY [VALUE]";
  private static final String UNREACHABLE = " The other named servers are unreachable";

  private CallCommands() {}

  /** Adds the commands that a stage has in addition to those of stage 3. */
  static void addTo(Commands commands, Goal goal) {
    if (goal.hasChanges()) {
      commands
          .add("add LEADER SERVER", "calls addVoter at a leader", 2, 2, CallCommands::add)
          .add("remove LEADER SERVER", "calls removeServer at a leader", 2, 2, CallCommands::remove)
          .add(
              "await-change SERVER [OTHER...]",
              "lets time pass, and asks each leader to remove the server if it is a voter, or else to add it, until the change is applied."
                  + UNREACHABLE,
              1,
              MAX_SERVERS,
              CallCommands::awaitChange);
    }
    if (goal.hasSnapshots()) {
      commands
          .add(
              "compact SERVER [INDEX]",
              "calls compact with an index that the server has applied, by default the last one",
              1,
              2,
              CallCommands::compact)
          .add(
              "send-snapshot LEADER SERVER",
              "sends the snapshot that a leader has saved, in the name of that leader",
              2,
              2,
              CallCommands::sendSnapshot)
          .add(
              "await-snapshots [SERVER...]",
              "lets time pass, and calls compact until each server has saved a snapshot. The named servers are unreachable",
              0,
              MAX_SERVERS,
              (stage, command) ->
                  StoryPlay.passTime(stage, command, command.args(), Calm::requireSnapshots));
    }
    if (goal.hasStore()) {
      commands
          .add(
              "request" + REQUEST,
              "gives a client's request to the store of a server, as in `request s0 c0 PUT a v1`. Up to four clients may wait, and \"\" is the empty value. With the number of an earlier request, the client sends that request again",
              4,
              6,
              (stage, command) -> request(stage, command, false))
          .add(
              "request-lost" + REQUEST,
              "does the same as request, but the client misses all answers until it sends a request again",
              4,
              6,
              (stage, command) -> request(stage, command, true))
          .add(
              "retry SERVER CLIENT",
              "sends the client's last request again",
              2,
              2,
              CallCommands::retry)
          .add(
              "await-answers [SERVER...]",
              "lets time pass until each client has an answer from the leader: to the request that it waits for, or else to a GET. The named servers are unreachable",
              0,
              MAX_SERVERS,
              (stage, command) ->
                  StoryPlay.passTime(stage, command, command.args(), Calm::requireAnswers));
    }
  }

  private static void add(Stage stage, Command command) {
    PlayedServer.Running leader = StoryPlay.leader(stage, command);
    int member = PlayedServer.of(stage.actor(command, 1)).id;
    stage.trace().event(command.arg(0) + ": addVoter " + command.arg(1));
    leader.addVoter(member);
  }

  private static void remove(Stage stage, Command command) {
    PlayedServer.Running leader = StoryPlay.leader(stage, command);
    int member = PlayedServer.of(stage.actor(command, 1)).id;
    if (!leader.watched().mayRemove(member)) {
      throw command.error(
          "without " + command.arg(1) + ", fewer than two voters would remain. Add a voter first");
    }
    stage.trace().event(command.arg(0) + ": removeServer " + command.arg(1));
    leader.removeServer(member);
  }

  private static void awaitChange(Stage stage, Command command) {
    int member = PlayedServer.of(stage.actor(command, 0)).id;
    List<String> unreachable = command.args().subList(1, command.args().size());
    StoryPlay.passTime(stage, command, unreachable, calm -> calm.requireChange(member));
  }

  private static void compact(Stage stage, Command command) {
    PlayedServer.Running server = StoryPlay.running(stage, command);
    int applied = server.watched().lastApplied();
    if (applied == 0) {
      throw command.error(command.arg(0) + " has applied no entry. Let a leader commit one first");
    }
    long index = command.args().size() == 1 ? applied : command.number(1);
    if (index != (int) index || !server.watched().mayCompact((int) index)) {
      throw command.error(
          "the state of "
              + command.arg(0)
              + " at index "
              + index
              + " is not known. Use its last applied index, "
              + applied);
    }
    stage.trace().event(command.arg(0) + ": compact up to index " + index);
    server.compact((int) index);
  }

  private static void sendSnapshot(Stage stage, Command command) {
    PlayedServer.Running leader = StoryPlay.leader(stage, command);
    int receiver = PlayedServer.of(stage.actor(command, 1)).id;
    if (!leader.watched().maySendSnapshot(receiver)) {
      throw command.error(
          command.arg(0)
              + " has saved no snapshot, or "
              + command.arg(1)
              + " is none of its other voters");
    }
    stage.trace().event(command.arg(0) + ": the checker sends its snapshot");
    leader.sendSnapshot(receiver);
  }

  private static void request(Stage stage, Command command, boolean answerIsLost) {
    PlayedServer.Running server = StoryPlay.running(stage, command);
    Clients clients = server.referee.clients();
    int client = client(command, clients);
    List<Request> earlier = clients.requests(client);
    boolean hasNumber = command.arg(2).matches("\\d{1,9}");
    List<String> words = command.args().subList(hasNumber ? 3 : 2, command.args().size());
    if (!String.join(" ", words)
        .matches("GET [a-zA-Z0-9]+|(PUT|APPEND) [a-zA-Z0-9]+ ([a-zA-Z0-9]+|\"\")")) {
      throw command.error(
          "expected GET KEY, PUT KEY VALUE or APPEND KEY VALUE with letters and digits, but found "
              + String.join(" ", words));
    }
    int current = earlier.size() + (clients.isWaiting(client) ? 0 : 1);
    int number = hasNumber ? (int) command.number(2) : current;
    String value = words.size() == 3 ? words.get(2).replace(Words.EMPTY_VALUE, "") : "";
    Request request = new Request(client, number, words.get(0), words.get(1), value);
    if (!clients.maySend(request)) {
      throw command.error(
          clients.isWaiting(client)
              ? "the request "
                  + Words.request(earlier.get(current - 1))
                  + " has no answer yet. Retry it, or use another client"
              : "the next request of "
                  + command.arg(1)
                  + " has the number "
                  + current
                  + ". Use that number, or repeat an earlier request exactly");
    }
    send(stage, server, request, answerIsLost);
  }

  private static void retry(Stage stage, Command command) {
    PlayedServer.Running server = StoryPlay.running(stage, command);
    Clients clients = server.referee.clients();
    List<Request> earlier = clients.requests(client(command, clients));
    if (earlier.isEmpty()) {
      throw command.error(command.arg(1) + " has sent no request. Send one first");
    }
    send(stage, server, earlier.get(earlier.size() - 1), false);
  }

  private static void send(
      Stage stage, PlayedServer.Running server, Request request, boolean answerIsLost) {
    stage.trace().event(Words.server(server.id) + " < " + Words.request(request));
    server.request(request, answerIsLost);
  }

  /** Returns the client in the second argument. */
  static int client(Command command, Clients clients) {
    String name = command.arg(1);
    if (!name.matches("c\\d{1,10}") || Long.parseLong(name.substring(1)) > Integer.MAX_VALUE) {
      throw command.error("unknown client " + name + "; name a client by its id, as in c0");
    }
    int client = Integer.parseInt(name.substring(1));
    if (!clients.admits(client)) {
      throw command.error(Clients.COUNT + " clients already wait. Let one of them get an answer");
    }
    return client;
  }
}
