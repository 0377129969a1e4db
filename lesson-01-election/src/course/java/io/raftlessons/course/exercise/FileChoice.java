package io.raftlessons.course.exercise;

import io.raftlessons.course.RefusedFilesException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.regex.Pattern;

/** Chooses between versions of a student's file, and records each choice for the grader's note. */
public final class FileChoice {
  /** Matches the source root of a lesson, but not that of a copy such as "lesson-01-election 2". */
  private static final Pattern ROOT_OF_LESSON =
      Pattern.compile("lesson-0\\d-[a-z]+/" + SourceFile.EXERCISE_ROOT);

  private static final Pattern HIDDEN = Pattern.compile("(^|/)\\.[^./]");
  private static final String END_OF_ZIP = "(?i)\\.zip/";

  private final List<String> notes = new ArrayList<>();

  private final List<SourceFile> passedOver = new ArrayList<>();

  /** Returns the versions whose text was not chosen, also where no choice was possible. */
  public List<SourceFile> passedOver() {
    return List.copyOf(passedOver);
  }

  /** Returns a sentence for each choice between different texts. */
  public List<String> notes() {
    return notes.stream().distinct().toList();
  }

  void addNote(String note) {
    notes.add(note);
  }

  /**
   * Returns the version that counts. If the preferences leave several, stray copies such as {@code
   * old.zip/MyRaft.java}, {@code backup/MyRaft.java} and {@code MyRaft (1).java} lose.
   *
   * @param preferences the conditions that a version should meet, the most important one first
   * @throws RefusedFilesException if different texts are left
   */
  SourceFile among(List<SourceFile> versions, List<Predicate<SourceFile>> preferences)
      throws RefusedFilesException {
    List<SourceFile> left = prefer(versions, file -> !HIDDEN.matcher(file.directory()).find());
    for (Predicate<SourceFile> preference : preferences) {
      left = prefer(left, preference);
    }
    if (left.stream().allMatch(SourceFile::isInExerciseRoot)) {
      left = withFewest(left, FileChoice::zipsAround); // ./lab reads no zip file inside a clone
    }
    left = withFewest(left, FileChoice::foldersInInnermostZip);
    left = prefer(left, file -> ROOT_OF_LESSON.matcher(file.directory()).find());
    left = prefer(left, SourceFile::hasPlainName);
    left = withFewest(left, FileChoice::zipsAround);
    SourceFile chosen = left.get(0);
    versions.stream().filter(file -> !file.text().equals(chosen.text())).forEach(passedOver::add);
    List<String> equallyGood = pathsOfOtherTexts(chosen, left);
    if (!equallyGood.isEmpty()) {
      throw new RefusedFilesException(
          "there are two versions of %s: %s and %s. Remove one of them"
              .formatted(chosen.name(), chosen.path(), equallyGood.get(0)));
    }
    List<String> ignored = pathsOfOtherTexts(chosen, versions);
    if (!ignored.isEmpty()) {
      addNote("the grader chose " + chosen.path() + ", not " + String.join(" or ", ignored));
    }
    return chosen;
  }

  private static List<String> pathsOfOtherTexts(SourceFile chosen, List<SourceFile> files) {
    return files.stream()
        .filter(file -> !file.text().equals(chosen.text()))
        .map(SourceFile::path)
        .limit(3)
        .toList();
  }

  /** Returns the files that meet a condition, or all files if none does. */
  static List<SourceFile> prefer(List<SourceFile> files, Predicate<SourceFile> condition) {
    List<SourceFile> preferred = files.stream().filter(condition).toList();
    return preferred.isEmpty() ? files : preferred;
  }

  private static List<SourceFile> withFewest(
      List<SourceFile> files, ToIntFunction<SourceFile> count) {
    int fewest = files.stream().mapToInt(count).min().orElse(0);
    return prefer(files, file -> count.applyAsInt(file) == fewest);
  }

  private static int zipsAround(SourceFile file) {
    return count(END_OF_ZIP, file.directory());
  }

  private static int foldersInInnermostZip(SourceFile file) {
    return count("/", file.directory().replaceFirst(".*" + END_OF_ZIP, ""));
  }

  private static int count(String regex, String text) {
    return text.split(regex, -1).length - 1;
  }
}
