package io.raftlessons.cluster.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FileBudgetTest {
  @ParameterizedTest
  @CsvSource({"1024, 256, 256", "1024, 640, 128", "4096, 1024, 2432", "16384, 10000, 5360"})
  void servicesGetTheDescriptorsThatClientsLeave(int limit, int clients, int services) {
    assertThat(new FileBudget(limit).services(clients)).isEqualTo(services);
  }

  @ParameterizedTest
  @ValueSource(ints = {1024, 2048, 8192, Integer.MAX_VALUE})
  void highestSettingsLeaveDescriptorsForTheLogsAndTheServices(int limit) {
    FileBudget files = new FileBudget(limit);
    int services = files.mostServices(files.mostClients());
    assertThat(services).isGreaterThanOrEqualTo(128);
    assertThat(limit - files.mostClients() - services).isGreaterThanOrEqualTo(256);
  }
}
