package io.raftlessons.emptypage.lab;

import io.raftlessons.emptypage.check.Calm;
import io.raftlessons.emptypage.check.Words;
import io.raftlessons.script.Command;
import io.raftlessons.script.Stage;
import io.raftlessons.wire.Envelope;
import java.util.ArrayList;
import java.util.List;

/** Lets time pass for the servers of a play. The trace shows only a step that breaks a rule. */
record StageDriver(Stage stage, Command command) implements Calm.Driver {
  static final int TICK_MILLIS = 10;

  @Override
  public void dropAll() {
    stage.drop(message -> true);
    takeOutgoing();
  }

  @Override
  public void deliverAll(int deaf) {
    List<Envelope> due = takeOutgoing();
    stage.pass(TICK_MILLIS);
    for (int server = 0; server < stage.actors().size(); server++) {
      String name = Words.server(server);
      if (((deaf >> server) & 1) == 1) {
        stage.drop(message -> message.getTo().equals(name));
      }
    }
    // An answer can equal a message that is due, but has to wait for the next tick.
    stage.hide(
        () ->
            stage.deliverUntilQuiet(
                command, message -> due.stream().anyMatch(one -> one == message)));
  }

  @Override
  public void tick(int server) {
    stage.hide(server(server)::tick);
  }

  @Override
  public void propose(int server, String proposed) {
    stage.hide(() -> server(server).propose(proposed));
  }

  private PlayedServer.Running server(int server) {
    return PlayedServer.of(stage.actor(command, Words.server(server)));
  }

  private List<Envelope> takeOutgoing() {
    List<Envelope> all = new ArrayList<>();
    for (int server = 0; server < stage.actors().size(); server++) {
      all.addAll(server(server).outgoing);
      server(server).outgoing.clear();
    }
    return all;
  }
}
