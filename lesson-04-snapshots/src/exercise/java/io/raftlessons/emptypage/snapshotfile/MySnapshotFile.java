package io.raftlessons.emptypage.snapshotfile;

import io.raftlessons.runtime.Disk;
import java.io.IOException;
import java.util.Optional;

/** Your snapshot file (chapter 10). Test it with {@code ./lab snapshot-file}. */
public final class MySnapshotFile implements SnapshotFile {
  public MySnapshotFile(Disk disk) {
    throw new UnsupportedOperationException("not written yet");
  }

  @Override
  public Optional<byte[]> read() throws IOException {
    return Optional.empty();
  }

  @Override
  public void write(byte[] snapshot, Runnable shortenLog) throws IOException {}
}
