package io.raftlessons.site.pages;

import io.raftlessons.emptypage.lab.RaftLesson;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Gives the files of the repository their addresses in the site, and records the files that pages
 * link to. A path is relative to the repository, and an address is relative to the site.
 *
 * <p>The chapters of a lesson share one page. So the compiler stays loaded from one chapter to the
 * next, and Firefox, which gives each page on a disk its own storage, finds the student's work.
 */
final class Addresses {
  /** The path of the first chapter "Your own Raft", which describes stage 1. */
  static final String ELECTION_CHAPTER = "lesson-01-election/chapters/1.9-your-own-raft.md";

  /**
   * The paths of the chapters with stages. Such a chapter has its own page, because its editor has
   * other files and another grader than its lesson.
   */
  private static final List<String> WITH_STAGES =
      Stream.concat(
              Stream.of(ELECTION_CHAPTER), Stream.of(RaftLesson.values()).map(Addresses::emptyPage))
          .toList();

  private static final Pattern LESSON_TEXT =
      Pattern.compile("(lesson-[^/]+)/(?:README|chapters/([^/]+))\\.md");

  private final Path root;
  private final Set<String> linked = new TreeSet<>();

  /** The linked paths that {@link #nextLinked} has not returned yet. */
  private final Deque<String> waiting = new ArrayDeque<>();

  Addresses(Path root) {
    this.root = root;
  }

  /** Returns the address of the page or picture that shows a file. */
  static String of(String path) {
    if (path.equals("README.md")) {
      return "overview.html";
    }
    // Some web servers hide names that begin with a dot.
    String visible = path.replaceAll("(^|/)\\.", "$1dot-");
    if (isInLessonPage(path)) {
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

  static boolean isInLessonPage(String path) {
    return isLessonText(path) && !WITH_STAGES.contains(path);
  }

  /** Returns whether a file is the introduction or a chapter of a lesson. */
  static boolean isLessonText(String path) {
    return LESSON_TEXT.matcher(path).matches();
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

  private static Optional<String> chapterName(String path) {
    Matcher text = LESSON_TEXT.matcher(path);
    return isInLessonPage(path) && text.matches()
        ? Optional.ofNullable(text.group(2))
        : Optional.empty();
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
    if (target.matches("[a-z]+:.*")) {
      return target;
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
    return href(of(from), path, parts.length > 1 ? parts[1] : "");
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
