package io.raftlessons.emptypage.lab;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.raftlessons.course.CommandFailedException;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.TextFile;
import io.raftlessons.course.exercise.OwnClass;
import io.raftlessons.course.steps.ChapterStep;
import io.raftlessons.course.steps.SkipComment;
import io.raftlessons.course.steps.StepHistory;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Runs {@code ./lab raft skip}, which replaces the student's class by ours as it is after a step.
 * No work of the student changes before {@link EarlierWork} has a copy of it.
 */
final class SkipCommand {
  private final ChapterStep step;

  /** The lesson whose files change. */
  private final Lesson lesson;

  /** The package of the replaced classes. */
  private final String packageName;

  /** The texts of our classes, by the files that receive them. */
  private final Map<Path, String> ours = new TreeMap<>();

  /** The files of the lesson's other classes, which may not exist. */
  private final List<Path> otherClasses;

  private final StepHistory history;

  /** The word after {@code ./lab} that checks the class. */
  private final String checkCommand;

  SkipCommand(ChapterStep step) throws IOException {
    this.step = step;
    Optional<OwnClass> own = OwnClass.of(step.chapter());
    if (own.isPresent()) {
      lesson = lessonIn(step.chapter().directory());
      packageName = own.get().packageName();
      put(OurSteps.states(step).studentFilesAfter(step, packageName), own.get().file());
      otherClasses = List.of();
      history = own.get().history();
      checkCommand = own.get().command();
    } else {
      RaftLesson part = RaftLesson.of(OurSteps.goalOf(step));
      // Chapter 2 belongs to lesson 1, but only until lesson 2's MyRaft counts.
      boolean isInLesson1 = step.chapter().lesson() == 1 && RaftFiles.isInLesson1(part);
      Path main = isInLesson1 ? RaftFiles.mainFile(part) : RaftFiles.ownFile(part);
      packageName = isInLesson1 ? RaftLesson.FIRST_PACKAGE : part.packageName();
      lesson = lessonIn(isInLesson1 ? RaftLesson.FIRST_MODULE : part.directory());
      put(OurSteps.states(step).studentFilesAfter(step, packageName), main);
      otherClasses =
          part.parts().stream()
              .filter(other -> other != part)
              .flatMap(other -> other.classes().stream())
              .map(type -> main.resolveSibling("My" + type + ".java"))
              .toList();
      history = RaftHints.history(part);
      checkCommand = "raft";
    }
  }

  private static Lesson lessonIn(String directory) {
    return new Lesson(Lesson.current().directory().resolveSibling(directory));
  }

  private void put(Map<String, String> texts, Path main) {
    texts.forEach((name, text) -> ours.put(main.resolveSibling(name), text));
  }

  /**
   * Keeps the student's files, and writes ours.
   *
   * @throws CommandFailedException if a file cannot be read or written
   */
  void run(PrintStream out) {
    Set<Path> mine = new TreeSet<>();
    try {
      ours.keySet().stream().filter(file -> Files.exists(file, NOFOLLOW_LINKS)).forEach(mine::add);
      mine.addAll(new DependentFiles(lesson, ours).find(otherClasses));
      mine.forEach(SkipCommand::requireWritable);
      printCopies(keep(mine), out);
    } catch (IOException e) {
      throw new CommandFailedException(
          "cannot copy your files to earlier-work, so they stay as they are: " + e);
    }
    try {
      replace(mine, out);
    } catch (IOException e) {
      throw new CommandFailedException(
          "cannot write our files: "
              + e
              + ". Make sure that the folder is writable and the disk has space, and repeat this command");
    }
    out.println(
        "Our code is not your own work: before you hand it in, read docs/teach/assignment-rules.md.");
    out.println("If your editor still shows your own text, reload the file.");
    out.println("In " + lesson.name() + ", ./lab " + checkCommand + " shows what comes next.");
  }

  private static void requireWritable(Path file) {
    if (!Files.isRegularFile(file)
        || !Files.isWritable(file)
        || !Files.isWritable(file.resolveSibling(""))) {
      throw new CommandFailedException(
          "cannot replace %s, so your files stay as they are. It must be a writable file in a writable folder"
              .formatted(file));
    }
  }

  /**
   * Copies the files with work of the student, and returns the folder with the copy of each file.
   * If a file still has our text from an earlier skip, the student's work is in an earlier folder.
   */
  private Map<Path, EarlierWork> keep(Set<Path> mine) throws IOException {
    Map<Path, EarlierWork> copies = new TreeMap<>();
    Set<Path> changed = new TreeSet<>();
    for (Path file : mine) {
      if (isOurs(file)) {
        addEarlierCopies(file, copies);
      } else {
        changed.add(file);
      }
    }
    if (!changed.isEmpty()) {
      EarlierWork work = EarlierWork.keep(lesson, changed, "before-" + step.label());
      changed.forEach(file -> copies.put(file, work));
    }
    return copies;
  }

  /**
   * Adds the student's last version of a file, and the helpers that were removed with that file.
   */
  private void addEarlierCopies(Path file, Map<Path, EarlierWork> copies) throws IOException {
    for (EarlierWork work : EarlierWork.newestFirst(lesson)) {
      if (Files.isRegularFile(work.copyOf(file)) && !isOurs(work.copyOf(file))) {
        copies.put(file, work);
        work.originals().stream()
            .filter(Files::notExists)
            .forEach(helper -> copies.putIfAbsent(helper, work));
        return;
      }
    }
  }

  /** Returns whether a file has exactly the text that a skip has written. */
  private boolean isOurs(Path file) throws IOException {
    String text = TextFile.readString(file);
    String label = SkipComment.labelIn(text).orElse("");
    for (ChapterStep skipped : OurSteps.all()) {
      if (skipped.label().equals(label)) {
        return OurSteps.states(skipped).studentFilesAfter(skipped, packageName).containsValue(text);
      }
    }
    return false;
  }

  private void printCopies(Map<Path, EarlierWork> copies, PrintStream out) {
    if (copies.isEmpty()) {
      return;
    }
    List<String> folders =
        copies.values().stream().map(work -> work.folder().toString()).distinct().toList();
    out.println(
        "Your files are kept, with any work on later steps, in " + String.join(" and ", folders));
    out.println(
        "To get them back, type this in "
            + lesson.name()
            + ". It overwrites ours, and your later changes:");
    copies.forEach(
        (file, work) -> out.println("  cp " + shown(work.copyOf(file)) + " " + shown(file)));
    out.println();
  }

  private void replace(Set<Path> mine, PrintStream out) throws IOException {
    out.println(
        "You continue from our files after step " + step.label() + ", " + step.title() + ":");
    for (Map.Entry<Path, String> file : ours.entrySet()) {
      Path path = file.getKey();
      Files.createDirectories(path.resolveSibling(""));
      TextFile.writeString(path, file.getValue());
      out.println((mine.contains(path) ? "  replaced  " : "  created   ") + shown(path));
    }
    for (Path file : mine) {
      if (!ours.containsKey(file)) {
        Files.delete(file);
        out.println("  removed   " + shown(file));
      }
    }
    history.clear();
  }

  /** Returns a path as the student would type it in the lesson's directory. */
  private String shown(Path file) {
    Path home = lesson.directory();
    String path = (file.startsWith(home) ? home.relativize(file) : file).toString();
    return path.matches("[\\w./\\\\:-]+") ? path : "\"" + path + "\"";
  }
}
