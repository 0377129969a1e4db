package io.raftlessons.site.pages;

import io.raftlessons.course.Chapter;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.TextFile;
import io.raftlessons.course.exercise.Assignment;
import io.raftlessons.course.exercise.ExerciseMethod;
import io.raftlessons.course.exercise.Hints;
import io.raftlessons.course.exercise.TypedMembers;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.lab.LessonStep;
import io.raftlessons.emptypage.lab.RaftCommand;
import io.raftlessons.emptypage.lab.RaftLesson;
import io.raftlessons.emptypage.lab.Variant;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * An exercise of a lesson, or a stage of "your own Raft".
 *
 * @param id the argument that grades the task, such as {@code 1.2}, or {@code 2} for a stage
 * @param name the name in a sentence, such as "Exercise 1.2" or "Stage 2"
 * @param text the path of the Markdown file that describes the task
 * @param heading the beginning of the task's heading in that file, if the file has such a heading
 * @param given the paths of the source files that the student needs to read
 * @param steps the steps of a stage; empty for an exercise, and for a stage of an earlier lesson
 * @param details the hints, the methods, and the data that only an exercise or only a stage has
 */
record Task(
    String id,
    String name,
    String title,
    String text,
    String heading,
    List<String> given,
    List<StageStep> steps,
    Map<String, Object> details) {
  private static final String INTERFACES = "/src/main/java/io/raftlessons/emptypage/";

  static Task of(Lesson lesson, Assignment exercise) throws IOException {
    List<Object> methods = new ArrayList<>();
    for (ExerciseMethod method : exercise.methods()) {
      methods.add(
          new TreeMap<>(
              Map.of(
                  "name", method.name(),
                  "file", method.part().file(),
                  "contract", String.join("\n", method.contract()).stripIndent(),
                  "members", new TypedMembers(method).declarations(),
                  "solution", String.join("\n", method.solution()).stripIndent())));
    }
    String name = "Exercise " + exercise.id();
    return new Task(
        exercise.id(),
        name,
        exercise.title(),
        lesson.name() + "/" + exercise.place(),
        name,
        givenFiles(lesson, exercise),
        List.of(),
        Map.of("methods", methods, "hints", Hints.of(exercise), "minutes", exercise.minutes()));
  }

  /** Returns the classes that declare the methods, and those that their contracts name. */
  private static List<String> givenFiles(Lesson lesson, Assignment exercise) throws IOException {
    Set<Path> files = new LinkedHashSet<>();
    Set<String> named = new HashSet<>();
    for (ExerciseMethod method : exercise.methods()) {
      files.add(method.part().base());
      Stream.of(String.join(" ", method.contract()).split("\\W+"))
          .forEach(word -> named.add(word + ".java"));
    }
    for (Lesson earlier : Lesson.all().subList(0, Integer.parseInt(lesson.number()))) {
      earlier.productFiles().stream()
          .filter(file -> named.contains(String.valueOf(file.getFileName())))
          .sorted()
          .forEach(files::add);
    }
    Path root = lesson.directory().resolveSibling("");
    return files.stream()
        .map(file -> root.relativize(file).toString().replace('\\', '/'))
        .distinct()
        .toList();
  }

  /**
   * Returns a stage, as a lesson of "your own Raft" grades it.
   *
   * @param root the root of the repository
   */
  static Task of(Path root, RaftLesson graded, Goal goal) throws IOException {
    RaftLesson home = RaftLesson.of(goal);
    Lesson module = new Lesson(root.resolve(home.directory()));
    Map<String, Object> details = new TreeMap<>();
    details.put("methods", List.of());
    details.put("hints", Hints.of(module, RaftCommand.hintsName(goal)));
    if (!home.hasRaft()) {
      Path ours = Variant.solutionFiles(home, home.number()).get(0);
      details.put("solution", TextFile.readString(ours));
    } else if (home == graded && home != RaftLesson.FIGURE_2) {
      details.put("difference", new LessonStep(home).diff());
    }
    String name = "Stage " + goal.number();
    return new Task(
        String.valueOf(goal.number()),
        name,
        goal.title().substring(0, 1).toUpperCase(Locale.ROOT) + goal.title().substring(1),
        Chapter.ofStage(goal.number()).path(),
        name + ":",
        interfaces(home).stream().map(Task::fileOf).toList(),
        home == graded ? StageStep.of(goal) : List.of(),
        details);
  }

  /** Returns the file of a given class. Lesson 1 has RaftServer, and lesson 2 the subpackages. */
  private static String fileOf(String type) {
    String module = type.contains("/") ? RaftLesson.FIGURE_2.directory() : RaftLesson.FIRST_MODULE;
    return module + INTERFACES + type + ".java";
  }

  /** Returns the given classes of a lesson of "your own Raft", the newest first. */
  private static List<String> interfaces(RaftLesson lesson) {
    List<String> types =
        new ArrayList<>(
            switch (lesson) {
              case FIGURE_2 -> List.of("RaftServer");
              case MEMBERS -> List.of("members/MemberServer", "members/Voters");
              case SNAPSHOTS -> List.of("snapshots/SnapshotServer");
              case STORE -> List.of("store/Store", "store/ReadServer");
              case INGRESS -> List.of("ingress/Ingress", "store/Store");
              case ARCHIVE -> List.of("archive/Archive", "archive/Bucket");
            });
    if (lesson.hasRaft() && lesson != RaftLesson.FIGURE_2) {
      types.addAll(interfaces(lesson.previous()));
    }
    return types;
  }

  /** Returns the anchor that leads to the task's text and selects the task. */
  String anchor() {
    return "task-" + id;
  }

  /** Returns whether the page with an address describes the task. */
  boolean isIn(String page) {
    return Addresses.of(text).equals(page);
  }

  /** Returns the name on a button: "1.2" or "Stage 2". */
  String label() {
    return name.replace("Exercise ", "");
  }

  /** Returns the task as the scripts of the page with the given address need it. */
  Map<String, Object> data(Addresses addresses, String page) {
    Map<String, Object> data = new TreeMap<>(details);
    data.putAll(Map.of("id", id, "name", name, "label", label(), "title", title));
    data.putAll(Map.of("anchor", anchor(), "article", Addresses.articleId(text)));
    String elsewhere = isIn(page) ? "" : Addresses.up(page) + Addresses.of(text);
    data.put("place", elsewhere + "#" + anchor());
    data.put("given", given.stream().map(path -> addresses.href(page, path, "")).toList());
    data.put("steps", steps.stream().map(step -> step.data(page)).toList());
    List<Chapter> later = laterChapters();
    later.stream()
        .filter(Addresses::hasEditor)
        .findFirst()
        .or(() -> later.stream().findFirst())
        .ifPresent(
            next -> {
              data.put("nextChapter", next.number());
              data.put("nextAddress", addresses.href(page, next.path(), ""));
              data.put(
                  "chaptersBetween",
                  later.subList(0, later.indexOf(next)).stream()
                      .map(chapter -> link(chapter, addresses.href(page, chapter.path(), "")))
                      .toList());
            });
    return data;
  }

  private static Map<String, Object> link(Chapter chapter, String address) {
    return new TreeMap<>(Map.of("number", chapter.number(), "address", address));
  }

  /** Returns the chapters that follow a stage. An exercise has none. */
  private List<Chapter> laterChapters() {
    return Stream.of(Chapter.values())
        .dropWhile(chapter -> !chapter.path().equals(text))
        .skip(1)
        .toList();
  }
}
