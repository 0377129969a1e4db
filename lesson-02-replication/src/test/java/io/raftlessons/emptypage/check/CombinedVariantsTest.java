package io.raftlessons.emptypage.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.TextFile;
import io.raftlessons.emptypage.lab.RaftLesson;
import io.raftlessons.emptypage.lab.Variant;
import io.raftlessons.emptypage.lab.VariantSample;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Puts each known mistake into right designs of its lesson, and tests that a walk fails. The file
 * {@code survivors.txt} explains the exceptions. The properties {@code emptypage.designs} and
 * {@code emptypage.mistakes} select variants by a regular expression.
 */
@Tag("slow")
@Tag("variants")
@Tag("release")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CombinedVariantsTest {
  /** By default, designs whose pace or batch differs from ours. Each design takes some seconds. */
  private static final String DESIGNS =
      System.getProperty(
          "emptypage.designs",
          "oneEntry|batched|pipelined|noopAnd64Entries|sticky|slowTimers|noopOneEntry|fastOneEntry"
              + "|slowLeader|tenEntries|(slow.*|catchesUpFirst|queuesChanges) in lesson .");

  private static final String MISTAKES = System.getProperty("emptypage.mistakes", ".*");

  private final List<Variant> variants = new ArrayList<>(Variant.all());

  /** The pairs of survivors.txt, each as the names of a mistake and a design. */
  private final Set<List<String>> explained = new HashSet<>();

  /** The seeds that have caught each mistake in other designs. Trying them first saves time. */
  private final Map<String, Set<Integer>> provenSeeds = new HashMap<>();

  CombinedVariantsTest() throws IOException {
    for (int lesson = 3; lesson <= 5; lesson++) {
      variants.addAll(Variant.of(RaftLesson.numbered(lesson)));
    }
    String survivors = TextFile.readString(Variant.DIRECTORY.resolve("survivors.txt"));
    for (String line : survivors.lines().filter(one -> one.matches("\\w.*")).toList()) {
      String[] sides = line.split(" in ", -1);
      for (String mistake : sides[0].split(" ", -1)) {
        Stream.of(sides[1].split(" ", -1))
            .forEach(design -> explained.add(List.of(mistake, design)));
      }
    }
  }

  private Stream<Variant> right() {
    return variants.stream().filter(one -> one.failedStage() == 0 && !one.edits().isEmpty());
  }

  /**
   * Leaves out the deviations of harmless.txt, which have the pace and the batches of our solution.
   */
  Stream<Variant> designs() throws IOException {
    List<String> harmless =
        TextFile.readString(Variant.DIRECTORY.resolve("harmless.txt")).lines().toList();
    return VariantSample.of(
        right()
            .filter(design -> !harmless.contains("== " + design))
            .filter(design -> design.toString().matches(DESIGNS)));
  }

  @ParameterizedTest
  @MethodSource("designs")
  void everyMistakeInARightDesignIsCaughtOrExplained(Variant design) throws IOException {
    List<Variant> combined = withEachMistake(design);
    Map<String, byte[]> classes = combined.isEmpty() ? Map.of() : Variant.compile(combined);

    List<String> survivors =
        combined.stream()
            .filter(one -> !isCaught(one, one.load(classes)))
            .map(Variant::name)
            .toList();

    assertThat(survivors).as("the mistakes that pass in %s", design).isEmpty();
  }

  /** Returns a design with each mistake whose lines it still has, under the mistake's name. */
  private List<Variant> withEachMistake(Variant design) throws IOException {
    List<Variant> combined = new ArrayList<>();
    Set<List<Variant.Edit>> seen = new HashSet<>();
    for (Variant mistake : variants) {
      if (mistake.failedStage() > 0 && mistake.lesson() == design.lesson()) {
        List<Variant.Edit> edits = new ArrayList<>(design.edits());
        edits.addAll(withoutDesign(mistake));
        Variant both =
            new Variant(
                design.lesson(),
                mistake.name(),
                mistake.failedStage(),
                mistake.onlyCostsTime(),
                edits);
        if (seen.add(edits)
            && mistake.name().matches(MISTAKES)
            && !explained.contains(List.of(mistake.name(), design.name()))
            && both.applies()) {
          combined.add(both);
        }
      }
    }
    return combined;
  }

  /** Returns the edits of a wrong variant without those of the right design that it builds on. */
  private List<Variant.Edit> withoutDesign(Variant mistake) {
    List<Variant.Edit> edits = mistake.edits();
    int inherited =
        right()
            .map(Variant::edits)
            .filter(
                base -> base.size() < edits.size() && base.equals(edits.subList(0, base.size())))
            .mapToInt(List::size)
            .max()
            .orElse(0);
    return edits.subList(inherited, edits.size());
  }

  /** Returns whether a walk fails in the mistake's stage, or in a later stage of its lesson. */
  private boolean isCaught(Variant variant, Implementation implementation) {
    return variant.lesson().goals().stream()
        .filter(goal -> goal.number() >= variant.failedStage())
        .anyMatch(goal -> fails(variant, implementation, goal));
  }

  private boolean fails(Variant variant, Implementation implementation, Goal goal) {
    Set<Integer> proven =
        provenSeeds.computeIfAbsent(variant.name() + goal, key -> new LinkedHashSet<>());
    Set<Integer> seeds = new LinkedHashSet<>(proven);
    IntStream.range(0, goal.walks()).forEach(seeds::add);
    for (int seed : seeds) {
      if (RandomWalk.play(implementation, goal, seed, true)
          .broken()
          .filter(broken -> variant.onlyCostsTime() || !broken.rule().onlyCostsTime())
          .isPresent()) {
        proven.add(seed);
        return true;
      }
    }
    return false;
  }
}
