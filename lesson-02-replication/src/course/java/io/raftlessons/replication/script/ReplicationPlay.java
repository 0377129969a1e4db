package io.raftlessons.replication.script;

import io.raftlessons.course.play.LessonPlay;
import io.raftlessons.course.play.Request;
import io.raftlessons.course.play.Scene;
import io.raftlessons.script.Commands;
import io.raftlessons.script.Server;
import io.raftlessons.script.Wording;
import java.util.List;

/** Lesson 2 for {@code ./lab play}. */
public final class ReplicationPlay implements LessonPlay {
  /** The buttons for clients. Later lessons have them, too. */
  public static final List<Request> CLIENT_REQUESTS =
      List.of(
          new Request("Send command VALUE", "propose SERVER VALUE", false),
          new Request("Read", "read SERVER reader", false));

  @Override
  public String lesson() {
    return "lesson-02-replication";
  }

  @Override
  public Server.Factory servers() {
    return ReplicationServer.factory();
  }

  @Override
  public Commands commands() {
    return ReplicationCommands.all();
  }

  @Override
  public Wording wording() {
    return new ReplicationWording();
  }

  @Override
  public boolean checksClients() {
    return true;
  }

  @Override
  public List<String> opening() {
    return List.of("without-pre-vote", "cluster n1 n2 n3");
  }

  @Override
  public List<Scene> scenes() {
    return List.of(CommitScene.scene());
  }

  @Override
  public List<Request> requests() {
    return CLIENT_REQUESTS;
  }
}
