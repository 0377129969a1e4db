package io.raftlessons.emptypage.why;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.check.Story;
import io.raftlessons.emptypage.lab.RaftLesson;
import io.raftlessons.emptypage.lab.Variant;
import io.raftlessons.emptypage.lab.VariantSample;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that each mark has the evidence that it offers. */
@Tag("slow")
@Tag("variants")
@Tag("release")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MarkedVariantsTest {
  private final List<Mark> marks = new ArrayList<>();
  private final Experiments experiments;

  MarkedVariantsTest() throws IOException {
    // The subclasses of VariantsContract and VariantsTest find the stories of these variants.
    Set<Variant> checked = new HashSet<>(Variant.all());
    for (int step = 3; step <= 5; step++) {
      checked.addAll(Variant.of(Variant.lessonOf(step)));
    }
    checked.addAll(Variant.of(RaftLesson.INGRESS));
    checked.addAll(Variant.of(RaftLesson.ARCHIVE));
    for (Mark mark : Walkthrough.read().ownMarks()) {
      if (mark.variant().filter(checked::add).isPresent() || mark.kind() == Mark.Kind.SPEED) {
        marks.add(mark);
      }
    }
    experiments = Experiments.compile(marks);
  }

  private Stream<Named<Mark>> marks(Mark.Kind kind) {
    return marks.stream()
        .filter(mark -> mark.kind() == kind)
        .map(mark -> Named.of(mark.id() + " in step " + mark.step(), mark));
  }

  Stream<Named<Mark>> rules() {
    return VariantSample.of(marks(Mark.Kind.RULE));
  }

  Stream<Named<Mark>> savings() {
    return marks(Mark.Kind.SPEED);
  }

  @ParameterizedTest
  @MethodSource("rules")
  void variantOfARuleGivesAShortStory(Mark rule) {
    Story story = experiments.story(rule);

    assertThat(story.moves()).hasSizeBetween(1, Story.MAX_MOVES);
    assertThat(story.rule().onlyCostsTime())
        .as("whether '%s' only costs time", story.rule())
        .isEqualTo(rule.variant().orElseThrow().onlyCostsTime());
  }

  @ParameterizedTest
  @MethodSource("savings")
  void variantOfALineThatSavesTimeRaisesItsRow(Mark saving) {
    Experiments.Figures figures = experiments.figures(saving);

    assertThat(Double.parseDouble(figures.without()))
        .as(figures.cost().title())
        .isGreaterThan(Double.parseDouble(figures.with()));
  }
}
