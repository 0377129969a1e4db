package io.raftlessons.course.exercise;

import io.raftlessons.course.Chapter;

/** Translates the paths in an {@code exercises.txt} that was written for version 0.9 or earlier. */
final class MovedChapters {
  private MovedChapters() {}

  /** Returns the current path of a chapter in its lesson. Any other path stays as it is. */
  static String currentPath(String path) {
    return switch (path) {
      case "chapters/1.9-your-own-raft.md" -> Chapter.ELECTION.file();
      case "chapters/2.1-log.md" -> "exercises/1-log.md";
      case "chapters/2.3-commit.md" -> "exercises/2-commit.md";
      case "chapters/2.6-repair.md" -> "exercises/3-repair.md";
      case "chapters/2.7-reads.md" -> "exercises/4-reads.md";
      case "chapters/2.9-your-own-raft.md" -> Chapter.LOG.file();
      case "chapters/3.1-one-change.md" -> "exercises/1-one-change.md";
      case "chapters/3.4-new-servers.md" -> "exercises/2-new-servers.md";
      case "chapters/3.6-transfer.md" -> "exercises/3-transfer.md";
      case "chapters/3.7-reads.md" -> "exercises/4-reads.md";
      case "chapters/3.9-your-own-raft.md" -> Chapter.MEMBERSHIP.file();
      case "chapters/4.1-shorten-the-log.md" -> "exercises/1-shorten-the-log.md";
      case "chapters/4.2-send-a-snapshot.md" -> "exercises/2-send-a-snapshot.md";
      case "chapters/4.3-receive-a-snapshot.md" -> "exercises/3-receive-a-snapshot.md";
      case "chapters/4.4-install-a-snapshot.md" -> "exercises/4-install-a-snapshot.md";
      case "chapters/4.6-build-a-service.md" -> Chapter.LIBRARY.file();
      case "chapters/4.9-your-own-raft.md" -> Chapter.SNAPSHOTS.file();
      case "chapters/5.1-metadata.md" -> "exercises/1-metadata.md";
      case "chapters/5.2-segments.md" -> "exercises/2-segments.md";
      case "chapters/5.3-seal.md" -> "exercises/3-seal.md";
      case "chapters/5.4-partitions.md" -> "exercises/4-partitions.md";
      case "chapters/5.5-snapshots.md" -> "exercises/5-snapshots.md";
      case "chapters/5.6-services.md" -> "exercises/6-services.md";
      case "chapters/5.7-ingress.md" -> Chapter.INGRESS.file();
      case "chapters/5.8-archive.md" -> Chapter.ARCHIVE.file();
      case "chapters/5.9-your-own-raft.md" -> Chapter.STORE.file();
      default -> path;
    };
  }
}
