package io.raftlessons.core;

import io.raftlessons.core.Effect.SaveHardState;
import io.raftlessons.runtime.Internal;
import io.raftlessons.runtime.StableStore;
import java.io.IOException;

/**
 * Writes the hard state to the stable store for a {@link Driver}. Runs on the I/O loop. A hard
 * state that marks the disk as refused is the last write: it stops the server.
 *
 * @hidden
 */
@Internal
public final class HardStateWriter implements Driver.Writer<SaveHardState> {
  private final StableStore stable;

  public HardStateWriter(StableStore stable) {
    this.stable = stable;
  }

  @Override
  public void write(SaveHardState write) throws IOException {
    stable.save(write.state());
    if (!write.state().getRefused().isEmpty()) {
      throw new IllegalStateException(write.state().getRefused());
    }
  }

  @Override
  public void sync() {} // save() returns only when the state is durable
}
