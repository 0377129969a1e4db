package io.raftlessons.emptypage.run.finale;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ChaosHistoryTest {
  private long millis;
  private final ChaosHistory history = new ChaosHistory("k", () -> millis * 1_000_000);

  /** Records a call that overlaps no earlier one. An empty word means a read. */
  private void call(String client, String word, String answer) {
    callSince(++millis, client, word, answer);
  }

  private void callSince(long began, String client, String word, String answer) {
    millis++;
    history.add(history.answered(client, "k", word, began * 1_000_000, answer));
  }

  private List<String> report() {
    return history.check().orElseThrow().lines().toList();
  }

  @Test
  void overlappingCallsMayTakeEffectInEitherOrder() {
    call("a", "a1", "b1a1");
    callSince(0, "b", "b1", "b1");
    callSince(0, "c", "", "");
    call("c", "", "b1a1");
    assertThat(history.check()).isEmpty();
  }

  @Test
  void staleReadIsShownWithOnlyTheWriteThatItMisses() {
    String value = "";
    for (int i = 1; i <= ChaosHistory.WORDS_PER_KEY; i++) {
      call("a", "a" + i, value + "a" + i);
      call("b", "", i == 3 ? value : value + "a" + i);
      value += "a" + i;
    }
    assertThat(report())
        .hasSize(4)
        .startsWith(
            "No single store could have given these answers for the key k:",
            "  0.0090 s to 0.0100 s: client a appends a3 and gets \"a1a2a3\"",
            "  0.0110 s to 0.0120 s: client b reads and gets \"a1a2\"")
        .last()
        .asString()
        .contains("a read is stale");
  }

  @Test
  void writeThatIsMissingAtTheEndIsNotCalledAStaleRead() {
    call("a", "a1", "a1");
    call("b", "b1", "a1b1");
    call("e", "", "a1");
    assertThat(report()).hasSize(4).last().asString().contains("A confirmed write is missing");
  }

  @Test
  void answerThatNobodyWroteIsShownAlone() {
    call("a", "", "null");
    call("a", "a2", "a2");
    call("a", "", "a2");
    assertThat(report()).hasSize(3).element(1).asString().contains("reads", "null");
  }

  @Test
  void hugeAnswerIsCutOff() {
    call("a", "a1", "x".repeat(100_000));
    assertThat(history.check().orElseThrow()).hasSizeLessThan(1_000);
  }

  @Test
  void clientsMoveToANewKeyAfterAFewAppends() {
    for (int i = 0; i < ChaosHistory.WORDS_PER_KEY; i++) {
      assertThat(history.nextKey()).isEqualTo("k0");
    }
    assertThat(history.nextKey()).isEqualTo("k1");
  }
}
