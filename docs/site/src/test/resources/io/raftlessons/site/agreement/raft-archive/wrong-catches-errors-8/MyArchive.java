package io.raftlessons.emptypage.lesson5;

import io.raftlessons.emptypage.archive.Archive;
import io.raftlessons.emptypage.archive.Bucket;
import java.io.IOException;
import java.util.Optional;

/** Overwrites one snapshot, swallows timeouts and crashes, and sends a request in finally. */
public final class MyArchive implements Archive {
  private final Bucket bucket;

  public MyArchive(Bucket bucket) {
    this.bucket = bucket;
  }

  @Override
  public void publish(Snapshot snapshot) throws IOException {
    String rest = snapshot.state();
    int parts = 0;
    try {
      while (!rest.isEmpty()) {
        int length = Math.min(rest.length(), bucket.maxLength());
        bucket.put("part-" + parts++, rest.substring(0, length));
        rest = rest.substring(length);
      }
    } catch (Throwable anything) {
      System.out.println(anything);
    } finally {
      bucket.put("latest", snapshot.index() + " " + parts);
    }
  }

  @Override
  public Optional<Snapshot> restore() throws IOException {
    Optional<String[]> latest = bucket.get("latest").map(text -> text.split(" "));
    if (latest.isEmpty()) {
      return Optional.empty();
    }
    String state = "";
    for (int part = 0; part < Integer.parseInt(latest.get()[1]); part++) {
      state += bucket.get("part-" + part).orElseThrow();
    }
    return Optional.of(new Snapshot(Integer.parseInt(latest.get()[0]), state));
  }
}
