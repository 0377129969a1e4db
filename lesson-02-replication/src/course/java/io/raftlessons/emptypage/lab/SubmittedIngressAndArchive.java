package io.raftlessons.emptypage.lab;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.TextFile;
import io.raftlessons.course.exercise.SourceFile;
import io.raftlessons.course.grading.SeparateExercise;
import io.raftlessons.course.grading.SeparateScore;
import io.raftlessons.course.steps.ChapterStep;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Grades MyIngress and MyArchive in a submission, as stages 7 and 8 of {@code ./lab raft} do. */
public final class SubmittedIngressAndArchive implements SeparateExercise {
  private static final List<RaftLesson> CHAPTERS = List.of(RaftLesson.INGRESS, RaftLesson.ARCHIVE);

  @Override
  public boolean belongsTo(Lesson lesson) {
    return RaftLesson.INGRESS.directory().equals(lesson.name());
  }

  @Override
  public String key() {
    return "ingress_archive";
  }

  @Override
  public String title() {
    return "Your own ingress and archive";
  }

  @Override
  public List<Part> parts() {
    return CHAPTERS.stream().map(SubmittedRaft::partOf).toList();
  }

  @Override
  public boolean isStarter(SourceFile file, Lesson lesson) {
    return givenCode(lesson).stream().anyMatch(file::hasCodeOf);
  }

  @Override
  public List<String> givenCode(Lesson lesson) {
    return CHAPTERS.stream()
        .flatMap(chapter -> StartingFiles.of(chapter, Map.of()).values().stream())
        .toList();
  }

  @Override
  public List<String> referenceCode() throws IOException {
    List<String> texts = new ArrayList<>();
    for (RaftLesson chapter : CHAPTERS) {
      String file = "Plain" + chapter.classes().get(0) + ".java";
      texts.add(TextFile.readString(LessonStep.ours(chapter, file)));
    }
    return texts;
  }

  @Override
  public Map<ChapterStep, List<String>> codeAfterSteps() throws IOException {
    return OurSteps.codeAfterSteps(CHAPTERS);
  }

  @Override
  public SeparateScore grade(Part part) throws IOException, InterruptedException {
    return SubmittedRaft.grade(key(), CHAPTERS.get(parts().indexOf(part)));
  }
}
