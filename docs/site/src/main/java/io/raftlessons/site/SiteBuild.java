package io.raftlessons.site;

import io.raftlessons.course.UsageException;
import io.raftlessons.site.compiler.CompilerBuild;
import io.raftlessons.site.javascript.SiteFiles;
import io.raftlessons.site.lesson.build.LessonProgram;
import io.raftlessons.site.pages.Site;
import io.raftlessons.site.raft.RaftProgram;
import io.raftlessons.site.stories.StoryFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Compiles the programs of the site to JavaScript, finds its stories, and writes its pages. */
final class SiteBuild {
  /** The choice that means every program. */
  static final String ALL = "all";

  private static final String STORIES = StoryFiles.NAME;

  /** Writes the files of a program into {@link SiteFiles#PROGRAMS}. */
  private interface ProgramBuild {
    void write() throws IOException;
  }

  private SiteBuild() {}

  private static Map<String, ProgramBuild> programs() {
    Map<String, ProgramBuild> programs = new LinkedHashMap<>();
    programs.put("compiler", CompilerBuild::write);
    programs.put(RaftProgram.NAME, RaftProgram::write);
    IntStream.rangeClosed(1, LessonProgram.LESSONS)
        .forEach(n -> programs.put(LessonProgram.name(n), () -> LessonProgram.write(n)));
    return programs;
  }

  /**
   * Writes the site.
   *
   * @param chosen {@link #ALL}, or the names of the programs to compile, separated by commas. The
   *     site takes the other programs from earlier builds
   */
  static void write(String chosen) throws IOException {
    Map<String, ProgramBuild> programs = programs();
    List<String> known = Stream.concat(programs.keySet().stream(), Stream.of(STORIES)).toList();
    List<String> names =
        chosen.equals(ALL)
            ? known
            : Stream.of(chosen.split(","))
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .toList();
    for (String name : names) {
      if (!known.contains(name)) {
        throw UsageException.unknown("program", name, known);
      }
    }
    Files.createDirectories(SiteFiles.PROGRAMS);
    // TeaVM uses one processor, so the search for the stories runs beside it.
    CompletableFuture<Void> stories =
        names.contains(STORIES)
            ? CompletableFuture.runAsync(SiteBuild::writeStories)
            : CompletableFuture.completedFuture(null);
    compile(programs, names.stream().filter(programs::containsKey).toList());
    stories.join();
    Path zip = Site.write(SiteFiles.PROGRAMS, SiteFiles.SITE);
    System.out.printf(
        Locale.ROOT,
        "The site: %s%nAs one file: %s (%d KiB)%n",
        SiteFiles.SITE.resolve("index.html").toAbsolutePath().toUri(),
        zip.toAbsolutePath(),
        Files.size(zip) / 1024);
  }

  private static void compile(Map<String, ProgramBuild> programs, List<String> names)
      throws IOException {
    for (String name : names) {
      System.out.printf(
          Locale.ROOT,
          "Compiling %s to JavaScript (%d of %d) ...%n",
          name,
          names.indexOf(name) + 1,
          names.size());
      long began = System.nanoTime();
      programs.getOrDefault(name, () -> {}).write();
      Path script = SiteFiles.script(name);
      System.out.printf(
          Locale.ROOT,
          "  %d KiB in %d s%n",
          Files.size(script) / 1024,
          TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - began));
    }
  }

  private static void writeStories() {
    System.out.println("Finding the stories of \"Why is this line here?\" ...");
    long began = System.nanoTime();
    try {
      new StoryFiles(SiteFiles.PROGRAMS).write();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    System.out.printf(
        Locale.ROOT,
        "  the stories in %d s%n",
        TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - began));
  }
}
