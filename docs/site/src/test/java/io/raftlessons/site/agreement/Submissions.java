package io.raftlessons.site.agreement;

import io.raftlessons.course.Bug;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.TextFile;
import io.raftlessons.course.exercise.Assignment;
import io.raftlessons.course.steps.ChapterStep;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.lab.OurSteps;
import io.raftlessons.emptypage.lab.RaftLesson;
import io.raftlessons.emptypage.lab.StartingFiles;
import io.raftlessons.emptypage.lab.Variant;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Chooses the submissions on which the browser and the JVM must agree. */
public final class Submissions {
  /**
   * Contains a directory for each program or chapter, and in it a directory of files for each
   * submission. The name of a right solution begins with {@code right-}. The name of a wrong one
   * ends with the exercise or the stage that is graded.
   */
  private static final Path WRITTEN =
      Path.of("../docs/site/src/test/resources/io/raftlessons/site/agreement");

  private static final String MY_RAFT = "io/raftlessons/emptypage/MyRaft.java";

  /** The time limit of the shrinker would make a report depend on the speed of the machine. */
  private static final String FEW_SEEDS = "-Dgrade.seeds=5 -Dsim.shrink=false";

  private static final String NO_LONG_RUNS = " -Dgrade.short=true";

  /** Asks for the story of a wrong design. An open step would hide the moves of the checker. */
  private static final String STORY = "story ";

  /** A quick comparison takes one in this many known bugs. */
  private static final int BUGS_PER_SAMPLE = 3;

  /** A quick comparison takes one in this many designs for "your own Raft". */
  private static final int DESIGNS_PER_SAMPLE = 18;

  /** Whether to take all submissions with all tests, and not a sample that is graded quickly. */
  private final boolean all;

  public Submissions(boolean all) {
    this.all = all;
  }

  /** Returns the starter, the solution, the written submissions, empty methods and known bugs. */
  public List<Submission> ofLesson(Lesson lesson) throws IOException {
    StudentFiles files = new StudentFiles(lesson);
    List<Submission> chosen = new ArrayList<>();
    chosen.add(new Submission("starter", files.starters(), "", false));
    chosen.add(new Submission("solution", files.solution(), all ? "" : FEW_SEEDS, true));
    for (Path directory : list(WRITTEN.resolve("lesson-" + lesson.number()))) {
      Map<String, String> texts = files.solution();
      texts.putAll(read(directory));
      chosen.add(written(directory, texts, FEW_SEEDS));
    }
    for (Assignment exercise : Assignment.of(lesson)) {
      String id = exercise.id();
      chosen.add(
          new Submission("empty " + id, files.withEmpty(exercise), id + NO_LONG_RUNS, false));
    }
    List<Bug> bugs = files.bugs();
    for (int i = 0; i < bugs.size(); i += all ? 1 : BUGS_PER_SAMPLE) {
      Bug bug = bugs.get(i);
      Set<String> exercises = files.changedBy(bug);
      boolean whole = all || exercises.size() > 1 || i == 0;
      String arguments = whole ? FEW_SEEDS : exercises.iterator().next() + NO_LONG_RUNS;
      chosen.add(new Submission("bug " + bug.id(), files.with(bug), arguments, false));
    }
    return chosen;
  }

  /** Returns submissions for a chapter with stages. */
  public List<Submission> ofEmptyPage(RaftLesson lesson) throws IOException {
    List<Submission> chosen = lesson == RaftLesson.FIGURE_2 ? ofFigure2() : ofLaterLesson(lesson);
    if (all || !lesson.hasRaft()) {
      // These rows show how long our solution takes in each stage that the chapter introduces.
      Map<String, String> ours = new Variant(lesson, "plain", 0, false, List.of()).studentFiles();
      lesson.goals().stream()
          .filter(goal -> goal.lesson() == lesson.number())
          .map(goal -> Integer.toString(goal.number()))
          .forEach(stage -> chosen.add(new Submission("stage-" + stage, ours, stage, true)));
    }
    for (Goal goal : lesson.goals()) {
      if (RaftLesson.of(goal) == lesson) {
        chosen.addAll(unfinished(goal));
      }
    }
    return chosen;
  }

  /** Returns our solution after the steps of a stage. The sample has only first steps. */
  private List<Submission> unfinished(Goal goal) throws IOException {
    List<ChapterStep> steps = OurSteps.of(goal);
    List<Submission> chosen = new ArrayList<>();
    for (ChapterStep step : steps.subList(0, steps.size() - 1)) {
      if (all || step.number() == 1) {
        chosen.add(new Submission(step.id(), after(step), Integer.toString(goal.number()), false));
      }
    }
    return chosen;
  }

  /** Returns our solution after a step as the student's files, by their paths. */
  public static Map<String, String> after(ChapterStep step) throws IOException {
    RaftLesson lesson = RaftLesson.of(OurSteps.goalOf(step));
    Map<String, String> files = new TreeMap<>();
    OurSteps.studentFilesAfter(step)
        .forEach((name, text) -> files.put(lesson.packagePath() + "/" + name, text));
    return files;
  }

  /** Returns the chapter's variants, and in lesson 5 also the starter and the written classes. */
  private List<Submission> ofLaterLesson(RaftLesson lesson) throws IOException {
    List<Submission> chosen = new ArrayList<>();
    List<Variant> variants = Variant.of(lesson);
    List<Variant> wrong = variants.stream().filter(each -> each.failedStage() != 0).toList();
    // Equal stories show that both have made the same moves, and a right design takes longer.
    for (Variant variant : all ? variants : List.of(wrong.get(0))) {
      boolean right = variant.failedStage() == 0;
      String stage = right ? "" : STORY + variant.failedStage();
      chosen.add(new Submission(variant.name(), variant.studentFiles(), stage, right));
    }
    if (lesson.number() == 5) {
      Map<String, String> started = new TreeMap<>();
      Map<String, String> before = Map.of("MyRaft.java", ours(lesson.previous(), "Raft"));
      StartingFiles.of(lesson, before)
          .forEach((name, text) -> started.put(lesson.packagePath() + "/" + name, text));
      String stages = all ? "" : Integer.toString(lesson.goals().get(0).number());
      chosen.add(new Submission("starter", started, stages, false));
      for (Path directory :
          list(WRITTEN.resolve("raft-" + lesson.name().toLowerCase(Locale.ROOT)))) {
        Map<String, String> texts = new TreeMap<>(started);
        texts.putAll(read(directory));
        chosen.add(written(directory, texts, stages));
      }
    }
    return chosen;
  }

  /** Returns our class, such as PlainRaft, under the name of the student's class. */
  public static String ours(RaftLesson lesson, String kind) throws IOException {
    Path sources = Path.of("..", lesson.solutionDirectory());
    return lesson.asStudentsClass(TextFile.readString(sources.resolve("Plain" + kind + ".java")));
  }

  /** Returns the starter, the written submissions, and the designs that lesson 2 tests. */
  private List<Submission> ofFigure2() throws IOException {
    Path lesson = Lesson.all().get(1).directory();
    List<Submission> chosen = new ArrayList<>();
    String starter = TextFile.readString(lesson.resolve("src/exercise/java").resolve(MY_RAFT));
    chosen.add(new Submission("starter", Map.of(MY_RAFT, starter), "", false));
    for (Path directory : list(WRITTEN.resolve("raft"))) {
      chosen.add(written(directory, read(directory), ""));
    }
    for (String name : all ? List.of("InboxRaft", "WholeLogRaft") : List.of("InboxRaft")) {
      Path file = lesson.resolve("src/test/java").resolve(MY_RAFT).resolveSibling(name + ".java");
      String text = TextFile.readString(file).replace(name, "MyRaft");
      chosen.add(new Submission(name, Map.of(MY_RAFT, text), all ? "" : "2", true));
    }
    // The grader skips the assistant's walks, and must still notice what only a few walks do.
    String rarely = "if (currentTerm == 12 && me == 4) ";
    chosen.add(edited("rare-print", "", rarely + "System.out.println();", true));
    chosen.add(edited("rare-static-field", "static int count;", rarely + "count++;", false));
    chosen.add(
        edited(
            "static-field-that-each-walk-resets",
            "static boolean seen; { seen = false; }",
            "seen |= me == 4;",
            true));
    chosen.add(
        edited(
            "loop-after-initializer",
            "static int sum; static { while (sum < 3) sum++; }",
            "while (me >= 0) {}",
            false));
    List<Variant> designs = Variant.all();
    for (int i = 0; i < designs.size(); i += all ? 1 : DESIGNS_PER_SAMPLE) {
      Variant design = designs.get(i);
      boolean right = design.failedStage() == 0;
      int stage = right ? i / DESIGNS_PER_SAMPLE % 3 + 1 : design.failedStage();
      Map<String, String> files = Map.of(MY_RAFT, design.source("MyRaft"));
      String stages = all ? "" : Integer.toString(stage);
      chosen.add(new Submission(design.name(), files, right ? stages : STORY + stages, right));
    }
    return chosen;
  }

  /** Returns our Raft of lesson 2, with more members and a first statement in tick. */
  private static Submission edited(String name, String members, String statement, boolean right)
      throws IOException {
    String tick = "void tick() {";
    String text = ours(RaftLesson.FIGURE_2, "Raft").replace(tick, tick + statement);
    return new Submission(
        name,
        Map.of(MY_RAFT, text.substring(0, text.lastIndexOf('}')) + members + "}"),
        right ? "2" : "",
        right);
  }

  private static Submission written(Path directory, Map<String, String> files, String ifRight) {
    String name = String.valueOf(directory.getFileName());
    boolean right = name.startsWith("right-");
    return new Submission(name, files, right ? ifRight : name.replaceFirst(".*-", ""), right);
  }

  /** Reads the files of a directory. The path of a file follows from its package. */
  private static Map<String, String> read(Path directory) throws IOException {
    Map<String, String> files = new TreeMap<>();
    for (Path file : list(directory)) {
      String text = TextFile.readString(file);
      String inPackage = text.substring("package ".length(), text.indexOf(';'));
      files.put(inPackage.replace('.', '/') + "/" + file.getFileName(), text);
    }
    return files;
  }

  private static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.sorted().toList();
    }
  }
}
