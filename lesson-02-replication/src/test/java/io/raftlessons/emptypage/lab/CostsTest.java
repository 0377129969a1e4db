package io.raftlessons.emptypage.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.WholeLogRaft;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.cost.Costs;
import io.raftlessons.emptypage.lab.Variant.Edit;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Measures designs other than ours. */
@Tag("slow")
@Tag("variants")
@Tag("release")
class CostsTest {
  /** Measures PlainRaft with one replacement. */
  private static Costs measure(String find, String replace) throws IOException {
    Variant variant =
        new Variant(RaftLesson.FIGURE_2, "edited", 0, false, List.of(new Edit(find, replace)));
    return Costs.measure(variant.load(Variant.compile(List.of(variant))), Goal.CRASHES);
  }

  @Test
  void leaderThatSendsItsWholeLogRepairsAtOnceAndSendsManyEntries() {
    assertThat(Costs.measure(Implementation.of(WholeLogRaft::new), Goal.CRASHES).byId())
        .containsEntry("repair_round_trips", "1")
        .containsEntry("burst_entries", "9.6");
  }

  @Test
  void everyRightDesignGetsFiguresThatShowWhatItChanges() throws IOException {
    List<Variant> right = new ArrayList<>(Variant.all());
    for (int lesson = 3; lesson <= 5; lesson++) {
      right.addAll(Variant.of(RaftLesson.numbered(lesson)));
    }
    right.removeIf(variant -> variant.failedStage() > 0);
    Map<String, byte[]> classes = Variant.compile(right);
    Map<String, String> figures = new TreeMap<>();
    for (Variant variant : right) {
      Costs costs = Costs.measure(variant.load(classes), Collections.max(variant.lesson().goals()));
      assertThat(costs.notes()).as("the notes of %s", variant).isEmpty();
      costs.byId().forEach((id, figure) -> figures.put(variant + " " + id, figure));
    }
    assertThat(figures)
        .containsEntry("slowTimers idle_messages", "40")
        .containsEntry("batched commit_ticks", "3")
        .containsEntry("pipelined burst_entries", "2")
        .containsEntry("fastBackoff repair_round_trips", "11")
        .containsEntry("sendsEverythingOnce in lesson 4 snapshots_sent", "1")
        .containsEntry("readsThroughLog in lesson 5 read_entries", "11");
    assertThat(figures.get("slowest repair_round_trips")).startsWith("more than ");
  }

  @Test
  void exceptionInALongLogStopsOnlyThatWorkloadAndIsNamed() throws IOException {
    Costs costs =
        measure("boolean free", "int[] terms = new int[500]; terms[log.size()]++; boolean free");
    assertThat(costs.byId())
        .containsEntry("repair_round_trips", "more than 0")
        .containsEntry("burst_entries", "29");
    assertThat(costs.notes())
        .singleElement()
        .asString()
        .contains("\"repair\"", "ArrayIndexOutOfBoundsException in onRequestVote");
  }

  @Test
  void callWithTooManyStepsStopsItsWorkload() throws IOException {
    Costs costs =
        measure("boolean free", "for (Entry a : log) { for (Entry b : log) {} } boolean free");
    assertThat(costs.notes()).singleElement().asString().contains("runs too long in one call");
  }

  @Test
  void floodOfMessagesEndsWithLowerBoundsAlthoughTheSolutionCatchesEverything() throws IOException {
    Costs costs =
        measure(
            "advanceCommitIndex();",
            "try { advanceCommitIndex(); sendToAll(); } catch (Throwable ignored) { }");
    assertThat(costs.byId().values()).hasSize(7).allMatch(text -> text.startsWith("more than"));
    assertThat(costs.notes()).isEmpty();
  }
}
