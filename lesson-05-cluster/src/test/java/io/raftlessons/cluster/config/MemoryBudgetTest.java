package io.raftlessons.cluster.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemoryBudgetTest {
  private static final long MIB = 1 << 20;

  /** The base heap without the survivor space that the serial collector keeps empty, in MiB. */
  private static final long BASE = 247;

  /** Returns each size up to 2 GiB, and then each whole GiB up to the largest allowed heap. */
  private static LongStream heapsFrom(long mebibytes) {
    return LongStream.rangeClosed(mebibytes, 64 << 10)
        .filter(size -> size <= 2048 || size % 1024 == 0)
        .map(size -> size * MIB);
  }

  @Test
  void automaticHeapHoldsTwoStatesWithFullJournalsAndAllOtherShares() {
    for (long heap = 648 * MIB; heap <= 1024 * MIB; heap += MIB) {
      MemoryBudget budget = MemoryBudget.automatic(heap);
      long journals = (long) (120 * MIB * MemoryBudget.growth(budget.heapBytes() / MIB));
      long state = budget.fullState() + journals;
      long secondState = state + budget.data() / 10;
      long buffers = 4 * 16 * MIB + 2L * budget.longestMessage();
      for (int tenths = 0; tenths <= 10; tenths++) {
        assertThat(budget.fullNode(state * tenths / 10) + secondState + buffers)
            .as("heap of %s MiB, %s tenths of the old state", heap / MIB, tenths)
            .isLessThanOrEqualTo(heap);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "247, 247",
    "400, 256",
    "648, 256",
    "989, 384",
    "1024, 384",
    "1240, 384",
    "2048, 2048"
  })
  void automaticHeapHasAtLeastTheLimitsOfTheBaseHeap(long heap, long nominal) {
    assertThat(MemoryBudget.automatic(heap * MIB).heapBytes()).isEqualTo(nominal * MIB);
  }

  @Test
  void sharesWithTheirReservesFitIntoTheBaseHeapAndAllLargerOnes() {
    for (long heap : heapsFrom(BASE).toArray()) {
      MemoryBudget budget = new MemoryBudget(heap);
      for (int tenths = 0; tenths <= 10; tenths++) {
        assertThat(budget.fullNode(budget.budgetedState() * tenths / 10))
            .as("heap of %s MiB, %s tenths of the budgeted state", heap / MIB, tenths)
            .isLessThanOrEqualTo(heap);
      }
    }
  }

  @Test
  void fullStateFitsTwiceIntoEveryAllowedHeap() {
    for (long heap : heapsFrom(61).toArray()) {
      assertThat(MemoryBudget.EMPTY_NODE + 2 * new MemoryBudget(heap).fullState())
          .isLessThanOrEqualTo(heap);
    }
  }

  @ParameterizedTest
  @CsvSource({"256, 0, 26", "256, 90, 11", "256, 200, 2", "64, 0, 9", "1024, 400, 32"})
  void builtInCallsGetLessAsTheStateGrows(long heap, long state, long calls) {
    assertThat(new MemoryBudget(heap * MIB).builtInCalls(state * MIB) / MIB).isEqualTo(calls);
  }

  @ParameterizedTest
  @CsvSource({"64, 10, 8, 1", "247, 93, 8, 1", "512, 212, 16, 2", "4096, 1825, 32, 16"})
  void clusterAcceptsAsMuchAsReleasedVersions(long heap, long data, long input, double growth) {
    MemoryBudget budget = new MemoryBudget(heap * MIB);
    assertThat(budget.data() / MIB).isEqualTo(data);
    assertThat(budget.longestMessage()).isEqualTo(input * MIB);
    assertThat(MemoryBudget.growth(heap)).isEqualTo(growth);
    assertThat(new long[] {MemoryBudget.OBJECTS, MemoryBudget.JOURNALS, MemoryBudget.OUTPUTS})
        .containsExactly(48 * MIB, 64 * MIB, 32 * MIB);
  }
}
