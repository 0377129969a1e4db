package io.raftlessons.site.pages;

import io.raftlessons.course.Chapter;
import io.raftlessons.emptypage.lab.RaftLesson;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Gives the files of the repository their addresses in the site, and records the files that pages
 * link to. A path is relative to the repository, and an address is relative to the site.
 *
 * <p>Texts with the same editor share one page, so the compiler stays loaded from one text to the
 * next. A page with an editor must never change its address: Firefox gives each page on a disk its
 * own storage, and would not find the student's work.
 */
final class Addresses {
  /** The name of the page of each chapter that has an editor, by the chapter's path. */
  private static final Map<String, String> EDITOR_PAGES =
      Map.of(
          Chapter.ELECTION.path(), "1.9-your-own-raft",
          Chapter.LOG.path(), "2.9-your-own-raft",
          Chapter.COMMIT.path(), "2.9-your-own-raft",
          Chapter.CRASHES.path(), "2.9-your-own-raft",
          Chapter.MEMBERSHIP.path(), "3.9-your-own-raft",
          Chapter.SNAPSHOTS.path(), "4.9-your-own-raft",
          Chapter.STORE.path(), "5.9-your-own-raft",
          Chapter.INGRESS.path(), "5.7-ingress",
          Chapter.ARCHIVE.path(), "5.8-archive");

  /** The chapters that follow another chapter on their page: their ids, by their paths. */
  private static final Map<String, String> CHAPTER_IDS =
      Map.of(Chapter.COMMIT.path(), "commit", Chapter.CRASHES.path(), "crashes");

  /** The ids of the exercise texts whose first exercise has another number than their file. */
  private static final Map<String, String> EXERCISE_IDS =
      Map.of(
          "2.2-commit", "2.3-commit",
          "2.3-repair", "2.6-repair",
          "2.4-reads", "2.7-reads",
          "3.2-new-servers", "3.4-new-servers",
          "3.3-transfer", "3.6-transfer",
          "3.4-reads", "3.7-reads");

  private static final Pattern EXERCISE_TEXT =
      Pattern.compile("lesson-0(\\d)-[^/]+/exercises/(\\d[^/]*)\\.md");

  /**
   * The file that a link leads to.
   *
   * @param anchor the anchor as GitHub forms it, or "" for the beginning
   */
  record Target(String path, String anchor) {}

  private final Path root;
  private final Set<String> linked = new TreeSet<>();

  /** The linked paths that {@link #nextLinked} has not returned yet. */
  private final Deque<String> waiting = new ArrayDeque<>();

  Addresses(Path root) {
    this.root = root;
  }

  /** Returns the address of the page or picture that shows a file. */
  static String of(String path) {
    if (isOverview(path)) {
      return path.replace("README.md", "overview.html");
    }
    if (EDITOR_PAGES.containsKey(path)) {
      return path.replaceFirst("[^/]+$", EDITOR_PAGES.get(path) + ".html");
    }
    // Some web servers hide names that begin with a dot.
    String visible = path.replaceAll("(^|/)\\.", "$1dot-");
    if (isExerciseText(path)) {
      return path.substring(0, path.indexOf('/')) + "/index.html";
    }
    if (path.endsWith(".md")) {
      return visible.replaceFirst("/README\\.md$", "/index.md").replaceFirst("\\.md$", ".html");
    }
    return isPicture(path) || path.endsWith(".html") ? visible : visible + ".html";
  }

  static boolean isPicture(String path) {
    return path.matches(".*\\.(svg|png|gif|jpg|webp)");
  }

  /** Returns whether a file is the README of the repository or of a lesson. */
  static boolean isOverview(String path) {
    return path.matches("(lesson-[^/]+/)?README\\.md");
  }

  /** Returns whether a file is a text of the second pass. */
  static boolean isExerciseText(String path) {
    return path.matches("lesson-[^/]+/exercises/[^/]+\\.md");
  }

  /** Returns whether the student can do the steps of a chapter in the browser. */
  static boolean hasEditor(Chapter chapter) {
    return EDITOR_PAGES.containsKey(chapter.path());
  }

  /** Returns whether a file is the introduction, a chapter or an exercise text of a lesson. */
  static boolean isLessonText(String path) {
    return isExerciseText(path) || path.matches("lesson-[^/]+/(README|chapters/[^/]+)\\.md");
  }

  /** Returns the path of the chapter in which the student writes some classes from scratch. */
  static String emptyPage(RaftLesson lesson) {
    return lesson.directory() + "/" + lesson.chapter();
  }

  /** Returns the id of a text in its page, such as {@code 2.1-log}. */
  static String articleId(String path) {
    return chapterName(path).orElse("text");
  }

  /** Returns the prefix that keeps the anchors of a chapter apart from those of the others. */
  static String anchorPrefix(String path) {
    return chapterName(path).map(name -> name + "--").orElse("");
  }

  /** Returns the id of a text that follows another text on its page. */
  private static Optional<String> chapterName(String path) {
    Matcher text = EXERCISE_TEXT.matcher(path);
    if (!text.matches()) {
      return Optional.ofNullable(CHAPTER_IDS.get(path));
    }
    String name = text.group(1) + "." + text.group(2);
    return Optional.of(EXERCISE_IDS.getOrDefault(name, name));
  }

  /** Returns the relative path from a page to the root of the site, such as {@code ../../}. */
  static String up(String page) {
    return "../".repeat((int) page.chars().filter(c -> c == '/').count());
  }

  /**
   * Translates a link of the repository to a link of the site.
   *
   * @param from the path of the file that contains the link
   * @throws IllegalArgumentException if the link leads to no file of the repository
   */
  String link(String from, String target) {
    return resolve(from, target).map(to -> href(of(from), to.path(), to.anchor())).orElse(target);
  }

  /** Returns the target of a {@link #link}, which is empty if the link leads to another site. */
  Optional<Target> resolve(String from, String target) {
    if (target.matches("[a-z]+:.*")) {
      return Optional.empty();
    }
    String[] parts = target.split("#", 2);
    Path file = root.resolve(from);
    if (!parts[0].isEmpty()) {
      file = file.resolveSibling(parts[0]).normalize();
    }
    if (!file.startsWith(root) || !Files.exists(file)) {
      throw new IllegalArgumentException(from + " links to " + target + ", which does not exist");
    }
    if (Files.exists(file.resolve("README.md"))) {
      file = file.resolve("README.md");
    }
    String path = root.relativize(file).toString().replace('\\', '/');
    return Optional.of(new Target(path, parts.length > 1 ? parts[1] : ""));
  }

  /**
   * Returns the link from a page to a file.
   *
   * @param anchor the anchor as GitHub forms it, or "" for the beginning
   */
  String href(String page, String path, String anchor) {
    if (linked.add(path)) {
      waiting.add(path);
    }
    boolean samePage = of(path).equals(page);
    String address = samePage ? "" : up(page) + of(path);
    if (!anchor.isEmpty()) {
      return address + "#" + anchorPrefix(path) + anchor;
    }
    return samePage || chapterName(path).isPresent() ? address + "#" + articleId(path) : address;
  }

  /** Returns the next linked path that no earlier call has returned, if there is one. */
  Optional<String> nextLinked() {
    return Optional.ofNullable(waiting.poll());
  }
}
