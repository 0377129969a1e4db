package io.raftlessons.course.play;

import io.raftlessons.election.Election;
import io.raftlessons.election.ElectionParts;
import io.raftlessons.script.Commands;
import io.raftlessons.script.ElectionCommands;
import io.raftlessons.script.ElectionServer;
import io.raftlessons.script.ElectionWording;
import io.raftlessons.script.Server;
import io.raftlessons.script.Wording;
import java.util.List;

/** Lesson 1 for {@code ./lab play}. */
public final class ElectionPlay implements LessonPlay {
  private final Election.Factory election;

  /** Creates the play of the tested servers, for the service loader. */
  public ElectionPlay() {
    this(ElectionParts.ELECTION);
  }

  /** Creates a play of servers with another election. */
  public ElectionPlay(Election.Factory election) {
    this.election = election;
  }

  @Override
  public String lesson() {
    return "lesson-01-election";
  }

  @Override
  public Server.Factory servers() {
    return told -> new ElectionServer(election);
  }

  @Override
  public Commands commands() {
    return ElectionCommands.all();
  }

  @Override
  public Wording wording() {
    return new ElectionWording();
  }

  @Override
  public List<String> opening() {
    return List.of("without-pre-vote", "cluster n1 n2 n3");
  }

  @Override
  public List<Scene> scenes() {
    return List.of(ElectionScene.scene());
  }
}
