package io.raftlessons.course.steps;

import io.raftlessons.course.Chapter;
import io.raftlessons.course.steps.StepResult.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Words the results of steps for a terminal. This class also runs in a browser. */
public final class StepList {
  private StepList() {}

  /**
   * Returns the steps of the chapter that the student has reached. While the first step of that
   * chapter is open, the lines begin with the chapter before it, which has just been completed.
   */
  public static List<String> lines(List<StepResult> results) {
    List<StepResult> reached =
        results.stream().filter(result -> result.state() != State.LATER).toList();
    if (reached.isEmpty()) {
      return List.of();
    }
    List<String> lines = new ArrayList<>();
    Optional<Chapter> completed = justCompleted(results);
    if (completed.isPresent()) {
      lines.addAll(ofChapter(completed.get(), results));
      lines.add(success(completed.get()));
      lines.add("");
    }
    lines.addAll(ofChapter(reached.get(reached.size() - 1).step().chapter(), results));
    return lines;
  }

  /** Returns the chapter whose last step comes directly before the next step. */
  public static Optional<Chapter> justCompleted(List<StepResult> results) {
    for (int i = 1; i < results.size(); i++) {
      if (results.get(i).state() == State.NEXT && results.get(i).step().number() == 1) {
        return Optional.of(results.get(i - 1).step().chapter());
      }
    }
    return Optional.empty();
  }

  /** Returns the sentences that end a chapter. */
  public static String success(Chapter chapter) {
    Chapter next = chapter.next().orElseThrow();
    return "Chapter " + chapter.number() + " is complete. Next: " + next.inWords() + ".";
  }

  private static List<String> ofChapter(Chapter chapter, List<StepResult> all) {
    List<StepResult> results =
        all.stream().filter(result -> result.step().chapter() == chapter).toList();
    boolean hasOptional = StepResult.first(State.OPTIONAL, results).isPresent();
    int width = (hasOptional ? State.OPTIONAL : State.PASSED).word().length() + 2;
    List<String> lines = new ArrayList<>();
    lines.add("Chapter " + chapter.number() + ": " + chapter.subject());
    for (StepResult result : results) {
      String word = result.state().word();
      String column = "  " + word + " ".repeat(width - word.length());
      lines.add(column + "step " + result.step().number() + "  " + result.step().title());
      result.details().forEach(detail -> lines.add(" ".repeat(column.length()) + detail));
    }
    return lines;
  }
}
