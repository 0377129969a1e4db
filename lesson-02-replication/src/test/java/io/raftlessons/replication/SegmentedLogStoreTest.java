package io.raftlessons.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.wire.Entry;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SegmentedLogStoreTest implements WholeEntryContract {
  private final SimStorage storage = new SimStorage(1);

  @Override
  public LogStore create() throws IOException {
    return storage.open();
  }

  @Override
  public boolean syncsWhenClosed() {
    return true;
  }

  @Override
  public LogStore between(LogStore store, Random random) throws IOException {
    if (random.nextBoolean()) {
      storage.loop.runAll();
      return store;
    }
    store.close();
    return storage.open();
  }

  @Test
  void onlyTheActiveSegmentHoldsADescriptorForUncachedAppends() throws IOException {
    storage.largeBatchBytes = 1;
    try (LogStore store = storage.open()) {
      for (long index = 1; storage.segments().size() < 4; index++) {
        store.write(index, List.of(Entry.newBuilder().setIndex(index).setTerm(1).build()));
        store.sync();
      }
      assertThat(storage.segmentKinds()).isEqualTo("GGGG");
      assertThat(storage.probed.uncachedFiles()).isOne();
    }
  }
}
