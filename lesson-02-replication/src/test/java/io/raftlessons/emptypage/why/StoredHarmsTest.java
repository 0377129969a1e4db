package io.raftlessons.emptypage.why;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.emptypage.check.HarmSearch;
import io.raftlessons.emptypage.check.HarmStory;
import io.raftlessons.emptypage.lab.StoryPlay;
import io.raftlessons.emptypage.lab.Variant;
import io.raftlessons.script.CommandRun;
import io.raftlessons.sim.Violation;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Plays {@code why/harms.txt}. With {@code -Dharms.search=SECONDS}, also repairs that file. */
@Tag("slow")
@Tag("release")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StoredHarmsTest {
  private static final String MOVE = "# Move ";

  private final StoredHarms stored = new StoredHarms();
  private final List<Mark> marks;
  private final Experiments experiments;

  StoredHarmsTest() throws IOException {
    Set<Variant> seen = new HashSet<>();
    marks =
        Walkthrough.read().ownMarks().stream()
            .filter(mark -> mark.kind() == Mark.Kind.RULE && seen.add(mark.variant().orElseThrow()))
            .filter(mark -> mark.variant().orElseThrow().lesson().hasRaft())
            .toList();
    experiments = Experiments.compile(marks);
  }

  Stream<Named<Mark>> harmful() {
    return marks.stream()
        .filter(mark -> stored.reason(mark).isEmpty() && stored.cost(mark).isEmpty())
        .map(mark -> Named.of(mark.id() + " in step " + mark.step(), mark));
  }

  @ParameterizedTest
  @MethodSource("harmful")
  void storedMovesEndInAHarmThatThePlayShowsToo(Mark rule) throws IOException {
    Optional<HarmStory> found = experiments.harm(rule);
    if (found.isEmpty()) {
      found = searchAndStore(rule);
    }
    assertThat(found)
        .as(
            "why/harms.txt has no harm for %s. .ci/regenerate harms searches for one. If it finds"
                + " none, run this test with -Dharms.search=SECONDS, or repair the line",
            rule.id())
        .isPresent();
    HarmStory harm = found.orElseThrow();
    CallLog log = new CallLog();
    StoryPlay play =
        new StoryPlay(log.watch(experiments.implementation(rule)), experiments.goal(rule));
    CommandRun run = new CommandRun(play.servers(), play.commands(), play.wording(), play.checks());
    List<String> script = harm.story().script();

    for (String line : script.subList(0, script.size() - 1)) {
      if (line.startsWith(MOVE)) {
        log.beginMove(Integer.parseInt(line.substring(MOVE.length())));
      } else if (!line.startsWith("#")) {
        run.run(line);
      }
    }

    assertThatThrownBy(() -> run.run(script.get(script.size() - 1)))
        .isInstanceOf(Violation.class)
        .hasMessageContaining(harm.story().rule().sentence().split(" \\(|\\.$", -1)[0]);
    assertThat(harm.summary()).hasSizeBetween(3, 5);
    new StoryClaims(harm, log).check();
  }

  @Test
  void storedCostsAreTheMeasuredOnes() throws IOException {
    List<Mark> costly = marks.stream().filter(mark -> stored.cost(mark).isPresent()).toList();
    Map<String, byte[]> classes =
        Variant.compile(costly.stream().map(StoredHarmsTest::unchanged).distinct().toList());
    for (Mark rule : costly) {
      Optional<String> cost =
          FlakyNetwork.cost(
              unchanged(rule).load(classes),
              experiments.implementation(rule),
              experiments.goal(rule));
      if (cost.isPresent() && Long.getLong("harms.search", 0) > 0) {
        stored.store(rule, StoredHarms.COST + cost.get());
      }
      assertThat(stored.cost(rule))
          .as("the cost of %s in why/harms.txt is outdated. Run .ci/regenerate harms", rule.id())
          .isEqualTo(cost);
    }
  }

  static Variant unchanged(Mark rule) {
    return new Variant(Variant.lessonOf(rule.step()), "plain", 0, false, List.of())
        .inStep(rule.step());
  }

  @Test
  void atMostOneRuleInTwentyHasNeitherAHarmNorACost() {
    assertThat(marks.stream().filter(mark -> stored.reason(mark).isPresent()).map(Mark::id))
        .hasSizeLessThanOrEqualTo(marks.size() / 20);
  }

  private Optional<HarmStory> searchAndStore(Mark rule) throws IOException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(Long.getLong("harms.search", 0));
    Optional<HarmStory> found =
        HarmSearch.search(
            experiments.implementation(rule),
            experiments.goal(rule),
            () -> System.nanoTime() - end >= 0);
    if (found.isPresent()) {
      stored.store(rule, found.get().recording());
    }
    return found;
  }
}
