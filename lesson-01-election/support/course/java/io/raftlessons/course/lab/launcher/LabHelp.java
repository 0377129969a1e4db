package io.raftlessons.course.lab.launcher;

import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Answers {@code ./lab help} and {@code ./lab COMMAND --help} without a build. */
final class LabHelp {
  /** The list of all commands. The character # stands for the number of the lesson. */
  private static final String USAGE =
      """
      Usage: ./lab [COMMAND]

        ./lab                  shows your progress and your next step, and grades this lesson's exercises
        ./lab raft             checks your own Raft, ingress and archive. ./lab raft --help says more
        ./lab watch raft       does so whenever you save a file, until you press Ctrl-C
        ./lab hint             prints the next of three hints for your open step. The last has our lines
        ./lab hint raft 4.2    prints the next hint for chapter 4, step 2, even if that step is not open
        ./lab raft skip 4.2    gives you our files as they are after that step, and keeps a copy of yours
        ./lab raft story 1     tells a counterexample of stage 1, even while a step is open
        ./lab network          checks your MyNetwork of chapter 3
        ./lab storage          checks your MyStorage of chapter 7
        ./lab snapshot-file    checks your MySnapshotFile of chapter 10
        ./lab watch storage    checks one of these three classes whenever you save a file
        ./lab hint storage [2] prints a hint for the open step of such a class, or for its step 2

      The exercises, which are the second pass:

        ./lab #.3              says which method to write in exercise #.3, and then grades it
        ./lab start #.3        puts this method into your file. start --all adds those of all exercises
        ./lab solution #.3     prints the reference's method when yours passes, or with --now
        ./lab watch [#.3]      grades again whenever you save a file, until you press Ctrl-C
        ./lab debug [#.3]      waits for a debugger before it grades
        ./lab duplicateVotesCountOnce
                               runs only this graded test, and shows all that your code printed
        ./lab hint #.3         prints the next of three hints
        ./lab bug E10          puts a known bug into the reference and shows the first test that fails
        ./lab bug E10 --all    runs every test that detects the bug, and shows each failure in full
        ./lab bug E10 --diff   also shows the changed lines. Warning: they may solve an exercise
        ./lab hunt             runs your own tests (My...Test.java) against all bugs of this lesson
        ./lab trace figure8    makes a page that shows a scenario step by step, and opens it
        ./lab play             opens a page on which you steer the servers by hand, and explains it
        ./lab play figure8     plays a scenario, and you continue it. A number plays random steps
        ./lab play my.script   plays a script file in the lesson's directory or in your working directory
        ./lab play --mine      plays with your servers, and --bug E10 with servers that have this bug
        ./lab reference VotingTest
                               runs a test on the reference
        ./lab help             prints this text. ./lab COMMAND --help explains one command

      For instructors:

        ./lab grade FOLDER     grades all submissions in a folder
        ./lab gradescope       writes the autograder for Gradescope
        ./lab zoo [E10]        checks that the tests that a known bug names detect it
        ./lab matrix [E10]     runs all graded tests and the simulation with each known bug

      You write the files in src/exercise/java.
      """;

  private static final String EXIT_CODES =
      """
      The exit code is 0 if nothing failed, 1 if a class is unfinished, a test failed or your files
      do not compile, and 2 if the command is wrong. In bug and hunt, tests are meant to fail,
      and do not change the exit code.
      """;

  private LabHelp() {}

  /** Returns the help text that a command asks for. {@code ./lab raft} prints its own help. */
  static Optional<String> requestedBy(LabCommand typed) {
    List<String> words = typed.words();
    boolean hasFlag = words.contains("--help") || words.contains("-h");
    if (!typed.name().equals("help") && (!hasFlag || words.contains("raft"))) {
      return Optional.empty();
    }
    String name = typed.word(typed.name().equals("help") ? 1 : 0);
    return Optional.of(
        InstructorCommand.named(name)
            .map(InstructorCommand::help)
            .orElseGet(() -> usage(name) + EXIT_CODES)
            .replace("#", LabCommand.number(typed.lesson())));
  }

  /** Returns the entries of one command in the list, or the whole list if it has no such entry. */
  private static String usage(String name) {
    String entries =
        Pattern.compile("(?m)^  \\./lab " + Pattern.quote(name) + " .*\n(   .*\n)*")
            .matcher(USAGE)
            .results()
            .map(MatchResult::group)
            .collect(Collectors.joining());
    return name.isEmpty() || entries.isEmpty() ? USAGE : "Usage:\n\n" + entries + "\n";
  }
}
