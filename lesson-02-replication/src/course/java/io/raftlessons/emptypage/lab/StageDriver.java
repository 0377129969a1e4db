package io.raftlessons.emptypage.lab;

import io.raftlessons.emptypage.check.Calm;
import io.raftlessons.emptypage.check.Words;
import io.raftlessons.emptypage.store.Store.Request;
import io.raftlessons.script.Command;
import io.raftlessons.script.Stage;
import io.raftlessons.wire.Envelope;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Lets time pass for the servers of a play. A stalled group sends thousands of equal messages,
 * which would take long to record and push the story out of the diagram. So only the first copies
 * of a message cross the stage, and this driver hands the others directly to their receivers.
 */
final class StageDriver implements Calm.Driver {
  static final int TICK_MILLIS = 10;

  /** Copies of a message that the diagram shows. The second copy shows that an exchange repeats. */
  private static final int SHOWN_COPIES = 2;

  private static final int MAX_SHOWN_MESSAGES = 120;

  private record Post(int from, int to, Object message) {}

  /** A message on its way. Its envelope is null if the diagram does not show the message. */
  private record InFlight(Post post, @Nullable Envelope envelope) {}

  private final Stage stage;
  private final Command command;
  private final boolean keepsOldMessages;
  private final List<PlayedServer.Running> servers = new ArrayList<>();
  private final List<InFlight> inFlight = new ArrayList<>();

  /** How often each message was sent, until the diagram is full. */
  private final Map<Post, Integer> copies = new HashMap<>();

  private int shown;

  /** The servers that this driver has ticked, as bits. The others are down or unreachable. */
  private int ticked;

  /**
   * Carries the messages of all servers until {@link #end} is called.
   *
   * @param keepsOldMessages whether the stage has the same messages in flight afterwards as before.
   *     A story of the stages 4 to 6 can go on after time has passed, and then deliver one of them
   */
  StageDriver(Stage stage, Command command, boolean keepsOldMessages) {
    this.keepsOldMessages = keepsOldMessages;
    this.stage = stage;
    this.command = command;
    for (int server = 0; server < stage.actors().size(); server++) {
      servers.add(PlayedServer.of(stage.actor(command, Words.server(server))));
    }
    servers.forEach(server -> server.driver = this);
  }

  /** Returns the network to the stage, and shows the states that hidden steps have changed. */
  void end() {
    if (keepsOldMessages) {
      dropAll();
    }
    stage.hide(() -> servers.forEach(PlayedServer.Running::leaveDriver));
  }

  /** Adds a step with a label to the leader, or else to the first server that takes part. */
  void note(String label) {
    List<PlayedServer.Running> up =
        servers.stream()
            .filter(server -> !stage.actor(command, Words.server(server.id)).isDown())
            .filter(
                server ->
                    !server.goal.hasChanges() || ticked == 0 || ((ticked >> server.id) & 1) == 1)
            .toList();
    PlayedServer.Running last =
        up.stream().filter(server -> server.watched().isLeader()).findFirst().orElse(up.get(0));
    stage.hide(() -> last.note(label));
  }

  boolean isDiagramFull() {
    return shown == MAX_SHOWN_MESSAGES;
  }

  /** Takes a message, and returns its envelope if the sender has to send it across the stage. */
  @Nullable Envelope send(int from, int to, Object message) {
    Post post = new Post(from, to, message);
    Envelope envelope = null;
    if (!isDiagramFull() && copies.merge(post, 1, Integer::sum) <= SHOWN_COPIES) {
      shown++;
      envelope = PlayedServer.envelope(from, to, message);
    }
    inFlight.add(new InFlight(post, envelope));
    return envelope;
  }

  @Override
  public void dropAll() {
    stage.drop(
        message ->
            !keepsOldMessages || inFlight.stream().anyMatch(one -> one.envelope() == message));
    inFlight.clear();
  }

  @Override
  public void deliverAll(int deaf) {
    List<InFlight> due = List.copyOf(inFlight);
    inFlight.clear();
    stage.pass(TICK_MILLIS);
    stage.hide(() -> due.forEach(one -> deliver(one, deaf)));
  }

  private void deliver(InFlight one, int deaf) {
    Post post = one.post();
    boolean lost = ((deaf >> post.to()) & 1) == 1;
    if (one.envelope() == null) {
      if (!lost) {
        servers.get(post.to()).receiveHidden(post.from(), post.message());
      }
    } else if (lost) {
      stage.drop(message -> message == one.envelope());
    } else {
      stage.deliverUntilQuiet(command, message -> message == one.envelope());
    }
  }

  @Override
  public void tick(int server) {
    ticked |= 1 << server;
    stage.hide(servers.get(server)::tick);
  }

  @Override
  public void propose(int server, String proposed) {
    stage.hide(() -> servers.get(server).propose(proposed));
  }

  @Override
  public void addVoter(int server, int member) {
    stage.hide(() -> servers.get(server).addVoter(member));
  }

  @Override
  public void removeServer(int server, int member) {
    stage.hide(() -> servers.get(server).removeServer(member));
  }

  @Override
  public void compact(int server, int index) {
    stage.hide(() -> servers.get(server).compact(index));
  }

  @Override
  public void request(int server, Request request) {
    stage.hide(() -> servers.get(server).request(request, false));
  }
}
