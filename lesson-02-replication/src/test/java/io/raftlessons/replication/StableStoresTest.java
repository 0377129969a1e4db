package io.raftlessons.replication;

import io.raftlessons.runtime.FileStableStore;
import io.raftlessons.runtime.InmemStableStore;
import io.raftlessons.runtime.MapDbStableStore;
import io.raftlessons.runtime.StableStore;
import io.raftlessons.sim.TestDisk;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Runs the contract on the stable stores of lesson 1. */
class StableStoresTest {
  /** The contract for a store whose {@code create} opens the same data each time. */
  interface DurableContract extends StableStoreContract {
    @Override
    default StableStore reopen(StableStore store) throws IOException {
      store.close();
      return create();
    }
  }

  @Nested
  class InMemory implements StableStoreContract {
    @Override
    public StableStore create() {
      return new InmemStableStore();
    }
  }

  @Nested
  class InAFile implements DurableContract {
    private final TestDisk device = new TestDisk(1);

    @Override
    public StableStore create() throws IOException {
      return new FileStableStore(device.disk, "state");
    }
  }

  /** Runs with the slow tests, because each reopening syncs a real file. */
  @Nested
  @Tag("slow")
  class InMapDb implements DurableContract {
    @TempDir Path directory;

    @Override
    public StableStore create() throws IOException {
      return new MapDbStableStore(directory.resolve("hard-state.mapdb"));
    }
  }
}
