package io.raftlessons.cluster.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.log.sim.LogExploration;
import io.raftlessons.cluster.log.sim.LogExploration.Scope;
import io.raftlessons.sim.StateSearch;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Explores every run of openings within a scope. {@code -Dexplore.records=N}, {@code .openings},
 * {@code .crashes} and {@code .wipes} select another one.
 */
@Tag("slow")
@Tag("simulation")
class LogExplorationTest {
  private static final Logger log = LoggerFactory.getLogger(LogExplorationTest.class);

  @Test
  void everyOpeningOfSegmentsKeepsCommittedRecords() {
    Scope scope =
        new Scope(
            Integer.getInteger("explore.records", 1),
            Integer.getInteger("explore.openings", 1),
            Integer.getInteger("explore.crashes", 0),
            Integer.getInteger("explore.wipes", 0));
    long started = System.nanoTime();
    StateSearch.Found found = LogExploration.run(scope, TestedLog.PARTS);
    log.info("{}: {}, {} s", scope, found, (System.nanoTime() - started) / 1e9);
    for (String what : List.of("record committed", "chain replaced")) {
      assertThat(found.reach().of(what)).as(what).isPositive();
    }
  }
}
