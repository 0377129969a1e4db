package io.raftlessons.emptypage.lab;

import static io.raftlessons.emptypage.lab.SolutionRules.MY_RAFT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.UsageException;
import io.raftlessons.course.exercise.Hints;
import io.raftlessons.course.lab.LessonCommand;
import io.raftlessons.course.play.PlayCommand;
import io.raftlessons.course.play.PlayServer;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Story;
import io.raftlessons.emptypage.check.Verdict;
import io.raftlessons.emptypage.run.RunCommand;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Runs {@code ./lab raft}. */
public final class RaftCommand implements LessonCommand {
  static final String PACKAGE = "io/raftlessons/emptypage";
  private static final String USAGE =
      """
      Usage: ./lab raft [1|2|3|run]

        ./lab raft         grades MyRaft in three stages, up to the first one that fails
        ./lab raft 1       grades one stage: 1 elections, 2 replication, 3 crashes
        ./lab hint raft 1  prints the next of three hints for a stage
        ./lab play raft    opens the story of the last failure with your servers
        ./lab raft run     runs MyRaft in three processes. ./lab raft run --help says more
        ./lab watch raft   grades again whenever you save a file
      """;

  private final StoryFile lastStory;

  public RaftCommand() {
    this(Path.of("target", "stories", "raft.script"));
  }

  RaftCommand(Path lastStory) {
    this.lastStory = new StoryFile(lastStory.toString());
  }

  @Override
  public String name() {
    return "raft";
  }

  @Override
  public boolean run(List<String> args, PrintStream out) throws IOException, InterruptedException {
    String first = args.isEmpty() ? "" : args.get(0);
    if (List.of("help", "-h", "--help").contains(first)) {
      out.print(USAGE);
      return true;
    }
    if (first.equals("run")) {
      return new RunCommand(args.subList(1, args.size())).run(RaftCommand::compile);
    }
    if (args.size() > 1 || !first.matches("[123]?")) {
      throw new UsageException(
          "there is no stage '" + String.join(" ", args) + "'.\n" + USAGE.strip());
    }
    Map<String, byte[]> classes = compile();
    if (classes.values().stream().anyMatch(RaftCommand::usesOurSolution)) {
      throw new UsageException("your class uses PlainRaft, which is our solution. Write your own");
    }
    UnrepeatableCalls.in(classes.values()).forEach(out::println);
    LoadedSolution solution = new LoadedSolution(new RaftClass(MY_RAFT, classes));
    lastStory.delete();
    Grading grading = new Grading(Goal.named(first), out::println);
    grading.grade(solution);
    Optional<Verdict> told = grading.told();
    Optional<Story> story = told.flatMap(Verdict::story).filter(found -> !found.moves().isEmpty());
    if (story.isPresent()) {
      lastStory.write(told.orElseThrow().goal(), story.get());
    }
    if (!grading.passed()) {
      out.println(
          "For a hint: ./lab hint raft "
              + grading.verdicts().get(grading.verdicts().size() - 1).goal().number());
    }
    return grading.passed();
  }

  @Override
  public String hint(List<String> args, Hints hints) throws IOException {
    String stage = String.join(" ", args);
    if (!stage.matches("[123]")) {
      throw new UsageException("name a stage from 1 to 3, as in ./lab hint raft 1");
    }
    Goal goal = Goal.named(stage).get(0);
    return hints.next(Lesson.current(), hintsName(goal), "Stage " + stage + ": " + goal.title());
  }

  /** Returns the name of the file in {@code src/hints} for a stage, without its extension. */
  public static String hintsName(Goal goal) {
    return "raft-" + goal.number();
  }

  private static boolean usesOurSolution(byte[] classFile) {
    return new String(classFile, ISO_8859_1).contains(PACKAGE + "/PlainRaft");
  }

  /** Plays a story by its path. The name {@code raft} means the last story, or else a free play. */
  @Override
  public Optional<PlayServer> play(String name, int port) throws IOException {
    StoryFile story = name.equals(name()) ? lastStory : new StoryFile(name);
    Optional<Goal> goal = story.goal();
    if (goal.isEmpty() && !name.equals(name())) {
      return Optional.empty();
    }
    System.setProperty("raft.impl", "mine"); // the page says whose servers it shows
    StoryPlay play =
        new StoryPlay(
            new RaftClass(MY_RAFT, compile()).implementation(), goal.orElse(Goal.REPLICATION));
    return Optional.of(PlayCommand.start(play, goal.isPresent() ? story.name() : "", port));
  }

  private static Map<String, byte[]> compile() throws IOException {
    return RaftFiles.compile(RaftFiles.currentLesson());
  }
}
