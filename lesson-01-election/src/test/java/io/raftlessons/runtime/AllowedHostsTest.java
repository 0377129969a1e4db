package io.raftlessons.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullAndEmptySource;
import org.junit.jupiter.params.provider.ValueSource;

class AllowedHostsTest {
  private final AllowedHosts hosts = new AllowedHosts(List.of("Proxy.Test"));

  @ParameterizedTest
  @NullAndEmptySource
  @ValueSource(
      strings = {
        "localhost",
        "LOCALHOST.:8080",
        "shop.localhost:8080",
        "127.0.0.1:8080",
        "192.0.2.7",
        "[::1]",
        "[::1]:8080",
        "host.docker.internal:9070",
        "proxy.test:443"
      })
  void nameThatNoStrangerControlsIsAllowed(String header) {
    assertThat(hosts.refusal(header)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "page.test",
        "printer",
        "localhost.page.test",
        "notlocalhost",
        "127.0.0.1.page.test",
        "a.proxy.test",
        "host.docker.internal.page.test"
      })
  void otherNameIsRefusedWithTheSetting(String name) {
    assertThat(hosts.refusal(name + ":8080").orElseThrow())
        .contains("'" + name + "'", "RAFT_ALLOWED_HOSTS");
  }
}
