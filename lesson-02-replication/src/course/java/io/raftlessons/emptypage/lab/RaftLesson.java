package io.raftlessons.emptypage.lab;

import io.raftlessons.course.Chapter;
import io.raftlessons.emptypage.check.Goal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The classes that a student writes in one chapter, and the stages that grade them together. Each
 * lesson from 2 on has a Raft with 100 points. Lesson 5 also has the ingress and the archive, which
 * need no Raft and share 100 points of their own.
 */
public enum RaftLesson {
  FIGURE_2(2, "lesson-02-replication"),
  MEMBERS(3, "lesson-03-membership"),
  SNAPSHOTS(4, "lesson-04-snapshots"),
  STORE(5, "lesson-05-cluster"),
  INGRESS(5, "lesson-05-cluster"),
  ARCHIVE(5, "lesson-05-cluster");

  /** The module of lesson 1, whose Raft is graded as the first stage of lesson 2. */
  public static final String FIRST_MODULE = "lesson-01-election";

  /** The package of the student's classes in lesson 1. */
  public static final String FIRST_PACKAGE = "io.raftlessons.emptypage.lesson1";

  /** The directory of our solution of lesson 1, relative to the repository. */
  static final String FIRST_SOLUTION_DIRECTORY =
      FIRST_MODULE + "/src/main/java/io/raftlessons/emptypage/lesson1";

  /** The points of a stage that an earlier lesson has introduced. */
  private static final int EARLIER_STAGE_POINTS = 10;

  private final int number;
  private final String directory;

  RaftLesson(int number, String directory) {
    this.number = number;
    this.directory = directory;
  }

  /** Returns the Raft of the lesson with a number from 2 to 5. */
  public static RaftLesson numbered(int number) {
    return values()[number - FIGURE_2.number];
  }

  /** Returns the Rafts of lessons 2 to 5. */
  public static List<RaftLesson> rafts() {
    return Stream.of(values()).filter(RaftLesson::hasRaft).toList();
  }

  /** Returns the chapter that introduces a stage. */
  public static RaftLesson of(Goal goal) {
    return switch (goal) {
      case INGRESS -> INGRESS;
      case ARCHIVE -> ARCHIVE;
      default -> numbered(goal.lesson());
    };
  }

  /** Returns all chapters of this lesson, with its Raft first. */
  public List<RaftLesson> parts() {
    return Stream.of(values()).filter(part -> part.number == number).toList();
  }

  public boolean hasRaft() {
    return compareTo(STORE) <= 0;
  }

  /**
   * Returns the names of the classes without their prefix, the main class first. The student's
   * classes begin with "My", and ours with "Plain".
   */
  public List<String> classes() {
    return switch (this) {
      case STORE -> List.of("Raft", "Store");
      case INGRESS -> List.of("Ingress");
      case ARCHIVE -> List.of("Archive");
      default -> List.of("Raft");
    };
  }

  /** Returns the simple name of the student's main class, such as {@code MyRaft}. */
  public String mainClass() {
    return "My" + classes().get(0);
  }

  /** Returns the name of the score in a report. */
  public String title() {
    return "Your own " + (hasRaft() ? "Raft" : name().toLowerCase(Locale.ROOT));
  }

  /** Returns the path, in the lesson's directory, of the first chapter about these classes. */
  public String chapter() {
    return (this == FIGURE_2 ? Chapter.LOG : Chapter.ofStage(goals().get(0).number())).file();
  }

  public int number() {
    return number;
  }

  /** Returns the name of the lesson's Maven module. */
  public String directory() {
    return directory;
  }

  /** Returns the package of the student's classes. */
  public String packageName() {
    return "io.raftlessons.emptypage" + (this == FIGURE_2 ? "" : ".lesson" + number);
  }

  /** Returns the directory of the {@linkplain #packageName package} below a source root. */
  public String packagePath() {
    return packageName().replace('.', '/');
  }

  /** Returns the package of our solution. From lesson 3 on, it is also the student's package. */
  public String solutionPackage() {
    return "io.raftlessons.emptypage.lesson" + number;
  }

  /** Returns the directory of our solution, relative to the repository. */
  public String solutionDirectory() {
    return directory + "/src/main/java/" + solutionPackage().replace('.', '/');
  }

  /** Returns the source of one of our classes, moved to the student's package. */
  String inStudentsPackage(String ours) {
    return ours.replace("package " + solutionPackage() + ";", "package " + packageName() + ";");
  }

  /** Returns the source of one of our classes, with the student's package and class name. */
  public String asStudentsClass(String ours) {
    return inStudentsPackage(ours).replaceAll("Plain(Raft|Store|Ingress|Archive)", "My$1");
  }

  /** Returns the lesson whose solution this lesson starts from. Lesson 2 has none. */
  public RaftLesson previous() {
    return numbered(number - 1);
  }

  public boolean hasStore() {
    return this == STORE;
  }

  /** Returns the stages in the order of grading: first those of this lesson, then earlier ones. */
  public List<Goal> goals() {
    List<Goal> goals = new ArrayList<>();
    List<Goal> all = List.of(Goal.values());
    all.stream().filter(goal -> of(goal) == this).forEach(goals::add);
    all.stream().filter(goal -> hasRaft() && goal.lesson() < number).forEach(goals::add);
    return goals;
  }

  /** Returns the stage with a number, such as "2", or all stages for "". Empty for other text. */
  public List<Goal> goals(String stage) {
    return goals().stream()
        .filter(goal -> stage.isEmpty() || stage.equals("" + goal.number()))
        .toList();
  }

  /** Returns the points that a stage is worth in this lesson. */
  public int points(Goal goal) {
    return goal.lesson() == number ? goal.points() : EARLIER_STAGE_POINTS;
  }
}
