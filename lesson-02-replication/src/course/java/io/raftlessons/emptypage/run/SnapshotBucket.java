package io.raftlessons.emptypage.run;

import io.raftlessons.emptypage.archive.Bucket;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;

/**
 * A whole bucket in S3. Its names and objects may be longer than those of a {@link Bucket}, and the
 * first page of a list has all names.
 */
public interface SnapshotBucket extends Bucket, Closeable {
  /** Starts an S3 server. Lesson 5 provides this service, because it has the server and client. */
  interface Provider {
    SnapshotBucket start(Path directory) throws IOException;
  }

  /** Returns the address of the bucket, for messages. */
  String location();
}
