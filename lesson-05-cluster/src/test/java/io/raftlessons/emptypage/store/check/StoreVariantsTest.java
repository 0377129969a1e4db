package io.raftlessons.emptypage.store.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.check.Checker;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.check.Rule;
import io.raftlessons.emptypage.check.Story;
import io.raftlessons.emptypage.check.Verdict;
import io.raftlessons.emptypage.lab.LoopLimit;
import io.raftlessons.emptypage.lab.RaftLesson;
import io.raftlessons.emptypage.lab.RaftVariantsContract;
import io.raftlessons.emptypage.lab.Variant;
import io.raftlessons.emptypage.lesson4.PlainRaft;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests our solution and the checker of stage 6 with the variants of {@code store.txt}. */
@Tag("slow")
@Tag("variants")
class StoreVariantsTest extends RaftVariantsContract {
  private static final String AS_PLAIN_STORE =
      """
        - implements ShrinkableStore
        + implements io.raftlessons.emptypage.store.Store
        - @Override public void removeSession
        + void removeSession
        - @Override public void removeKey
        + void removeKey
        """;

  StoreVariantsTest() throws IOException {
    super(RaftLesson.STORE);
  }

  @ParameterizedTest
  @CsvSource("readsAtDeposedLeader, LINEARIZABLE, the answer must be \"v1\".")
  void storyEndsWithTheBrokenRule(String name, Rule rule, String seen) {
    Story story = story(name);

    assertThat(story.rule()).isEqualTo(rule);
    assertThat(story.seen()).contains(seen);
  }

  @ParameterizedTest
  @CsvSource("readIdIsClient, before the request (move")
  void lastLinePointsToTheCause(String name, String cause) {
    Story story = story(name);

    assertThat(story.lines()).last().asString().contains(cause, "(move ");
  }

  @ParameterizedTest
  @CsvSource("readsBeforeNoop, READ_IS_CURRENT")
  void strictPlayOfAStoryStopsAtThePrecaution(String name, Rule precaution) {
    Story story = story(name);

    assertThat(playStrictly(load(name), story.script())).contains(precaution.sentence());
  }

  @Test
  void legendExplainsOnlyTheNotationsOfItsStory() {
    Story story = story("commandLosesEmptyValue");

    assertThat(story.lines().get(2))
        .contains("#1\" is a client and the number of its request.")
        .doesNotContain("snapshot", "configuration");
  }

  @Test
  void restoreThatKeepsOldKeysFailsOnlyAStoreThatForgets() throws IOException {
    String keepsKeys = "- values.clear();\n+\n";

    Verdict shrinkable = grade(keepsKeys);

    assertThat(shrinkable.story().orElseThrow().rule()).isEqualTo(Rule.DELETED_STAYS_DELETED);
    assertThat(shrinkable.points()).isBetween(20, 25);
    assertThat(grade(keepsKeys + AS_PLAIN_STORE).points()).isEqualTo(50);
  }

  @Test
  void storeWhoseRestoredCopyHasAnotherSnapshotFailsTheStage() throws IOException {
    String hashed =
        "- String> values = new TreeMap<>();\n+ String> values = new java.util.HashMap<>();\n";
    String reversed =
        hashed.replace("HashMap", "LinkedHashMap")
            + "- text.append(key +\n+ text.insert(0, key +\n";

    for (String edits : List.of(hashed, reversed + AS_PLAIN_STORE)) {
      assertThat(grade(edits).story().map(Story::rule)).as(edits).contains(Rule.EQUAL_SNAPSHOTS);
    }
  }

  private Verdict grade(String edits) throws IOException {
    Variant variant = Variant.parse(RaftLesson.STORE, "edited\n" + edits, Map.of());
    return Checker.grade(variant.load(Variant.compile(List.of(variant))), goal, walks -> {});
  }

  @Test
  void storeThatCallsReadNeedsAReadServer() {
    Implementation mixed =
        Implementation.of(PlainRaft::new)
            .guardedBy(LoopLimit::run)
            .withStore(load("plain").store().orElseThrow());

    Story story = Checker.check(mixed, goal).story().orElseThrow();

    assertThat(story.seen()).contains("calls read, but your Raft does not implement ReadServer");
  }

  @Test
  void solutionOfTheLessonBeforeGetsAVerdictWithoutMoves() {
    assertLacks(Implementation.of(PlainRaft::new), "MyStore");
  }
}
