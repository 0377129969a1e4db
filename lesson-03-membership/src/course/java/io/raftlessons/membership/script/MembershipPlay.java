package io.raftlessons.membership.script;

import io.raftlessons.course.play.LessonPlay;
import io.raftlessons.course.play.Request;
import io.raftlessons.course.play.Scene;
import io.raftlessons.replication.script.ReplicationPlay;
import io.raftlessons.script.Commands;
import io.raftlessons.script.Server;
import io.raftlessons.script.Wording;
import java.util.ArrayList;
import java.util.List;

/** Lesson 3 for {@code ./lab play}. */
public final class MembershipPlay implements LessonPlay {
  private static final List<Request> OPERATOR_REQUESTS =
      List.of(
          new Request("Start server NEW", "newcomer NEW", false),
          new Request("Add OTHER", "add SERVER OTHER", true),
          new Request("Remove OTHER", "remove SERVER OTHER", true),
          new Request("Hand over to OTHER", "transfer SERVER OTHER", true));

  /** Returns the buttons for clients and operators. Lesson 4 has them, too. */
  public static List<Request> groupRequests() {
    List<Request> all = new ArrayList<>(ReplicationPlay.CLIENT_REQUESTS);
    all.addAll(OPERATOR_REQUESTS);
    return all;
  }

  @Override
  public String lesson() {
    return "lesson-03-membership";
  }

  @Override
  public Server.Factory servers() {
    return MembershipServer.factory();
  }

  @Override
  public Commands commands() {
    return MembershipCommands.all();
  }

  @Override
  public Wording wording() {
    return new MembershipWording();
  }

  @Override
  public boolean checksClients() {
    return true;
  }

  @Override
  public List<String> opening() {
    return List.of("cluster n1 n2 n3", "lead n1");
  }

  @Override
  public List<Scene> scenes() {
    return List.of(NewMemberScene.scene());
  }

  @Override
  public List<Request> requests() {
    return groupRequests();
  }
}
