package io.raftlessons.cluster.services.invoker;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReplayBuffersTest {
  @Test
  void shortNeighborsShareABufferAndLongEntriesKeepTheirOwn() {
    List<ByteString> entries =
        Stream.of(900, 200, 201, 800, 700, 202, 203)
            .map(size -> ByteString.copyFromUtf8(size + "x".repeat(size - 3)))
            .toList();
    ByteString replay = ByteString.copyFrom(entries);

    List<ByteBuffer> buffers = ReplayBuffers.of(replay);

    assertThat(buffers).extracting(ByteBuffer::remaining).containsExactly(900, 401, 800, 700, 405);
    assertThat(ByteString.copyFrom(buffers.stream().map(ByteString::copyFrom).toList()))
        .isEqualTo(replay);
  }
}
