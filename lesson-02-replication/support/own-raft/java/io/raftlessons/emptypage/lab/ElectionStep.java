package io.raftlessons.emptypage.lab;

import io.raftlessons.course.TextFile;
import io.raftlessons.course.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Lets a student who has skipped chapter 2 begin chapter 4 with our election. */
public final class ElectionStep {
  private static final RaftLesson LESSON = RaftLesson.FIGURE_2;

  private ElectionStep() {}

  /** Returns our solution of chapter 2 as the text of the student's MyRaft. */
  public static String oursAsMyRaft() throws IOException {
    return TextFile.readString(LessonStep.ours(LESSON, "lesson1/" + LessonStep.PLAIN_RAFT))
        .replace(LESSON.packageName() + ".lesson1;", LESSON.packageName() + ";")
        .replaceFirst("import .*\\.RaftServer;\\R", "")
        .replaceFirst("(?s)/\\*\\*.*?\\*/", "/** Your own Raft. */")
        .replace("PlainRaft", "MyRaft");
  }

  /**
   * Replaces an unwritten MyRaft, and keeps the old file. Returns the lines to print.
   *
   * @throws UsageException if the student has written a Raft, or if the old file cannot be kept
   */
  static List<String> startFromOurs() throws IOException {
    Path mine = RaftFiles.mainFile(LESSON);
    if (RaftFiles.isWritten(LESSON)) {
      throw new UsageException(
          "you have begun to write %s, so it stays as it is. To start again, move it out of its directory first"
              .formatted(RaftFiles.shown(mine)));
    }
    String ours = oursAsMyRaft();
    List<String> lines = new ArrayList<>();
    lines.add(RaftFiles.shown(mine) + " contains our solution of chapter 2.");
    if (RaftFiles.isStarted(LESSON)) {
      // The student may have written other methods than tick.
      Path old = mine.resolveSibling("MyRaft.old");
      if (Files.exists(old)) {
        throw new UsageException(
            "cannot keep your file as %s, which exists. Move that file away first"
                .formatted(RaftFiles.shown(old)));
      }
      Files.move(mine, old);
      lines.add("Your earlier file is beside it, as MyRaft.old.");
    }
    Files.createDirectories(RaftFiles.directory(LESSON));
    Files.writeString(mine, ours);
    lines.add("Read chapters/04-log.md. Then ./lab raft 2 says what to add first.");
    return lines;
  }
}
