package io.raftlessons.course.exercise;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ExerciseMethodTest {
  @Test
  void inlineTagsAreReplacedWithTheirContent() {
    assertThat(ExerciseMethod.withoutInlineTags("{@link #a}, {@link Step#b()} and {@code {#c}}."))
        .isEqualTo("a, Step.b() and {#c}.");
  }

  @Test
  void wrappedInlineTagKeepsItsLineBreak() {
    assertThat(ExerciseMethod.withoutInlineTags("   * Use {@link\n   * #a} or {@code b\n   * c}."))
        .isEqualTo("   * Use\n   * a or b\n   * c.");
  }
}
