package io.raftlessons.course;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The chapters of the recommended course, in reading order. The verdicts and the site take the
 * order from this list, and a test compares the pages with it. This class also runs in a browser.
 */
public enum Chapter {
  CONSENSUS(1, "01-consensus", 0),
  ELECTION(1, "02-election", 1),
  NETWORK(1, "03-network", 0),
  LOG(2, "04-log", 0),
  COMMIT(2, "05-commit", 2),
  CRASHES(2, "06-crashes", 3),
  STORAGE(2, "07-storage", 0),
  MEMBERSHIP(3, "08-membership", 4),
  SNAPSHOTS(4, "09-snapshots", 5),
  SNAPSHOT_FILE(4, "10-snapshot-file", 0),
  LIBRARY(4, "11-library", 0),
  STORE(5, "12-store", 6),
  INGRESS(5, "13-ingress", 7),
  ARCHIVE(5, "14-archive", 8),
  FINALE(5, "15-finale", 0),
  PRODUCTION(5, "16-production", 0);

  private static final List<String> LESSON_SUBJECTS =
      List.of("election", "replication", "membership", "snapshots", "cluster");

  private final int lesson;
  private final String fileName;
  private final int stage;

  Chapter(int lesson, String fileName, int stage) {
    this.lesson = lesson;
    this.fileName = fileName;
    this.stage = stage;
  }

  /** Returns the chapters of the lesson with a number from 1 to 5. */
  public static List<Chapter> ofLesson(int lesson) {
    return Stream.of(values()).filter(chapter -> chapter.lesson == lesson).toList();
  }

  /** Returns the chapter at whose end the stage with a number from 1 to 8 passes. */
  public static Chapter ofStage(int stage) {
    return Stream.of(values())
        .filter(chapter -> chapter.hasStage() && chapter.stage == stage)
        .findFirst()
        .orElseThrow();
  }

  /** Returns the number in the chapter's title, which counts through all lessons. */
  public int number() {
    return Integer.parseInt(fileName.substring(0, 2));
  }

  /** Returns the subject as in the chapter's title, such as "the log". */
  public String subject() {
    String words = fileName.substring("01-".length()).replace('-', ' ');
    return switch (this) {
      case LOG, SNAPSHOT_FILE, LIBRARY, STORE, INGRESS, ARCHIVE -> "the " + words;
      default -> words;
    };
  }

  public int lesson() {
    return lesson;
  }

  public boolean hasStage() {
    return stage > 0;
  }

  /** Returns the stage that passes at the end of this chapter, or 0 if there is none. */
  public int stage() {
    return stage;
  }

  /** Returns the name of the lesson's directory, such as {@code lesson-01-election}. */
  public String directory() {
    return "lesson-0" + lesson + "-" + LESSON_SUBJECTS.get(lesson - 1);
  }

  /** Returns the path in the lesson's directory, such as {@code chapters/02-election.md}. */
  public String file() {
    return "chapters/" + fileName + ".md";
  }

  /** Returns the path from the root of the repository. */
  public String path() {
    return directory() + "/" + file();
  }

  /** Returns the number and the path for a message. */
  public String inWords() {
    return "chapter " + number() + ", in " + path();
  }

  /** Returns the following chapter, which is empty after the last one. */
  public Optional<Chapter> next() {
    int next = ordinal() + 1;
    return next < values().length ? Optional.of(values()[next]) : Optional.empty();
  }
}
