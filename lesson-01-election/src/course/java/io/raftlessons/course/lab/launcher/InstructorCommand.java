package io.raftlessons.course.lab.launcher;

import io.raftlessons.course.lab.launcher.InstructorOption.Value;
import java.io.File;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The syntax and the help text of a command of {@code ./lab} for instructors. The launcher checks
 * the arguments before the first build, when no library for command lines is available.
 */
public final class InstructorCommand {
  private static final String FOLDER = "FOLDER";
  private static final List<InstructorCommand> ALL =
      List.of(
          new InstructorCommand(
              "grade",
              FOLDER,
              """
              Grades all submissions in a folder for this lesson. A submission is a directory, a zip file, or
              the files of one student from Moodle or Canvas. The results replace the contents of target/grades
              in the lesson. Without --track, the grade is the score that the submissions have worked on.
              A relative path starts at your working directory. See docs/teach/grading.md.
              """,
              "0 if every submission was graded, even with 0 points, 1 if the grader failed",
              InstructorOption.ROSTER,
              InstructorOption.TRACK,
              InstructorOption.FIRST_SEED,
              InstructorOption.SEEDS,
              InstructorOption.SECONDS,
              InstructorOption.TEST_SECONDS,
              InstructorOption.HEAP),
          new InstructorCommand(
              "gradescope",
              "",
              """
              Writes target/gradescope.zip in this lesson, which is the autograder that you upload to
              Gradescope. The option --track is required. See docs/teach/grading.md.
              """,
              "0 if the file was written, 1 if writing failed",
              InstructorOption.TRACK),
          new InstructorCommand(
              "zoo",
              "[BUG]",
              """
              Checks that the tests that a known bug names pass on the reference and fail with the bug.
              Without an id such as E10, the command checks all bugs of this lesson. See docs/reference/bug-zoo.md.
              """,
              "0 if every test detects its bug, 1 if a check failed",
              InstructorOption.QUICK),
          new InstructorCommand(
              "matrix",
              "[BUG]",
              """
              Runs all graded tests and the simulation with a known bug. Without an id such as E10, the
              command runs all bugs of this lesson, which takes some minutes. See docs/reference/bug-zoo.md.
              """,
              "0 if the tests and the simulation detect every bug, 1 if a check failed"));

  private final String name;

  /** The only argument that is not an option, as the help shows it; "" if there is none. */
  private final String operand;

  private final String description;
  private final String exitCodes;
  private final List<InstructorOption> options;

  private InstructorCommand(
      String name,
      String operand,
      String description,
      String exitCodes,
      InstructorOption... options) {
    this.name = name;
    this.operand = operand;
    this.description = description;
    this.exitCodes = exitCodes;
    this.options = List.of(options);
  }

  public static Optional<InstructorCommand> named(String name) {
    return ALL.stream().filter(command -> command.name.equals(name)).findFirst();
  }

  /** Returns whether this command has an option such as {@code --track}. */
  public boolean hasOption(String flag) {
    return option(flag).isPresent();
  }

  private Optional<InstructorOption> option(String word) {
    return options.stream()
        .filter(option -> option.flag().equals(word) || option.javaOption.equals(word))
        .findFirst();
  }

  String help() {
    return "Usage: ./lab %s%s\n\n%s\n%sThe exit code is %s,\nand 2 if the command is wrong.\n"
        .formatted(
            (name + " " + operand).strip(),
            options.isEmpty() ? "" : " [OPTIONS]",
            description,
            options.isEmpty()
                ? ""
                : options.stream().map(InstructorOption::help).collect(Collectors.joining()) + "\n",
            exitCodes);
  }

  /**
   * Returns the command with system properties in place of its options, and with absolute paths.
   *
   * @param directory the user's working directory
   * @throws LaunchException if an argument is wrong or missing
   */
  LabCommand translate(LabCommand typed, File directory) {
    List<String> properties = new ArrayList<>();
    List<String> words = new ArrayList<>(List.of(name));
    ArrayDeque<String> left = new ArrayDeque<>(typed.options());
    left.addAll(typed.words().subList(1, typed.words().size()));
    while (!left.isEmpty()) {
      String arg = left.remove();
      String[] parts = arg.split("=", 2);
      InstructorOption option = option(parts[0]).orElse(null);
      if (option != null) {
        String value = parts.length == 2 ? parts[1] : nextValue(option, left);
        option.check(value);
        if (option.value == Value.FILE) {
          value = existing(directory, value, File::isFile, "file");
        }
        properties.add(option.javaOption + "=" + value);
      } else if (typed.options().contains(arg)) {
        properties.add(arg);
      } else if (arg.isEmpty() || arg.startsWith("-") || operand.isEmpty() || words.size() > 1) {
        throw new LaunchException(
            "unexpected '%s'. ./lab %s --help lists the arguments".formatted(arg, name));
      } else {
        words.add(
            operand.equals(FOLDER) ? existing(directory, arg, File::isDirectory, "folder") : arg);
      }
    }
    if (operand.equals(FOLDER) && words.size() == 1) {
      throw new LaunchException(
          "name the folder with the submissions: ./lab grade FOLDER. To grade your own files, run ./lab raft, or ./lab for the exercises");
    }
    return new LabCommand(typed.lesson(), properties, words);
  }

  private static String nextValue(InstructorOption option, ArrayDeque<String> left) {
    if (option.value == Value.NONE) {
      return "true";
    }
    return left.isEmpty() ? "" : left.remove();
  }

  /** Uses {@link File}, because on Windows a {@code Path} rejects characters that users type. */
  private static String existing(File directory, String path, Predicate<File> exists, String kind) {
    File file = new File(path).isAbsolute() ? new File(path) : new File(directory, path);
    if (!exists.test(file)) {
      String advice =
          CommandWords.isSubjectOrNumber(path) ? ". To grade your own code, run ./lab " + path : "";
      throw new LaunchException("there is no " + kind + " " + file + advice);
    }
    return file.getPath();
  }
}
