package io.raftlessons.course.submissions;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.exercise.OwnClass;
import io.raftlessons.course.exercise.OwnRaftFiles;
import io.raftlessons.course.exercise.SourceFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the files of a submission reveal before any of them is compiled.
 *
 * @param paths the paths of the files, with slashes
 * @param begun the names of the tracks on which the student has worked
 * @param doubts why a person must decide the grade, for each track of the lesson. A list is empty
 *     if the computed points can be the grade
 */
record Inventory(List<String> paths, Set<String> begun, Map<Track, List<String>> doubts) {
  /** Reads a submission, which consists of directories, zip files and single files. */
  static Inventory of(List<Path> sources, Lesson lesson, List<Track> tracks) throws IOException {
    Map<Track, List<String>> doubts = new LinkedHashMap<>();
    SubmittedFiles submitted;
    try {
      submitted = SubmittedFiles.read(sources);
    } catch (IOException unreadable) {
      // One submission must not stop the others. Its grading meets the same problem, and reports
      // it.
      tracks.forEach(track -> doubts.put(track, List.of(String.valueOf(unreadable.getMessage()))));
      return new Inventory(List.of(), Set.of(), doubts);
    }
    Map<Track, TrackFiles> files = new LinkedHashMap<>();
    for (Track track : tracks) {
      files.put(track, TrackFiles.of(track, submitted.javaFiles(), lesson));
    }
    List<String> strays = strays(submitted, List.copyOf(files.values()), lesson);
    Set<String> knownTexts =
        files.values().stream()
            .flatMap(track -> Stream.concat(track.taken().stream(), track.starters().stream()))
            .map(SourceFile::text)
            .collect(Collectors.toSet());
    Set<String> begun = new TreeSet<>();
    files.forEach(
        (track, ofTrack) -> {
          List<String> reasons = new ArrayList<>(submitted.problems());
          reasons.addAll(submitted.otherArchives());
          reasons.addAll(ofTrack.doubts());
          for (String name : ofTrack.expected()) {
            misnamed(name, ofTrack, submitted, strays, lesson)
                .or(() -> otherVersion(name, ofTrack, submitted, knownTexts, lesson))
                .ifPresent(reasons::add);
          }
          doubts.put(track, reasons.stream().distinct().toList());
          if (!ofTrack.changed().isEmpty()) {
            begun.add(track.name());
          }
        });
    if (lesson.number().equals("1")
        && submitted.javaFiles().stream().anyMatch(Inventory::isChangedRaft)) {
      begun.add(Track.OWN_RAFT);
    }
    return new Inventory(submitted.paths(), begun, doubts);
  }

  private static boolean isChangedRaft(SourceFile file) {
    return file.name().equals(OwnRaftFiles.MY_RAFT) && OwnRaftFiles.isChanged(file);
  }

  /** Returns the paths of the student's Java files that no track of this lesson uses. */
  private static List<String> strays(
      SubmittedFiles submitted, List<TrackFiles> tracks, Lesson lesson) {
    return submitted.javaFiles().stream()
        .filter(file -> !file.isAmongOurSources() && !OwnClass.isUngraded(file))
        .filter(file -> tracks.stream().noneMatch(track -> track.has(file.name())))
        .map(SourceFile::path)
        .filter(path -> mayBeSolution(path, lesson))
        .toList();
  }

  /**
   * Returns a sentence if a file may hold the work that an expected file lacks. A similar name is
   * enough beside a starter. If the file is missing, any unused Java file is enough.
   */
  private static Optional<String> misnamed(
      String expected,
      TrackFiles track,
      SubmittedFiles submitted,
      List<String> strays,
      Lesson lesson) {
    if (track.changed().contains(expected)) {
      return Optional.empty();
    }
    boolean isMissing = !track.has(expected);
    Stream<String> similar =
        similarPaths(expected, submitted, lesson)
            .filter(path -> isMissing || !SourceFile.nameOf(path).equals(Optional.of(expected)));
    return Stream.concat(similar, isMissing ? strays.stream() : Stream.empty())
        .findFirst()
        .map(
            path ->
                "%s may be meant as %s, but has another name or package".formatted(path, expected));
  }

  /**
   * Returns a sentence if a Java file with a similar name or a wrong package is not graded. Beside
   * a changed file, the package of another lesson is not wrong, but shows that lesson's work.
   *
   * @param knownTexts the texts of the starters, and of the files that any track grades
   */
  private static Optional<String> otherVersion(
      String expected,
      TrackFiles track,
      SubmittedFiles submitted,
      Set<String> knownTexts,
      Lesson lesson) {
    if (!track.doubts().isEmpty()) {
      return Optional.empty(); // The doubts of the track may name the same versions.
    }
    boolean isChanged = track.changed().contains(expected);
    Set<String> harmless =
        submitted.javaFiles().stream()
            .filter(
                file ->
                    knownTexts.contains(file.text())
                        || OwnClass.isUngraded(file)
                        || (isChanged && hasPackageOfOtherLesson(file, lesson)))
            .map(file -> file.path().replace('\\', '/'))
            .collect(Collectors.toSet());
    return similarPaths(expected, submitted, lesson)
        .filter(path -> path.endsWith(".java") && !harmless.contains(path))
        .findFirst()
        .map(
            path ->
                "%s may be a version of %s, but has another name or package"
                    .formatted(path, expected));
  }

  private static boolean hasPackageOfOtherLesson(SourceFile file, Lesson lesson) {
    return OwnRaftFiles.isOfAnyLesson(file)
        && !new OwnRaftFiles(lesson.number()).isOfThisLesson(file);
  }

  /** Returns the paths of the files whose names contain that of an expected class. */
  private static Stream<String> similarPaths(
      String expected, SubmittedFiles submitted, Lesson lesson) {
    String stem = letters(expected.replace(".java", ""));
    return submitted.paths().stream()
        .filter(path -> letters(SubmittedFiles.nameIn(path)).contains(stem))
        .filter(path -> mayBeSolution(path, lesson));
  }

  private static String letters(String name) {
    return name.toLowerCase(Locale.ROOT).replaceAll("[^a-z]", "");
  }

  /** Leaves out tests, and the files that every clone has for other lessons and for the site. */
  private static boolean mayBeSolution(String path, Lesson lesson) {
    return !path.matches(".*Tests?\\.java|(.*/)?docs/site/.*|.*\\.class")
        && !isOfOtherLesson(path, lesson);
  }

  /** Returns whether a path leads into the sources of another lesson of a clone. */
  static boolean isOfOtherLesson(String path, Lesson lesson) {
    return path.replace('\\', '/')
        .matches("(.*/)?lesson-0[^" + lesson.number() + "]-[a-z]+/src/.*");
  }

  /** Returns why a person must decide the grade in a track; "" if nobody must. */
  String doubt(Track track) {
    return String.join("; ", doubts.getOrDefault(track, List.of()));
  }
}
