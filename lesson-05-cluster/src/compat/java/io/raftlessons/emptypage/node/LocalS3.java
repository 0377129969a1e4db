package io.raftlessons.emptypage.node;

import io.raftlessons.runtime.RealDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Runs the S3 server in the directory "s3", where a copy of 0.10's {@code Main} looks for it.
 *
 * @deprecated use the command {@code bucket} of {@link io.raftlessons.kvstore.Main}
 */
@Deprecated
public final class LocalS3 {
  private LocalS3() {}

  public static void main(String[] args) throws InterruptedException {
    Path data = Path.of(System.getProperty("data", "target/by-hand"));
    try {
      if (!Files.exists(data.resolve("bucket"))) {
        new RealDisk(data).createDirectories("s3/objects");
      }
    } catch (IOException e) {
      System.err.println("Stopped: " + e + ". Choose another -Ddata");
      System.exit(1);
    }
    io.raftlessons.kvstore.Main.main(new String[] {"bucket"});
  }
}
