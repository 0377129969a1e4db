package io.raftlessons.emptypage.run;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** A bucket in S3 that keeps the newest snapshot of a cluster. Its methods block. */
public interface SnapshotBucket extends Closeable {
  /** Starts an S3 server. Lesson 5 provides this service, because it has the server and client. */
  interface Provider {
    SnapshotBucket start(Path directory) throws IOException;
  }

  /** Returns the address of the bucket, for messages. */
  String location();

  /** Stores a snapshot durably, and then deletes all but the one with the highest index. */
  void put(int index, String snapshot) throws IOException;

  /** Returns the snapshot with the highest index; empty if the bucket is empty. */
  Optional<String> newest() throws IOException;

  void clear() throws IOException;
}
