package io.raftlessons.emptypage.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.check.Checker;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.check.StageGrader;
import io.raftlessons.emptypage.check.Story;
import io.raftlessons.emptypage.check.Verdict;
import io.raftlessons.emptypage.check.WalkResult;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
@Tag("release")
class StageGraderTest {
  private final AtomicInteger calls = new AtomicInteger();

  /** Loads a variant whose calls are counted. */
  private Implementation load(Goal goal, String name) throws IOException {
    List<Variant> all =
        goal.hasChanges() ? Variant.of(RaftLesson.numbered(goal.lesson())) : Variant.all();
    Variant variant =
        all.stream().filter(each -> each.name().equals(name)).findFirst().orElseThrow();
    return variant
        .load(Variant.compile(List.of(variant)))
        .guardedBy(
            call -> {
              calls.incrementAndGet();
              call.run();
            });
  }

  /** Returns a grader with the results of all walks, and sets {@link #calls} to 0. */
  private StageGrader withAllResults(Implementation raft, Goal goal) {
    StageGrader grader = StageGrader.of(raft, goal);
    for (int walk = 0; walk < goal.walks(); walk++) {
      grader.add(WalkResult.parse(WalkResult.play(raft, goal, walk).text()));
    }
    calls.set(0);
    return grader;
  }

  @ParameterizedTest
  @CsvSource({
    "REPLICATION, noop, 5",
    "REPLICATION, commitUpToLogEnd, 50",
    "REPLICATION, noRetry, 50",
    "ELECTION, heartbeatWithEveryTick, 20",
    "SNAPSHOTS, installClearsVote, 5"
  })
  void addedResultsSaveCallsAndChangeNeitherStoryNorCredit(
      Goal goal, String name, int percentOfCalls) throws IOException {
    Implementation raft = load(goal, name);
    Verdict alone = Checker.grade(raft, goal, walks -> {});
    int callsAlone = calls.get();

    Verdict assisted = withAllResults(raft, goal).finish(walks -> {});

    assertThat(assisted.story().map(Story::lines)).isEqualTo(alone.story().map(Story::lines));
    assertThat(assisted.credit()).isEqualTo(alone.credit());
    assertThat(calls).hasValueLessThan(callsAlone / 100 * percentOfCalls);
  }

  @ParameterizedTest
  @CsvSource({"ELECTION, pingPong, 1", "STORE, sessionsLimitedToHundred, 7"})
  void floodOrLongLogBecomesAShortStoryWithFewCalls(Goal goal, String name, int moves)
      throws IOException {
    Verdict verdict = withAllResults(load(goal, name), goal).finish(walks -> {});

    assertThat(verdict.story().orElseThrow().moves()).hasSize(moves);
    assertThat(calls).hasValueLessThan(300_000);
  }
}
