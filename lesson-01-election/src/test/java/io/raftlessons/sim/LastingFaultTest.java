package io.raftlessons.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class LastingFaultTest {
  private static final List<String> IDS = List.of("n1", "n2", "n3");
  private static final long SECOND = 1_000_000_000;

  /** In this seed, the lasting fault is a crash. */
  private static final long SEED = 3;

  @Test
  void minorityStaysDownAlthoughAnEarlierFaultHasScheduledItsRestart() {
    SimWorld world = new SimWorld(SEED, IDS, (host, observer) -> {}, List.of());
    IDS.forEach(world::start);
    world.after(SECOND, () -> IDS.forEach(world::start));

    LastingFault fault = LastingFault.cause(world, IDS).orElseThrow();
    assertThat(fault.words()).endsWith("stays down");
    world.runUntil(2 * SECOND);

    assertThat(IDS.stream().filter(world::isUp)).containsExactlyElementsOf(fault.majority());
  }
}
