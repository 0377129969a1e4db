package io.raftlessons.emptypage.lab;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.TextFile;
import io.raftlessons.course.UsageException;
import io.raftlessons.course.exercise.OwnRaftFiles;
import io.raftlessons.course.exercise.SourceFile;
import io.raftlessons.course.grading.SeparateExercise;
import io.raftlessons.course.grading.SeparateScore;
import io.raftlessons.course.grading.SubmittedParts;
import io.raftlessons.course.steps.ChapterStep;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Grades "your own Raft" in a submission, with the stages and the report of {@code ./lab raft}. */
public final class SubmittedRaft implements SeparateExercise {
  @Override
  public boolean belongsTo(Lesson lesson) {
    return raftOf(lesson).isPresent();
  }

  private static Optional<RaftLesson> raftOf(Lesson lesson) {
    return RaftLesson.rafts().stream()
        .filter(each -> each.directory().equals(lesson.name()))
        .findFirst();
  }

  @Override
  public String key() {
    return "own_raft";
  }

  @Override
  public String title() {
    return "Your own Raft";
  }

  @Override
  public List<Part> parts() {
    return List.of(partOf(RaftLesson.FIGURE_2));
  }

  static Part partOf(RaftLesson lesson) {
    return new Part(lesson.mainClass() + ".java", lesson.title());
  }

  @Override
  public List<String> files(Lesson lesson) {
    return raftOf(lesson).orElseThrow().classes().stream()
        .map(type -> "My" + type + ".java")
        .toList();
  }

  /**
   * Cannot recognize a copy of the student's own Raft of the lesson before, which counts as work.
   */
  @Override
  public boolean isStarter(SourceFile file, Lesson lesson) throws IOException {
    RaftLesson raft = raftOf(lesson).orElseThrow();
    if (raft == RaftLesson.FIGURE_2) {
      return !OwnRaftFiles.isChanged(file);
    }
    String ours = TextFile.readString(LessonStep.ours(raft.previous(), LessonStep.PLAIN_RAFT));
    return StartingFiles.of(raft, Map.of(LessonStep.PLAIN_RAFT, ours)).values().stream()
        .anyMatch(file::hasCodeOf);
  }

  /** Returns our solutions of the earlier lessons, which {@code ./lab raft start} hands out. */
  @Override
  public List<String> givenCode(Lesson lesson) throws IOException {
    List<String> texts = new ArrayList<>(List.of(ElectionStep.oursAsMyRaft()));
    for (RaftLesson earlier : RaftLesson.rafts()) {
      if (earlier.directory().compareTo(lesson.name()) < 0) {
        texts.add(TextFile.readString(LessonStep.ours(earlier, LessonStep.PLAIN_RAFT)));
      }
    }
    return texts;
  }

  /** Returns our plain and tuned solutions of all lessons, because all of them are public. */
  @Override
  public List<String> referenceCode() throws IOException {
    List<String> texts = new ArrayList<>();
    for (RaftLesson lesson : RaftLesson.rafts()) {
      for (String name : List.of(LessonStep.PLAIN_RAFT, "PlainStore.java", "TunedRaft.java")) {
        Path file = LessonStep.ours(lesson, name);
        if (Files.exists(file)) {
          texts.add(lesson.asStudentsClass(TextFile.readString(file)));
        }
      }
    }
    return texts;
  }

  @Override
  public Map<ChapterStep, List<String>> codeAfterSteps() throws IOException {
    return OurSteps.codeAfterSteps(RaftLesson.rafts());
  }

  @Override
  public SeparateScore grade(Part part) throws IOException, InterruptedException {
    return grade(key(), RaftFiles.currentLesson());
  }

  /** Grades the classes of one chapter, and returns their points as a score with a key. */
  static SeparateScore grade(String key, RaftLesson lesson)
      throws IOException, InterruptedException {
    if (!RaftFiles.isStarted(lesson)) {
      throw new UsageException(
          "%s.java must begin with 'package %s;'"
              .formatted(lesson.mainClass(), lesson.packageName()));
    }
    Map<String, byte[]> classes = RaftFiles.compile(lesson);
    List<String> report = new ArrayList<>(UnrepeatableCalls.in(lesson, classes.values()));
    Optional<String> refusal = SubmittedParts.refusal(classes);
    if (refusal.isPresent()) {
      throw new UsageException((refusal.get() + ". " + String.join(" ", report)).strip());
    }
    if (lesson == RaftLesson.FIGURE_2) {
      report.add("Your file: MyRaft.java of lesson " + (RaftFiles.isInLesson1(lesson) ? 1 : 2));
    }
    Grading grading = new Grading(lesson, lesson.goals(), report::add);
    grading.grade(new LoadedSolution(new RaftClass(lesson, classes), (goal, walks) -> {}));
    return new SeparateScore(key, grading.points(), report, "", grading.costs().byId());
  }
}
