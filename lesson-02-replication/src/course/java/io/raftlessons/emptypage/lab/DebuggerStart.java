package io.raftlessons.emptypage.lab;

import io.raftlessons.course.steps.ChapterStep;
import io.raftlessons.course.steps.StepResult;
import io.raftlessons.course.steps.StepResult.State;
import io.raftlessons.course.testrun.ShownCheck;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.check.Rule;
import io.raftlessons.emptypage.check.Story;
import io.raftlessons.emptypage.check.Trials;
import io.raftlessons.emptypage.check.Verdict;
import io.raftlessons.emptypage.steps.ChapterChecks;
import io.raftlessons.emptypage.steps.StepCheck;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Lets a debugger begin in the failure that the last report has shown: a script of a step, a story,
 * or a run of the ingress or the archive. The report must find that failure, because a search under
 * the debugger would stop at the breakpoints.
 */
final class DebuggerStart {
  private static final String STORY = "the story";

  private final StoryFile lastStory;
  private final ShownCheck shown;

  DebuggerStart(RaftLesson part, StoryFile lastStory) {
    this.lastStory = lastStory;
    shown = new ShownCheck(Path.of(lastStory.name()).resolveSibling(part.mainClass() + ".shown"));
  }

  /** Saves which failure a report shows. */
  void remember(Grading grading, LoadedSolution solution) throws IOException, InterruptedException {
    shown.save(solution.find(implementation -> failureOf(grading, implementation)).orElse(""));
  }

  /** Saves which script has failed in the check of a single step, if any has. */
  void remember(StepResult result, LoadedSolution solution)
      throws IOException, InterruptedException {
    if (result.state() == State.NEXT) {
      shown.save(solution.find(loaded -> failureOf(result.step(), loaded)).orElse(""));
    }
  }

  private static Optional<String> failureOf(Grading grading, Implementation implementation) {
    Optional<StepResult> next = StepResult.first(State.NEXT, grading.steps().results());
    if (next.isEmpty()) {
      return grading.told().flatMap(verdict -> failureOf(verdict, implementation));
    }
    return failureOf(next.get().step(), implementation);
  }

  private static Optional<String> failureOf(ChapterStep step, Implementation implementation) {
    return scripts(List.of(OurSteps.goalOf(step))).entrySet().stream()
        .filter(script -> script.getValue().step().equals(step))
        .filter(script -> script.getValue().run(implementation).state() == State.NEXT)
        .map(Map.Entry::getKey)
        .findFirst();
  }

  private static Optional<String> failureOf(Verdict told, Implementation implementation) {
    Story story = told.story().orElseThrow();
    if (told.goal().hasRaft()) {
      return story.isPlayable() ? Optional.of(STORY) : Optional.empty();
    }
    Trials trials = Trials.of(implementation, told.goal());
    for (int number = 0; number < told.goal().walks(); number++) {
      Optional<Rule> broken = trials.play(number).broken();
      if (broken.filter(rule -> rule == story.rule() || !rule.onlyCostsTime()).isPresent()) {
        return Optional.of("run " + number);
      }
    }
    return Optional.empty();
  }

  /** Returns each script of the steps of some stages as a check of its own, by name. */
  private static Map<String, StepCheck> scripts(List<Goal> goals) {
    Map<String, StepCheck> scripts = new LinkedHashMap<>();
    for (Goal goal : goals) {
      for (StepCheck check : ChapterChecks.of(goal)) {
        for (int i = 0; i < check.scripts().size(); i++) {
          String name = "check " + (i + 1) + " of step " + check.step().label();
          scripts.put(name, new StepCheck(check.step(), List.of(check.scripts().get(i))));
        }
      }
    }
    return scripts;
  }

  /** Returns the script that the last report has shown, if it belongs to one of some stages. */
  Optional<StepCheck> shownScript(List<Goal> goals) throws IOException {
    return Optional.ofNullable(scripts(goals).get(shown.name()));
  }

  /** Plays the saved failure if it is a script of this step. */
  void play(StepCheck check, Implementation implementation, PrintStream out) throws IOException {
    Optional<StepCheck> script =
        shownScript(List.of(OurSteps.goalOf(check.step())))
            .filter(each -> each.step().equals(check.step()));
    if (script.isPresent()) {
      out.println(heading());
      script.get().run(implementation);
      out.println("All checks of this step follow. Remove your breakpoints to see the report.");
    }
  }

  private String heading() throws IOException {
    return "First comes the failure of your last report: " + shown.name() + ".";
  }

  /** Plays the saved failure. If these stages have none, plays their steps up to the open one. */
  void play(List<Goal> goals, Implementation implementation, PrintStream out) throws IOException {
    String name = shown.name();
    String heading = heading();
    Optional<StepCheck> script = shownScript(goals);
    Optional<Goal> ofStory = lastStory.goal().filter(goals::contains);
    if (script.isPresent()) {
      out.println(heading);
      script.get().run(implementation);
    } else if (name.equals(STORY) && ofStory.isPresent()) {
      out.println(heading);
      new StoryReplay(new StoryPlay(implementation, ofStory.get()), out).run(lastStory.lines());
    } else if (name.matches("run \\d+")) {
      out.println(heading + " Its story is a shortened form of that run.");
      Trials.of(implementation, goals.get(0)).play(Long.parseLong(name.replace("run ", "")));
    } else {
      out.println("No report has shown a failure, so the checks of the steps come first.");
      for (StepCheck check : scripts(goals).values()) {
        if (check.run(implementation).state() == State.NEXT) {
          break;
        }
      }
    }
    out.println("All other runs follow. Remove your breakpoints to see the report.");
  }
}
