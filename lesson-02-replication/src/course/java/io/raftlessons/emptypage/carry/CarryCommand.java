package io.raftlessons.emptypage.carry;

import io.raftlessons.course.UsageException;
import io.raftlessons.emptypage.lab.RaftLesson;
import io.raftlessons.emptypage.lab.RaftSubcommand;
import io.raftlessons.emptypage.lab.Variant;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs {@code ./lab raft carry}. */
public final class CarryCommand implements RaftSubcommand {
  private static final String USAGE =
      """
      Usage: ./lab carry [--since COMMIT] [FILE]

      For maintainers: repeats your edit of one PlainRaft.java or TunedRaft.java in the other copies,
      and in the variants, marks and tests that quote the edited lines.

        FILE            the edited copy, from the root of the repository or from this lesson.
                        The default is the PlainRaft.java of this lesson
        --since COMMIT  the last commit without the edit. The default is HEAD

      The command never overwrites an uncommitted change, so you can run it again. It lists each
      place that you must edit by hand, and then ends with exit code 1.
      """;

  @Override
  public String name() {
    return "carry";
  }

  @Override
  public boolean run(RaftLesson lesson, List<String> args, PrintStream out) throws IOException {
    if (args.stream().anyMatch(List.of("help", "-h", "--help")::contains)) {
      out.print(USAGE);
      return true;
    }
    List<String> rest = new ArrayList<>(args);
    String commit = "HEAD";
    int option = rest.indexOf("--since");
    if (option >= 0 && option + 1 < rest.size() && !rest.get(option + 1).startsWith("-")) {
      rest.remove(option);
      commit = rest.remove(option);
    }
    if (rest.size() > 1 || rest.stream().anyMatch(word -> word.startsWith("-"))) {
      throw new UsageException(
          "there is no command 'carry " + String.join(" ", args) + "'.\n" + USAGE.strip());
    }
    Path file =
        rest.isEmpty() ? Variant.solutionFiles(lesson.number()).get(0) : Path.of(rest.get(0));
    Path source = Files.exists(file) ? file.toAbsolutePath() : Variant.ROOT.resolve(file);

    EditCarrier carrier = new EditCarrier(new BaseCommit(Variant.ROOT, commit), out);
    List<String> problems = new ArrayList<>(carrier.carry(Variant.fromRoot(source.normalize())));
    problems.addAll(VariantCheck.problems(out));
    if (problems.isEmpty()) {
      out.println("All variants fit. Read 'git diff', format the sources, and run .ci/regenerate.");
    } else {
      out.printf(
          "%nEdit these places, and run the command again. The variants are in%nsrc/test/resources/emptypage of each lesson.%n%n");
      problems.forEach(problem -> out.println("* " + problem));
    }
    return problems.isEmpty();
  }
}
