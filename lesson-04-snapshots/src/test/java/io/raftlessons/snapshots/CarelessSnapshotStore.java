package io.raftlessons.snapshots;

import io.raftlessons.wire.SnapshotMeta;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;

/** A user's store that keeps two snapshots, and whose {@code open} verifies nothing. */
final class CarelessSnapshotStore implements SnapshotStore {
  /** Gets a snapshot and its content, and returns the bytes of a new stream. */
  BiFunction<SnapshotMeta, byte[], byte[]> damage = (meta, content) -> content;

  /** The ids of the snapshots that an operator has deleted. */
  final Set<String> deleted = new HashSet<>();

  /** Number of sources that are not closed. */
  int openSources;

  private final SnapshotStore store = new InmemSnapshotStore(() -> 1, 2);

  @Override
  public SnapshotSink create(SnapshotMeta meta) throws IOException {
    return store.create(meta);
  }

  @Override
  public List<SnapshotMeta> list() throws IOException {
    return store.list().stream().filter(meta -> !deleted.contains(meta.getId())).toList();
  }

  @Override
  public List<DamagedSnapshot> damaged() {
    return List.of();
  }

  @Override
  public SnapshotSource open(String id) throws IOException {
    SnapshotSource source = store.open(id);
    openSources++;
    return new SnapshotSource() {
      @Override
      public SnapshotMeta meta() {
        return source.meta();
      }

      @Override
      public InputStream stream() throws IOException {
        return new ByteArrayInputStream(damage.apply(meta(), source.stream().readAllBytes()));
      }

      @Override
      public void close() {
        openSources--;
      }
    };
  }
}
