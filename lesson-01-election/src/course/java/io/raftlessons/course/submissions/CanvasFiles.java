package io.raftlessons.course.submissions;

import io.raftlessons.course.RefusedFilesException;
import io.raftlessons.course.exercise.SourceFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Divides files with names in the pattern of Canvas into submissions. The pattern proves nothing:
 * {@code lab_2_1001_ann.zip} and {@code lab_2_1002_bob.zip} look like two uploads of a student
 * named "lab". So this class also consults the roster and the contents of the files.
 */
final class CanvasFiles {
  /**
   * Matches a name such as {@code doejane_LATE_1234_5678_MyElection.java}. In this example, 1234 is
   * the id of the student, and 5678 is the id of the file.
   */
  private static final Pattern NAME =
      Pattern.compile("(?<name>.+?)(?:_LATE)?_(?<id>\\d+)_\\d+_(?<upload>.+)");

  /** A number with fewer digits may be the number of an assignment instead of a student's id. */
  private static final int MIN_ID_DIGITS = 3;

  /** The student that a file's name suggests. */
  private record Owner(String name, String id) {
    String submission() {
      return name + "_" + id;
    }

    /** Accepts a short id beside one of the same length, as in a new installation of Canvas. */
    boolean mayBeClassmateOf(Owner other) {
      boolean isPlausibleId = id.length() >= MIN_ID_DIGITS || id.length() == other.id.length();
      return isPlausibleId && !name.equals(other.name) && !id.equals(other.id);
    }
  }

  private final Roster roster;
  private final Map<Owner, List<Path>> filesByOwner = new LinkedHashMap<>();

  CanvasFiles(Roster roster) {
    this.roster = roster;
  }

  /** Adds a file if its name has the pattern of Canvas, and returns whether it has. */
  boolean add(Path file) {
    Matcher name = NAME.matcher(FileNames.of(file));
    if (Files.isDirectory(file) || !name.matches()) {
      return false;
    }
    Owner owner = new Owner(name.group("name"), name.group("id"));
    filesByOwner.computeIfAbsent(owner, first -> new ArrayList<>()).add(file);
    return true;
  }

  /** Returns the names of two files that look like the code of two students; otherwise nothing. */
  static List<String> ofTwoStudents(List<String> names) {
    Map<Owner, String> examples = new LinkedHashMap<>();
    for (String file : names) {
      Matcher name = NAME.matcher(file);
      if (name.matches() && (file.endsWith(".java") || SubmittedFiles.isZip(file))) {
        Owner owner = new Owner(name.group("name"), name.group("id"));
        for (Map.Entry<Owner, String> other : examples.entrySet()) {
          if (owner.mayBeClassmateOf(other.getKey())) {
            return List.of(other.getValue(), file);
          }
        }
        examples.putIfAbsent(owner, file);
      }
    }
    return List.of();
  }

  List<SubmissionFolder.Entry> submissions() throws IOException {
    List<SubmissionFolder.Entry> submissions = new ArrayList<>();
    for (Map.Entry<Owner, List<Path>> owned : filesByOwner.entrySet()) {
      submissions.addAll(submissionsOf(owned.getKey(), owned.getValue()));
    }
    return submissions;
  }

  private List<SubmissionFolder.Entry> submissionsOf(Owner owner, List<Path> files)
      throws IOException {
    long ownersInRoster =
        files.stream()
            .map(FileNames::of)
            .map(roster::rowsOf)
            .filter(rows -> !rows.isEmpty())
            .distinct()
            .count();
    // In an export, a roster may name one file in place of all files of that student.
    if (ownersInRoster > 1 || (ownersInRoster == 1 && !isInAnExport(owner, files))) {
      return dividedByRoster(owner, files);
    }
    if (files.size() == 1 || !roster.rowsOf(owner.submission()).isEmpty()) {
      return List.of(together(owner, files, ""));
    }
    if (isInAnExport(owner, files) || !overlap(files)) {
      String names = String.join(", ", files.stream().map(FileNames::of).toList());
      String guess =
          "graded together, because the names look like one student's files from Canvas: ";
      return List.of(together(owner, files, guess + names));
    }
    return files.stream().map(file -> alone(owner, file)).toList();
  }

  /** Keeps files together only if the roster gives them to the same students. */
  private List<SubmissionFolder.Entry> dividedByRoster(Owner owner, List<Path> files) {
    List<SubmissionFolder.Entry> submissions = new ArrayList<>();
    Map<Set<Map<String, String>>, List<Path>> filesByStudents = new LinkedHashMap<>();
    for (Path file : files) {
      Set<Map<String, String>> students = roster.rowsOf(FileNames.of(file));
      if (students.stream().anyMatch(GradeImports::isKnown)) {
        filesByStudents.computeIfAbsent(students, first -> new ArrayList<>()).add(file);
      } else {
        submissions.add(alone(owner, file));
      }
    }
    for (List<Path> shared : filesByStudents.values()) {
      submissions.add(new SubmissionFolder.Entry(FileNames.of(shared.get(0)), shared, Map.of()));
    }
    return submissions;
  }

  private SubmissionFolder.Entry together(Owner owner, List<Path> files, String guess) {
    // A number that occurs with several names, as in ann_2 and bob_2, is not the id of a student.
    long owners = filesByOwner.keySet().stream().map(Owner::id).filter(owner.id()::equals).count();
    Map<String, String> student =
        owners == 1 ? Map.of("Student", owner.name(), "ID", owner.id()) : Map.of();
    return new SubmissionFolder.Entry(owner.submission(), files, student, guess);
  }

  private static SubmissionFolder.Entry alone(Owner owner, Path file) {
    String guess = "graded alone, and not as a file of the Canvas student " + owner.submission();
    return new SubmissionFolder.Entry(FileNames.of(file), List.of(file), Map.of(), guess);
  }

  /**
   * Returns whether the folder looks like an export, which has many names with a few files each. A
   * naming scheme of a course has one name with many files of the same type.
   */
  private boolean isInAnExport(Owner owner, List<Path> files) {
    long names = filesByOwner.keySet().stream().map(Owner::name).distinct().count();
    List<String> extensions = files.stream().map(CanvasFiles::extension).toList();
    return filesByOwner.keySet().stream().anyMatch(owner::mayBeClassmateOf)
        && extensions.stream().allMatch(each -> Collections.frequency(extensions, each) <= names);
  }

  private static String extension(Path file) {
    String name = FileNames.of(file);
    return name.contains(".") ? name.substring(name.lastIndexOf('.')) : "";
  }

  /** Returns whether two uploads have the same name, or two zip files may hold the same class. */
  private static boolean overlap(List<Path> files) throws IOException {
    Set<String> uploads = new HashSet<>();
    files.forEach(file -> uploads.add(NAME.matcher(FileNames.of(file)).replaceFirst("${upload}")));
    List<Path> zips = files.stream().filter(file -> SubmittedFiles.isZip(file.toString())).toList();
    return uploads.size() < files.size() || (zips.size() > 1 && mayShareAClass(zips));
  }

  private static boolean mayShareAClass(List<Path> zips) throws IOException {
    Set<String> seen = new HashSet<>();
    for (Path zip : zips) {
      List<String> classes;
      try {
        classes =
            SubmittedFiles.read(List.of(zip)).javaFiles().stream()
                .map(SourceFile::pathInSources)
                .toList();
      } catch (RefusedFilesException damaged) {
        return true; // The grading reports the damage.
      }
      if (!Collections.disjoint(seen, classes)) {
        return true;
      }
      seen.addAll(classes);
    }
    return false;
  }
}
