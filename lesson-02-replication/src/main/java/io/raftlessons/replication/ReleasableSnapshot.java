package io.raftlessons.replication;

import java.io.IOException;

/**
 * A frozen view that holds a resource, such as a read transaction of a database (HashiCorp:
 * FSMSnapshot.Release). Any {@link StateMachine#snapshot} may return such a view.
 */
public interface ReleasableSnapshot extends FrozenSnapshot {
  /**
   * Frees the resource. The server calls this method exactly once: after {@link #writeTo} has
   * returned or thrown, or instead of that call if the snapshot store fails or the server stops.
   * The call may come on any thread, also while the machine applies commands or restores a
   * snapshot. The server logs an exception of this method and continues. If you give the server a
   * loop of your own, the release at a stop needs its {@link
   * io.raftlessons.runtime.EventLoop#whenClosed}.
   */
  void release() throws IOException;
}
