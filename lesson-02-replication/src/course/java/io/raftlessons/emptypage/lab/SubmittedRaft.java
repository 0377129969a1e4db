package io.raftlessons.emptypage.lab;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.StudentImplementation;
import io.raftlessons.course.UsageException;
import io.raftlessons.course.submissions.SeparateExercise;
import io.raftlessons.course.submissions.SeparateScore;
import io.raftlessons.course.submissions.SubmittedParts;
import io.raftlessons.emptypage.check.Goal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Grades {@code MyRaft} in a submission, with the stages and the report of {@code ./lab raft}. */
public final class SubmittedRaft implements SeparateExercise {
  @Override
  public boolean belongsTo(Lesson lesson) {
    return lesson.name().equals(RaftLesson.FIGURE_2.directory());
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
  public String file() {
    return "MyRaft.java";
  }

  @Override
  public SeparateScore grade() throws IOException, InterruptedException {
    Path root = StudentImplementation.root(Lesson.current());
    if (!Files.exists(root.resolve(RaftCommand.PACKAGE).resolve(file()))) {
      throw new UsageException(file() + " must begin with 'package io.raftlessons.emptypage;'");
    }
    Map<String, byte[]> classes = RaftFiles.compile(RaftLesson.FIGURE_2);
    List<String> report = new ArrayList<>(UnrepeatableCalls.in(classes.values()));
    Optional<String> refusal = SubmittedParts.refusal(classes);
    if (refusal.isPresent()) {
      throw new UsageException((refusal.get() + ". " + String.join(" ", report)).strip());
    }
    Grading grading = new Grading(Goal.named(""), report::add);
    grading.grade(new LoadedSolution(new RaftClass(SolutionRules.MY_RAFT, classes)));
    return new SeparateScore(key(), grading.points(), report, "");
  }
}
