package io.raftlessons.replication;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftlessons.wire.Entry;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class BatchCodecTest {
  private final BatchCodec codec = new BatchCodec();

  @Test
  void bufferOfALargeBatchIsFreedByTheNextSmallOne() throws IOException {
    assertThat(bufferAfter(8 << 20)).hasSizeGreaterThan(8 << 20);
    byte[] kept = bufferAfter(100);
    assertThat(kept.length).isLessThanOrEqualTo(BatchCodec.KEPT_BYTES);
    assertThat(bufferAfter(1_000)).isSameAs(kept);
  }

  private byte[] bufferAfter(int bytes) throws IOException {
    Entry entry = Entry.newBuilder().setData(ByteString.copyFrom(new byte[bytes])).build();
    codec.encode(1, new BatchCodec.Link(0, 0), 1, List.of(entry), BatchCodec.entryBytes(entry));
    return codec.encoded().array();
  }
}
