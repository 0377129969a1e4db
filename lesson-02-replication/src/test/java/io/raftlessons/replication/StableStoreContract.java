package io.raftlessons.replication;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.raftlessons.runtime.StableStore;
import io.raftlessons.wire.HardState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests that every {@link StableStore} must pass. The test of a store implements this interface.
 */
public interface StableStoreContract {
  /** Returns an empty store. */
  StableStore create() throws IOException;

  /**
   * Closes a store, and returns a new one on the same data. Override this method for a durable
   * store, or else the tests cannot tell its data from its cache.
   */
  default StableStore reopen(StableStore store) throws IOException {
    return store;
  }

  @Test
  default void emptyStoreLoadsTheDefaultState() throws IOException {
    StableStore store = create();
    try {
      assertThat(store.load()).isEqualTo(HardState.getDefaultInstance());
      store = reopen(store);
      assertThat(store.load()).isEqualTo(HardState.getDefaultInstance());
    } finally {
      store.close();
    }
  }

  @Test
  default void everyFieldKeepsALargeValue() throws IOException {
    List<HardState> states = new ArrayList<>();
    HardState.Builder all = HardState.newBuilder();
    for (FieldDescriptor field : HardState.getDescriptor().getFields()) {
      states.add(all.setField(field, largeValue(field)).build());
    }
    assertKeepsEach(states);
  }

  /** A new term has no vote yet, and a recovery removes the id of the group. */
  @Test
  default void saveRemovesTheFieldsThatTheNewStateLacks() throws IOException {
    HardState.Builder all = HardState.newBuilder();
    HardState.getDescriptor().getFields().forEach(field -> all.setField(field, largeValue(field)));
    assertKeepsEach(List.of(all.build(), HardState.newBuilder().setCurrentTerm(1L << 62).build()));
  }

  /** A server saves its term, and later its vote in that term. */
  @Test
  default void lastSaveOfATermReplacesTheEarlierOnes() throws IOException {
    HardState term = HardState.newBuilder().setCurrentTerm(3).build();
    HardState voted = term.toBuilder().setVotedFor("s2").build();
    assertKeepsEach(List.of(term, voted, voted, term.toBuilder().setCurrentTerm(4).build()));
  }

  private void assertKeepsEach(List<HardState> states) throws IOException {
    StableStore store = create();
    try {
      for (HardState state : states) {
        store.save(state);
        assertThat(store.load()).as("the state after save").isEqualTo(state);
        store = reopen(store);
        assertThat(store.load()).as("the state after reopen").isEqualTo(state);
      }
    } finally {
      store.close();
    }
  }

  /** Returns a value that only this field has, and that a narrow column would change. */
  private static Object largeValue(FieldDescriptor field) {
    int number = field.getNumber();
    return switch (field.getType()) {
      case INT64 -> (1L << 61) + number; // A recovery sets a term of 15 digits.
      case FIXED64 -> Long.MIN_VALUE + number; // Ids are random, so half of them are negative.
      case FIXED32 -> Integer.MIN_VALUE + number;
      case STRING -> // The reason for a refusal has several sentences.
          "it's \u00e4 " + number + "-".repeat(number == HardState.REFUSED_FIELD_NUMBER ? 1000 : 0);
      default -> throw new AssertionError("the contract has no value for " + field.getFullName());
    };
  }
}
