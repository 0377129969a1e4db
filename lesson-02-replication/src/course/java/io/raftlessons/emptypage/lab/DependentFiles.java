package io.raftlessons.emptypage.lab;

import io.raftlessons.course.DoesNotCompileException;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.StudentImplementation;
import io.raftlessons.course.TextFile;
import io.raftlessons.course.compiler.MutantCompiler;
import io.raftlessons.course.exercise.OwnClass;
import io.raftlessons.course.exercise.OwnRaftFiles;
import io.raftlessons.course.exercise.SourceFile;
import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the student's files that cannot stay when our classes replace the student's: the helpers,
 * and each file beside them that would no longer compile. Such a file would stop the build.
 */
final class DependentFiles {
  private final OwnRaftFiles rule;

  /** The texts of our classes, by the files that receive them. */
  private final Map<Path, String> ours;

  /** All Java files of the student in the lesson, before any of them is replaced. */
  private final Map<Path, SourceFile> all = new TreeMap<>();

  DependentFiles(Lesson lesson, Map<Path, String> ours) throws IOException {
    rule = new OwnRaftFiles(lesson.number());
    this.ours = ours;
    Path root = StudentImplementation.root(lesson);
    if (Files.isDirectory(root)) {
      try (Stream<Path> files = Files.walk(root, FileVisitOption.FOLLOW_LINKS)) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          if (SourceFile.nameOf(file.toString()).isPresent()) {
            all.put(file, new SourceFile(file.toString(), TextFile.readString(file)));
          }
        }
      }
    }
  }

  /**
   * Returns the files that must go.
   *
   * @param otherClasses the files of the lesson's other classes, which stay with their helpers
   */
  Set<Path> find(List<Path> otherClasses) throws IOException {
    Set<Path> staying = withHelpers(existing(otherClasses));
    staying.addAll(ours.keySet());
    Set<Path> leaving = helpers();
    leaving.removeAll(staying);
    leaving.removeAll(usedByExercises());

    List<Path> others = new ArrayList<>(all.keySet());
    others.removeIf(file -> staying.contains(file) || leaving.contains(file));
    List<Path> broken = new ArrayList<>();
    for (Path file : others) {
      if (uses(file, ours.keySet()) && !compilesBesideOurs(file)) {
        broken.add(file);
      }
    }
    do {
      leaving.addAll(broken);
      others.removeAll(broken);
      broken = others.stream().filter(file -> uses(file, leaving)).toList();
    } while (!broken.isEmpty());
    return leaving;
  }

  /**
   * Returns the files of the replaced classes and of their helpers. Includes a file that is named
   * like a type in our class, which lab takes for a helper.
   */
  private Set<Path> helpers() throws IOException {
    List<SourceFile> classes = new ArrayList<>();
    ours.forEach((file, text) -> classes.add(new SourceFile(file.toString(), text)));
    if (classes.stream().anyMatch(OwnClass::isUngraded)) {
      return new TreeSet<>(); // The classes of chapters 3, 7 and 10 have only one file each.
    }
    classes.addAll(existing(ours.keySet()));
    return withHelpers(classes);
  }

  /** Returns the student's files of the exercises, and the helpers of those files. */
  private Set<Path> usedByExercises() throws IOException {
    Set<Path> files = new TreeSet<>();
    for (SourceFile exercise : all.values()) {
      if (OwnRaftFiles.isInPackageOfExercises(exercise)) {
        // Unlike MyRaft, an exercise must name the lesson's package to use a class of it.
        boolean namesPackage = exercise.text().contains(rule.packagePath().replace('/', '.'));
        List<SourceFile> visible =
            all.values().stream()
                .filter(file -> namesPackage || !rule.isOfThisLesson(file))
                .toList();
        rule.usedBy(exercise, visible).forEach(file -> files.add(Path.of(file.path())));
      }
    }
    return files;
  }

  private List<SourceFile> existing(Collection<Path> files) {
    return all.values().stream().filter(file -> files.contains(Path.of(file.path()))).toList();
  }

  private Set<Path> withHelpers(List<SourceFile> classes) throws IOException {
    Set<Path> files = new TreeSet<>();
    for (SourceFile main : classes) {
      rule.usedBy(main, List.copyOf(all.values())).forEach(file -> files.add(Path.of(file.path())));
    }
    return files;
  }

  /** Returns whether a file lies beside one of some classes, and contains that class's name. */
  private boolean uses(Path file, Set<Path> classes) {
    String text = existing(List.of(file)).get(0).text();
    return classes.stream()
        .filter(used -> used.resolveSibling("").equals(file.resolveSibling("")))
        .map(used -> String.valueOf(used.getFileName()).replace(".java", ""))
        .anyMatch(
            name -> Pattern.compile("\\b" + Pattern.quote(name) + "\\b").matcher(text).find());
  }

  private boolean compilesBesideOurs(Path file) throws IOException {
    Map<String, String> texts = new TreeMap<>();
    ours.forEach((path, text) -> texts.put(String.valueOf(path.getFileName()), text));
    existing(List.of(file)).forEach(source -> texts.putIfAbsent(source.name(), source.text()));
    try (MutantCompiler compiler = new MutantCompiler()) {
      compiler.compile(texts, DoesNotCompileException::new);
      return true;
    } catch (DoesNotCompileException broken) {
      return false;
    }
  }
}
