package io.raftlessons.emptypage.node;

import io.raftlessons.cluster.s3.EmbeddedS3;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Runs an S3 server for {@link Main}. It stands in for Amazon, and is no part of the program. */
public final class LocalS3 {
  private LocalS3() {}

  public static void main(String[] args) throws InterruptedException {
    try (EmbeddedS3 s3 =
        EmbeddedS3.start(
            Main.DATA.resolve("s3"), Main.S3_PORT, Optional.empty(), List.of(PlainBucket.NAME))) {
      System.out.println("S3 runs at " + s3.endpoint());
      Thread.currentThread().join();
    } catch (IOException e) {
      // The server's own advice names the options of the production cluster.
      System.err.println(("Stopped: " + e.getMessage()).replaceFirst("port with .*", "-Dport"));
      System.exit(1);
    }
  }
}
