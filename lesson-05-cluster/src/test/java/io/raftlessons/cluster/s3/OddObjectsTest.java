package io.raftlessons.cluster.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlessons.cluster.text.OddTexts;
import io.raftlessons.snapshots.MetaJson;
import io.raftlessons.wire.SnapshotMeta;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Other programs can write to the bucket, so its objects may contain anything. */
class OddObjectsTest {
  @Test
  void anyListOfSnapshotsIsReadOrRefusedQuickly() {
    byte[] valid = new Retained(1, new SnapshotOwner("test", 7), List.of()).encode();
    OddTexts.check(
        100_000,
        Retained.BrokenException.class,
        text -> Retained.decode("list", text.getBytes(UTF_8)),
        new String(valid, UTF_8));
  }

  @Test
  void anyDescriptionOfASnapshotIsReadOrRefusedQuickly() {
    byte[] valid = MetaJson.encode(SnapshotMeta.newBuilder().setId("1-2-3").build());
    OddTexts.check(
        100_000,
        MetaJson.BrokenException.class,
        text -> MetaJson.decode("meta", text.getBytes(UTF_8)),
        new String(valid, UTF_8));
  }
}
