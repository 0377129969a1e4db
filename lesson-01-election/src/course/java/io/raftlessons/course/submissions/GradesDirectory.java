package io.raftlessons.course.submissions;

import io.raftlessons.course.UsageException;
import io.raftlessons.runtime.FileTrees;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** Makes room for the results of a grading, and keeps those of another track. */
final class GradesDirectory {
  /** The file with the name of the track that the results have as their grade. */
  static final String TRACK_FILE = "track.txt";

  private GradesDirectory() {}

  /**
   * Empties the directory for the results. The results of another track move to a directory beside
   * it, such as {@code grades-own_raft}.
   *
   * @param track the track of the new results; empty if it is unclear
   * @throws UsageException if the submissions would be deleted
   */
  static void prepare(Path grades, Optional<Track> track, Path submissions, PrintStream out)
      throws IOException {
    requireOutside(submissions, Files.createDirectories(grades));
    Path trackFile = grades.resolve(TRACK_FILE);
    String earlier = Files.isRegularFile(trackFile) ? Files.readString(trackFile).strip() : "";
    if (earlier.matches("\\w+") && !earlier.equals(track.map(Track::name).orElse(""))) {
      Path kept =
          Files.createDirectories(grades.resolveSibling(grades.getFileName() + "-" + earlier));
      requireOutside(submissions, kept);
      FileTrees.deleteContent(kept);
      copyAll(grades, kept); // The directory itself may be a mount point, which cannot be renamed.
      out.println("The last results of the track " + earlier + " have moved to " + kept);
    }
    FileTrees.deleteContent(grades);
    if (track.isPresent()) {
      Files.writeString(trackFile, track.get().name() + "\n");
    }
  }

  private static void requireOutside(Path submissions, Path emptied) throws IOException {
    if (submissions.toRealPath().startsWith(emptied.toRealPath())) {
      throw new UsageException(
          submissions
              + " is in "
              + emptied
              + ". This directory is emptied first, so move the submissions elsewhere");
    }
  }

  private static void copyAll(Path from, Path to) throws IOException {
    try (Stream<Path> all = Files.walk(from)) {
      for (Path path : all.skip(1).toList()) {
        Files.copy(path, to.resolve(from.relativize(path)));
      }
    }
  }
}
