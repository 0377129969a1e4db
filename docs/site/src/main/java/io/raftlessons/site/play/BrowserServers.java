package io.raftlessons.site.play;

import io.raftlessons.cluster.log.script.PartitionPlay;
import io.raftlessons.course.play.ElectionPlay;
import io.raftlessons.course.play.LessonPlay;
import io.raftlessons.course.play.PlayAnswers;
import io.raftlessons.membership.script.MembershipPlay;
import io.raftlessons.replication.script.ReplicationPlay;
import io.raftlessons.snapshots.script.SnapshotPlay;
import java.util.List;
import java.util.Optional;
import org.teavm.jso.JSExport;

/** The program that runs in the browser: the servers of all lessons. */
public final class BrowserServers {
  static final List<LessonPlay> LESSONS =
      List.of(
          new ElectionPlay(),
          new ReplicationPlay(),
          new MembershipPlay(),
          new SnapshotPlay(),
          new PartitionPlay());

  private static final PlayAnswers ANSWERS = new PlayAnswers(BrowserServers::lesson);

  /** The bug that the servers contain, or "". {@link BugSwitches} adds the code that reads it. */
  static String bug = "";

  private BrowserServers() {}

  private static Optional<LessonPlay> lesson(String name, String withBug) {
    bug = withBug;
    return LESSONS.stream().filter(lesson -> lesson.lesson().equals(name)).findFirst();
  }

  /** Returns the answer to a request of the page. */
  @JSExport
  public static String answer(String request) {
    return ANSWERS.answer(request);
  }
}
