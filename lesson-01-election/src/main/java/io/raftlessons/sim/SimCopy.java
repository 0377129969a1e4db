package io.raftlessons.sim;

import io.raftlessons.core.Effects;
import io.raftlessons.core.RaftCore;
import io.raftlessons.core.StepObserver;
import io.raftlessons.runtime.Internal;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A copy of a server's disk that is started at another address. The copy sends messages in the name
 * of the server. The copy receives no messages, because the others send to the server's own
 * address. No check observes the copy itself.
 */
@Internal
public final class SimCopy {
  private final SimWorld world;
  private final String id;
  private final int index;
  private final SimDisk disk;
  private final SimRandom random;
  private @Nullable SimHost host;

  SimCopy(SimWorld world, String id, int index, SimDisk disk, SimRandom random) {
    this.world = world;
    this.id = id;
    this.index = index;
    this.disk = disk;
    this.random = random;
  }

  /** Starts the copy on its disk, in the state in which {@link #stop} left it. */
  public void start(SimWorld.Starter starter) {
    SimHost started = new SimHost(world, id, index, disk, random.split(), 0);
    host = started;
    started.loop("io").execute(() -> startOn(started, starter));
  }

  private void startOn(SimHost started, SimWorld.Starter starter) {
    try {
      starter.start(started, new Observer());
    } catch (IOException e) {
      failed(e);
    }
  }

  /** Kills the copy. Does nothing if the copy does not run. */
  public void stop() {
    if (host != null) {
      host.die();
      host = null;
      disk.crash(world.now());
    }
  }

  private void failed(Throwable cause) {
    Violation broken = new Violation("NoServerStops", "a copy of " + id + " stopped: " + cause);
    broken.initCause(cause);
    world.violated(broken);
  }

  private final class Observer implements StepObserver {
    @Override
    public void stepped(RaftCore core, Object input, Effects effects) {}

    @Override
    public void failed(Throwable cause) {
      SimCopy.this.failed(cause);
    }
  }
}
