package io.raftlessons.emptypage.run;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class KeyValueStoreTest {
  private final KeyValueStore store = new KeyValueStore(true);

  @Test
  void snapshotKeepsAnyValueAndRecognizesRetries() {
    store.apply("1 PUT a 3 words\nb 1 ü");
    store.apply("2 PUT b ");
    KeyValueStore restored = new KeyValueStore(true);
    restored.apply("3 PUT c gone");
    restored.restore(store.snapshot());
    assertThat(restored.snapshot()).isEqualTo(store.snapshot());
    assertThat(restored.apply("2 PUT b again")).isEmpty();
    assertThat(restored.apply("3 GET a ")).contains(new Answer(200, "3 words\nb 1 ü"));
  }

  @Test
  void commandWhoseIdWasForgottenIsNotAppliedAgain() {
    for (int id = 10_000; id < 10_000 + 2 * KeyValueStore.MAX_IDS; id++) {
      assertThat(store.apply(id + " PUT k v" + id)).contains(Answer.OK);
    }
    assertThat(store.snapshot()).doesNotContain("10000");
    assertThat(store.apply("10000 PUT k v10000")).isEmpty();
  }

  @Test
  void fullStoreRefusesAWriteUntilAValueIsDeleted() {
    String half = "x".repeat(Service.MAX_STATE_CHARS / 2);
    assertThat(store.apply("1 PUT a " + half)).contains(Answer.OK);
    store.restore(store.snapshot());
    assertThat(store.apply("2 PUT b " + half)).contains(Service.STATE_FULL);
    assertThat(store.apply("3 DELETE a ")).contains(Answer.OK);
    assertThat(store.apply("4 PUT b " + half)).contains(Answer.OK);
  }

  @Test
  void configurationIsNoCommand() {
    assertThat(store.apply("voters [0, 1, 2, 3]")).isEmpty();
  }
}
