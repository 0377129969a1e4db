package io.raftlessons.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.admin.Health.Disk;
import io.raftlessons.core.ManualHost;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class DiskSpaceTest {
  /** A loop that does not run stands for a query that hangs. */
  @Test
  void callersGetTheLastResultAndNeverQueryTheDisk() {
    ManualHost host = new ManualHost(new SplittableRandom(1));
    AtomicLong free = new AtomicLong(100);
    DiskSpace space =
        new DiskSpace(host.loop("space"), () -> Optional.of(new Disk(free.get(), 100)));

    for (long before = 100; before > 97; before--) {
      free.set(before - 1);
      host.advance(1_000);
      assertThat(space.latest()).contains(new Disk(before, 100));
      host.loop("space").run();
      assertThat(space.latest()).contains(new Disk(before - 1, 100));
    }
  }
}
