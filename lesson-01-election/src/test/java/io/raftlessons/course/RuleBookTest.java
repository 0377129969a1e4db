package io.raftlessons.course;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class RuleBookTest {
  private static final List<String> RULE =
      List.of(
          "== A chapter",
          "",
          "RV-2  Figure 2; 5.2",
          "    One sentence",
          "    in two lines.",
          "    protects: data",
          "    code: core/A#b",
          "    code: core/C",
          "    test: core.ATest#b",
          "    bugs: E01, E02");

  @Test
  void ruleIsParsedWithAllItsFields() {
    assertThat(RuleBook.parse(RULE).all())
        .containsExactly(
            new RuleBook.Entry(
                "RV-2",
                "A chapter",
                "Figure 2; 5.2",
                "One sentence in two lines.",
                true,
                List.of("core/A#b", "core/C"),
                List.of("core.ATest#b"),
                List.of("E01", "E02")));
  }

  @Test
  void invalidRuleIsRejectedWithTheReason() {
    assertThatThrownBy(() -> RuleBook.parse(List.of("  what is this")))
        .hasMessageContaining("what is this");
    assertThatThrownBy(() -> RuleBook.parse(List.of("RV-2  5.2", "    protects: dta")))
        .hasMessage("rules.txt: RV-2 protects 'dta' instead of 'data'");
    assertThatThrownBy(() -> RuleBook.parse(RULE.subList(0, 4)))
        .hasMessageContaining("RV-2 needs a sentence");
    assertThatThrownBy(
            () ->
                RuleBook.parse(
                    java.util.stream.Stream.concat(RULE.stream(), RULE.stream()).toList()))
        .hasMessageContaining("twice");
  }

  @Test
  void safetyRulesProtectDataAndLivenessRulesDoNot() {
    RuleBook book = RuleBook.read();
    for (String id : List.of("PS-1", "RV-2", "AE-3", "CAN-2", "LD-4", "SN-6", "MC-1", "UN-5")) {
      assertThat(book.find(id).orElseThrow().protectsData()).as(id).isTrue();
    }
    for (String id : List.of("FOL-2", "CAN-4", "LD-3", "MC-5", "UN-2", "UN-3", "UN-8", "UN-31")) {
      assertThat(book.find(id).orElseThrow().protectsData()).as(id).isFalse();
    }
  }

  @Test
  void everyRuleHasItsOwnIdAndTheFiguresAreComplete() {
    RuleBook book = RuleBook.read();
    assertThat(book.all()).extracting(RuleBook.Entry::id).doesNotHaveDuplicates();
    for (String id : List.of("RV-1", "RV-2", "AE-5", "ALL-2", "FOL-2", "CAN-4", "LD-4", "SN-8")) {
      assertThat(book.find(id)).as(id).isPresent();
    }
    assertThat(book.find("RV-9")).isEmpty();
  }
}
