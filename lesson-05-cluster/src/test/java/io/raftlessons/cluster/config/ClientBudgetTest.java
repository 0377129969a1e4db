package io.raftlessons.cluster.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ClientBudgetTest {
  private static final long MIB = 1 << 20;

  @ParameterizedTest
  @CsvSource({
    "1015, 0, false, 10000",
    "1015, 170, false, 10000",
    "1015, 170, true, 4586",
    "1231, 170, true, 5508",
    "247, 0, false, 2890",
    "247, 0, true, 1309",
    "247, 93, false, 1311",
    "247, 93, true, 678",
    "247, 200, false, 256"
  })
  void connectionsFollowFromTheFreeHeapUnlessTheUserSetsThem(
      long heap, long state, boolean tls, int connections) {
    MemoryBudget memory = MemoryBudget.automatic(heap * MIB);
    ClientBudget automatic = new ClientBudget(memory, tls, 10_000, true, 256);
    assertThat(automatic.limits(state * MIB).connections()).isEqualTo(connections);
    ClientBudget set = new ClientBudget(memory, tls, 5_000, false, 256);
    assertThat(set.limits(state * MIB).connections()).isEqualTo(5_000);
  }

  @ParameterizedTest
  @ValueSource(longs = {247, 400, 648, 1015, 1231, 2048, 8192})
  void clientsAtAllTheirLimitsFitBesideAFullNode(long heap) {
    for (MemoryBudget memory :
        List.of(new MemoryBudget(heap * MIB), MemoryBudget.automatic(heap * MIB))) {
      ClientBudget clients = new ClientBudget(memory, true, 10_000, true, 50_000);
      for (int tenths = 0; tenths <= 10; tenths++) {
        long state = memory.budgetedState() * tenths / 10;
        ClientBudget.Limits limits = clients.limits(state);
        long used = clients.usedBytes(limits.connections(), limits.turns(), limits.bufferBytes());
        long borrowed = clients.borrowedBytes(state, limits.connections(), limits.bufferBytes());
        assertThat(memory.fullNode(state + borrowed) + used - borrowed)
            .as("%s, %s tenths of the budgeted state", memory, tenths)
            .isLessThanOrEqualTo(heap * MIB);
        assertThat(clients.borrowedBytes(state, ClientBudget.LEAST, 0)).isZero();
      }
    }
  }
}
