package io.raftlessons.snapshots;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.raftlessons.replication.InmemLogStore;
import io.raftlessons.wire.Entry;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the start of a server whose log store returns an empty list from {@code read}. */
class EmptyReadTest {
  private static final String NO_ENTRY = "has returned no entry from read(";

  private static final class CarelessLogStore extends InmemLogStore {
    boolean returnsNothing;

    /** Ends a server that would read forever. */
    private int readsLeft = 10_000;

    @Override
    public List<Entry> read(long from, long maxBytes) throws IOException {
      assertThat(readsLeft--).isPositive();
      return returnsNothing ? List.of() : super.read(from, maxBytes);
    }
  }

  private final CarelessLogStore log = new CarelessLogStore();
  private final ManualCluster group = ManualCluster.running(3);

  /** The follower that uses {@link #log}. */
  private final String id = group.follower();

  EmptyReadTest() throws IOException {
    group.write(1, 5);
    group.run(100);
    group.kill(id);
    log.write(1, group.stores(id).log.read(1, Long.MAX_VALUE));
    group.stores(id).log = log;
  }

  @Test
  void emptyReadFailsTheStartAndTheOfflineCalls() {
    log.returnsNothing = true;
    ManualCluster.Stores stores = group.stores(id);
    assertThatIOException().isThrownBy(() -> group.start(id)).withMessageContaining(NO_ENTRY);
    assertThatIOException()
        .isThrownBy(() -> Raft.getConfiguration(stores.stable, log, stores.snapshots))
        .withMessageContaining(NO_ENTRY);
  }

  @Test
  void emptyReadFailsAStartFromASnapshot() throws IOException {
    group.start(id);
    for (int i = 0; i < 2; i++) {
      group.write(1, 5);
      group.run(200);
      group.await(group.raft(id).snapshot());
    }
    log.returnsNothing = true;
    assertThatIOException().isThrownBy(() -> group.start(id)).withMessageContaining(NO_ENTRY);
  }
}
