package io.raftlessons.course.story;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.StudentImplementation;
import io.raftlessons.course.TextFile;
import io.raftlessons.course.compiler.MutantLoader;
import io.raftlessons.course.exercise.StudentClasses;
import io.raftlessons.course.exercise.StudentCode;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;

/** Searches for a story about the student's servers, saves its script and describes it. */
public final class StoryReport {
  /** The text for a search that has timed out. The cause may be a slow machine or a loop. */
  public static final String ENDLESS = "The search for a story was stopped at its time limit.";

  /** The start of the report if the search threw an exception. */
  public static final String FAILED = "The search for a story failed: ";

  private static final List<String> LESSONS = List.of("1", "2", "3");

  /** The processor time after which no walk starts. */
  private static final Duration SEARCH = Duration.ofSeconds(2);

  private final Lesson lesson;
  private final Duration limit;

  /** Whether a search did not end. Its thread cannot be stopped, and may still be running. */
  private boolean stuck;

  /**
   * Creates the report for a lesson.
   *
   * @param limit how long the report waits for the search, which may meet an endless loop
   */
  public StoryReport(Lesson lesson, Duration limit) {
    this.lesson = lesson;
    this.limit = limit;
  }

  /** Returns whether a search is still running in the background. */
  public boolean isStuck() {
    return stuck;
  }

  /** Returns whether the search knows the commands of a lesson's servers. */
  public static boolean hasStories(Lesson lesson) {
    return LESSONS.contains(lesson.number());
  }

  /** Returns the lines to print after a failed test; empty if there is no story. */
  public List<String> lines() throws IOException {
    if (!hasStories(lesson)) {
      return List.of();
    }
    Map<String, byte[]> classes = new TreeMap<>();
    for (Lesson each : StudentImplementation.lessons()) {
      classes.putAll(StudentCode.compile(each).classes());
    }
    ClassLoader loader = new MutantLoader(classes, StoryReport.class.getClassLoader());
    Map<String, String> settings =
        Map.of(
            StudentClasses.LOADER_HAS_THEM,
            "true",
            StudentImplementation.OPEN,
            String.join(",", StudentCode.allOpen()) + ",");
    return StudentImplementation.with(
        settings,
        () -> lines(() -> saved(lesson, StorySearch.scriptIn(loader, lesson.name(), hasTime()))));
  }

  /** Runs a search in another thread, and discards what the student's code prints meanwhile. */
  List<String> lines(Callable<List<String>> search) {
    PrintStream out = System.out;
    PrintStream err = System.err;
    System.setOut(new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8));
    System.setErr(System.out);
    FutureTask<List<String>> lines = new FutureTask<>(search);
    Thread thread = new Thread(lines, "story");
    thread.setDaemon(true);
    thread.start();
    try {
      return lines.get(limit.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      stuck = true;
      return List.of(ENDLESS);
    } catch (ExecutionException e) {
      return List.of(FAILED + e.getCause().getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return List.of();
    } finally {
      if (!stuck) { // an endless loop may still print
        System.setOut(out);
        System.setErr(err);
      }
    }
  }

  /**
   * Returns whether the calling thread may start another walk. The budget is processor time, so
   * that a busy machine finds the same story, unless the search then gets close to its limit.
   */
  private IntPredicate hasTime() {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    long began = System.nanoTime();
    return walks ->
        threads.getCurrentThreadCpuTime() < SEARCH.toNanos()
            && System.nanoTime() - began < limit.toNanos() / 2;
  }

  /** Writes the script of a story to a file, and returns the lines of the report. */
  public static List<String> saved(Lesson lesson, List<String> script) throws IOException {
    if (script.isEmpty()) {
      return List.of();
    }
    // The number lets the script 'lab' of another lesson find the file.
    String name = "target/story-" + lesson.number() + ".script";
    Path file = lesson.directory().resolve(name);
    Files.createDirectories(file.resolveSibling(""));
    TextFile.writeLines(file, script);
    List<String> comments = script.stream().takeWhile(line -> line.startsWith("# ")).toList();
    List<String> lines = new ArrayList<>(List.of(""));
    lines.add("Your servers break this rule: " + comments.get(0).substring(2));
    script.stream().skip(comments.size()).forEach(command -> lines.add("    " + command));
    comments.stream().skip(1).forEach(comment -> lines.add("  " + comment.substring(2)));
    lines.add("  Watch it: ./lab play " + name + " --mine" + options());
    return lines;
  }

  /** Returns the options with which the play runs the same code as the search. */
  private static String options() {
    return StudentImplementation.jvmArguments().stream()
        .filter(option -> !option.startsWith("-Draft.impl="))
        .map(option -> option.contains(" ") ? " \"" + option + "\"" : " " + option)
        .collect(Collectors.joining());
  }
}
