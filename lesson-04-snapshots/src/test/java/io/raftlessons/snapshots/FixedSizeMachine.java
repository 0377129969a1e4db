package io.raftlessons.snapshots;

import io.raftlessons.replication.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** A state machine whose snapshots all have one size. It counts bytes and keeps no data. */
final class FixedSizeMachine implements StateMachine {
  final AtomicLong commandBytes = new AtomicLong();
  final AtomicLong snapshotBytes = new AtomicLong();
  private final int kibibytes;

  FixedSizeMachine(int kibibytes) {
    this.kibibytes = kibibytes;
  }

  @Override
  public List<byte[]> apply(List<Command> batch) {
    batch.forEach(command -> commandBytes.addAndGet(command.data().length));
    return Collections.nCopies(batch.size(), new byte[0]);
  }

  @Override
  public Snapshot snapshot() {
    return Snapshot.ofData(
        out -> {
          byte[] block = new byte[1024];
          for (int i = 0; i < kibibytes; i++) {
            out.write(block);
          }
          snapshotBytes.addAndGet(1024L * kibibytes);
        });
  }

  @Override
  public void restore(InputStream snapshot) throws IOException {
    snapshot.transferTo(OutputStream.nullOutputStream());
  }
}
