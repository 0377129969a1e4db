package io.raftlessons.emptypage.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.wire.plain.Wire.Packet;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class PingsTest {
  private long nanos;
  private final Queue<Packet> network = new ArrayDeque<>();
  private final Pings s0 = new Pings("s0", (to, sent) -> network.add(sent), () -> nanos);
  private final Pings s1 = new Pings("s1", (to, sent) -> network.add(sent), () -> nanos);

  private Optional<Duration> roundTrip(Duration delay) {
    nanos++;
    s0.pingAll();
    nanos += delay.toNanos();
    assertThat(network).singleElement().matches(Pings::isPingOrAnswer);
    assertThat(s1.receive(network.remove())).isEmpty();
    return s0.receive(network.remove());
  }

  @Test
  void serverIsConnectedWhenAllRunningPeersHaveAnswered() {
    s0.started("s0");
    assertThat(s0.isConnected()).isFalse();
    s0.started("s1");
    assertThat(s0.isConnected()).isFalse();
    roundTrip(Duration.ZERO);
    s0.started("s2");
    assertThat(s0.isConnected()).isFalse();
    s0.stopped("s2");
    assertThat(s0.isConnected()).isTrue();
  }

  @Test
  void firstRoundTripAfterEachStartOfAPeerIsNotMeasured() {
    for (int start = 0; start < 2; start++) {
      s0.started("s1");
      assertThat(roundTrip(Duration.ofSeconds(2))).isEmpty();
      assertThat(roundTrip(Duration.ofMillis(30))).contains(Duration.ofMillis(30));
    }
  }
}
