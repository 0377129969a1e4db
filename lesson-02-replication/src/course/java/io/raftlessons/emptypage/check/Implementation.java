package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.RaftServer;
import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.emptypage.archive.Archive;
import io.raftlessons.emptypage.archive.Bucket;
import io.raftlessons.emptypage.ingress.Ingress;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import io.raftlessons.emptypage.store.ReadServer.ReadOutside;
import io.raftlessons.emptypage.store.Store;
import io.raftlessons.emptypage.store.Store.StoreOutside;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The constructors of a solution of any lesson.
 *
 * @param store empty before lesson 5
 * @param ingress present only in a solution of stage 7, which has no Raft
 * @param archive present only in a solution of stage 8, which has no Raft
 * @param guard runs each call to the solution's code, for example to count the turns of its loops
 */
public record Implementation(
    Constructor raft,
    Optional<Function<StoreOutside, Store>> store,
    Optional<Ingress.Factory> ingress,
    Optional<Function<Bucket, Archive>> archive,
    Consumer<Runnable> guard) {
  private static final Constructor NO_RAFT =
      (me, servers, saved, snapshot, outside) -> {
        throw new IllegalStateException("this solution has no Raft");
      };

  /** The constructor of a server, with all that a server of any lesson receives. */
  public interface Constructor {
    RaftServer start(int me, int servers, Saved saved, Snapshot snapshot, ReadOutside outside);
  }

  /** Returns a solution of lesson 2 or 3. */
  public static Implementation of(RaftServer.Factory raft) {
    return of((me, servers, saved, snapshot, outside) -> raft.start(me, servers, saved, outside));
  }

  /** Returns a solution of lesson 4. */
  public static Implementation of(Constructor raft) {
    return new Implementation(
        raft, Optional.empty(), Optional.empty(), Optional.empty(), Runnable::run);
  }

  public static Implementation ofIngress(Ingress.Factory ingress) {
    return new Implementation(
        NO_RAFT, Optional.empty(), Optional.of(ingress), Optional.empty(), Runnable::run);
  }

  public static Implementation ofArchive(Function<Bucket, Archive> archive) {
    return new Implementation(
        NO_RAFT, Optional.empty(), Optional.empty(), Optional.of(archive), Runnable::run);
  }

  public Implementation withStore(Function<StoreOutside, Store> constructor) {
    return new Implementation(raft, Optional.of(constructor), ingress, archive, guard);
  }

  /** Returns the same solution with one more guard, which runs around the present one. */
  public Implementation guardedBy(Consumer<Runnable> outer) {
    return new Implementation(
        raft, store, ingress, archive, call -> outer.accept(() -> guard.accept(call)));
  }
}
