package io.raftlessons.emptypage.snapshots.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.check.Checker;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.check.Rule;
import io.raftlessons.emptypage.check.Story;
import io.raftlessons.emptypage.lab.RaftLesson;
import io.raftlessons.emptypage.lab.RaftVariantsContract;
import io.raftlessons.emptypage.lab.Variant;
import io.raftlessons.emptypage.lesson3.PlainRaft;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests our solution and the checker of stage 5 with the variants of {@code snapshots.txt}. */
@Tag("slow")
@Tag("variants")
class SnapshotsVariantsTest extends RaftVariantsContract {
  SnapshotsVariantsTest() throws IOException {
    super(RaftLesson.SNAPSHOTS);
  }

  @ParameterizedTest
  @CsvSource("votersMissingInSnapshot, EXACT_SNAPSHOT, but the voters at index")
  void storyEndsWithTheBrokenRule(String name, Rule rule, String seen) {
    Story story = story(name);

    assertThat(story.rule()).isEqualTo(rule);
    assertThat(story.seen()).contains(seen);
  }

  @ParameterizedTest
  @CsvSource("installClearsVote, VOTE_IS_KEPT")
  void strictPlayOfAStoryStopsAtThePrecaution(String name, Rule precaution) {
    Story story = story(name);

    assertThat(playStrictly(load(name), story.script())).contains(precaution.sentence());
  }

  @Test
  void secondDeliveryNamesTheMoveOfTheFirst() {
    Implementation implementation = load("overtakenSnapshotRollsBack");

    List<String> moves = Checker.check(implementation, goal).story().orElseThrow().moves();

    String second = moves.stream().filter(move -> move.contains(" again)")).findAny().orElseThrow();
    String[] parts = second.split(" \\(the message of move | again\\)", -1);
    assertThat(moves.get(Integer.parseInt(parts[1]) - 1)).startsWith(parts[0]).isNotEqualTo(second);
  }

  @Test
  void storyOfALogThatSurvivesAnInstallEndsAtTheFollower() throws IOException {
    Story story =
        storyOfEdit(
            "next.index() - snapshot.index() : log.size()",
            "next.index() - snapshot.index() : next.index() > lastIndex() ? 0 : log.size()");

    assertThat(story.moves()).last().asString().contains("InstallSnapshot");
    assertThat(story.seen()).startsWith(story.moves().get(story.moves().size() - 1).split(" ")[0]);
  }

  @Test
  void exceptionAboutAnIndexInTheSnapshotDoesNotPointToAReply() throws IOException {
    Story story =
        storyOfEdit(
            "private void advanceCommitIndex() {",
            "private void advanceCommitIndex() { for (int v : voters) { termAt(matchIndex[v]); }");

    assertThat(story.cause()).contains("look up an index that its snapshot covers");
  }

  private Story storyOfEdit(String find, String replace) throws IOException {
    List<Variant.Edit> edits = List.of(new Variant.Edit(find, replace));
    Variant variant = new Variant(RaftLesson.SNAPSHOTS, "edited", goal.number(), false, edits);
    Implementation edited = variant.load(Variant.compile(List.of(variant)));
    return Checker.check(edited, goal).story().orElseThrow();
  }

  @Test
  void solutionOfTheLessonBeforeGetsAVerdictWithoutMoves() {
    assertLacks(Implementation.of(PlainRaft::new), "SnapshotServer");
  }
}
