package io.raftlessons.emptypage.carry;

import io.raftlessons.course.TextFile;
import io.raftlessons.course.UsageException;
import io.raftlessons.emptypage.lab.Variant;
import io.raftlessons.emptypage.why.SolutionFile;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Repeats the edit of one copy of {@code PlainRaft} in the other files of a clone.
 *
 * <p>The carrier applies the edit to the committed version of each file, and merges the result into
 * the working tree. Lines with uncommitted changes stay untouched, so the maintainer loses no work
 * and can run the command again.
 */
final class EditCarrier {
  private static final Pattern COPY =
      Pattern.compile(".*/src/main/java/.*/(Plain|Tuned)Raft\\.java");
  private static final Pattern TEST = Pattern.compile(".*/src/test/java/.*\\.java");
  private static final Pattern READS_SOLUTION =
      Pattern.compile("PlainRaft\\.java|plainRaft\\(|\\bVariant\\b|\\bWalkthrough\\b");

  private final BaseCommit base;
  private final PrintStream out;
  private final List<String> problems = new ArrayList<>();

  EditCarrier(BaseCommit base, PrintStream out) {
    this.base = base;
    this.out = out;
  }

  /**
   * Changes the files, and returns a message for each place that a person must edit.
   *
   * @param source the path of the edited copy, relative to the root of the repository
   */
  List<String> carry(String source) throws IOException {
    List<String> files = base.files().stream().filter(path -> Files.exists(file(path))).toList();
    List<String> copies = files.stream().filter(COPY.asMatchPredicate()).toList();
    if (!copies.contains(source)) {
      throw new UsageException(
          "'%s' is no copy of PlainRaft. Name one of these files:\n  %s"
              .formatted(source, String.join("\n  ", copies)));
    }
    String original = base.read(source);
    List<Hunk> edit = Hunk.between(original, current(source));
    if (edit.isEmpty()) {
      throw new UsageException(
          "%s is the same as in %s. If you have committed the edit, add --since COMMIT"
              .formatted(source, base.name()));
    }
    for (String copy : copies) {
      if (!copy.equals(source)) {
        carryToCopy(edit, original, copy);
      }
    }
    List<SolutionChange> changes = new ArrayList<>();
    for (int step = 1; step <= VariantCheck.STEPS; step++) {
      changes.add(carryToVariants(step));
    }
    for (String path : files) {
      if (TEST.matcher(path).matches() && READS_SOLUTION.matcher(current(path)).find()) {
        carryToTest(changes, path);
      }
    }
    return List.copyOf(problems);
  }

  private void carryToCopy(List<Hunk> edit, String original, String path) throws IOException {
    String committed = base.read(path);
    SolutionFile source = new SolutionFile("", original.lines().toList());
    SolutionFile copy = new SolutionFile(path, committed.lines().toList());
    List<Hunk> differences = Hunk.between(original, committed);
    List<Hunk> uncommitted = Hunk.between(committed, current(path));
    List<Hunk> fitting = new ArrayList<>();
    List<Hunk> misfits = new ArrayList<>();
    for (Hunk hunk : edit) {
      Hunk moved = hunk.after(differences);
      String method = source.method(Math.min(hunk.start() + 1, source.lines().size()));
      boolean isConstructor = Character.isUpperCase(method.charAt(0));
      if (differences.stream().noneMatch(hunk::overlaps)) {
        fitting.add(moved);
      } else if (!isConstructor && copy.linesOf(method).findAny().isEmpty()) {
        out.printf("skipped  %s: it has no method %s%n", path, method);
      } else if (moved.start() == moved.end()) {
        out.printf("skipped  %s: it lacks the edited lines of %s%n", path, method);
      } else if (uncommitted.stream().noneMatch(moved::overlaps)) {
        misfits.add(moved);
      }
    }
    merge(path, committed, Hunk.apply(fitting, committed));
    for (Hunk misfit : misfits) {
      problems.add(
          String.format(
              Locale.ROOT,
              "%s:%d: this copy has other code. Repeat the edit by hand if it applies there",
              path,
              misfit.after(Hunk.between(committed, current(path))).start() + 1));
    }
  }

  private SolutionChange carryToVariants(int step) throws IOException {
    String solution = Variant.fromRoot(Variant.solutionFiles(step).get(0));
    SolutionChange change = new SolutionChange(solution, base.read(solution), current(solution));
    for (String name : VariantCheck.files(step)) {
      String path = Variant.fromRoot(Variant.directory(step).resolve(name));
      String committed = base.read(path);
      merge(path, committed, change.inVariants(committed));
    }
    return change;
  }

  private void carryToTest(List<SolutionChange> changes, String path) throws IOException {
    String committed = base.read(path);
    String carried = committed;
    Set<String> lost = new TreeSet<>();
    for (SolutionChange change : changes) {
      carried = change.inTest(carried, lost::add);
    }
    merge(path, committed, carried);
    lost.stream()
        .filter(current(path)::contains)
        .forEach(
            quote ->
                problems.add(
                    path + ": a solution no longer has " + quote + ". Quote the new code"));
  }

  /**
   * Applies the difference between {@code committed} and {@code carried} to a file of the working
   * tree. Skips each hunk that overlaps an uncommitted change.
   */
  private void merge(String path, String committed, String carried) throws IOException {
    TextFile saved = TextFile.read(file(path));
    List<Hunk> uncommitted = Hunk.between(committed, saved.normalized());
    List<Hunk> missing = new ArrayList<>();
    for (Hunk hunk : Hunk.between(committed, carried)) {
      if (uncommitted.stream().anyMatch(own -> includes(own, hunk))) {
        continue;
      }
      Hunk moved = hunk.after(uncommitted);
      if (uncommitted.stream().noneMatch(hunk::overlaps)) {
        missing.add(moved);
      } else {
        out.printf(
            Locale.ROOT,
            "kept     %s:%d: your uncommitted change stays. Check that it includes the edit%n",
            path,
            moved.start() + 1);
      }
    }
    if (!missing.isEmpty()) {
      String text = Hunk.apply(missing, saved.normalized());
      saved.write(file(path), text.replace("\n", TextFile.lineEnd(saved.text())));
      out.println("changed  " + path);
    }
  }

  private static boolean includes(Hunk large, Hunk small) {
    return large.start() <= small.start()
        && small.end() <= large.end()
        && (small.lines().isEmpty()
            ? large.lines().isEmpty()
            : Collections.indexOfSubList(large.lines(), small.lines()) >= 0);
  }

  private String current(String path) throws IOException {
    return TextFile.readString(file(path));
  }

  private Path file(String path) {
    return base.root().resolve(path);
  }
}
