package io.raftlessons.cluster.services.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests finding frames in pieces of any size. */
class FrameDecoderTest {
  private static final List<Frame> FRAMES =
      List.of(
          new Frame(MessageType.RUN, 0x8000, ByteString.copyFromUtf8("step")),
          new Frame(MessageType.END, 0, ByteString.EMPTY),
          new Frame(MessageType.SIGNAL, 1, ByteString.copyFrom(new byte[300])));

  private final FrameDecoder decoder = new FrameDecoder();

  private static ByteString header(int length) {
    return ByteString.copyFrom(
        ByteBuffer.allocate(8)
            .putShort((short) MessageType.RUN)
            .putShort(2, (short) 0)
            .putInt(4, length)
            .array());
  }

  @Test
  void shortFrameDoesNotShareTheMemoryOfALongNeighbor() throws IOException {
    byte[] bytes = FRAMES.get(2).toBytes().concat(FRAMES.get(0).toBytes()).toByteArray();
    List<Frame> frames = decoder.take(UnsafeByteOperations.unsafeWrap(bytes));
    Arrays.fill(bytes, (byte) 1);
    assertThat(frames.get(1)).isEqualTo(FRAMES.get(0));
    assertThat(frames.get(0).content().byteAt(0)).as("the long frame is no copy").isOne();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 7, 8, 9, 100, 1000})
  void framesAreTheSameInPiecesOfAnySize(int piece) throws IOException {
    ByteString bytes = ByteString.EMPTY;
    for (Frame frame : FRAMES) {
      bytes = bytes.concat(frame.toBytes());
    }
    List<Frame> found = new ArrayList<>();
    for (int from = 0; from < bytes.size(); from += piece) {
      found.addAll(decoder.take(bytes.substring(from, Math.min(bytes.size(), from + piece))));
    }

    assertThat(found).isEqualTo(FRAMES);
    assertThat(found.get(0).requestsAck()).isTrue();
    assertThat(found.get(1).requestsAck()).isFalse();
  }

  @Test
  void longestFrameIsAccepted() throws IOException {
    assertThat(decoder.take(header(FrameDecoder.MAX_CONTENT_BYTES))).isEmpty();
    assertThat(decoder.take(ByteString.copyFrom(new byte[FrameDecoder.MAX_CONTENT_BYTES])))
        .singleElement()
        .satisfies(frame -> assertThat(frame.content().size()).isEqualTo(32 << 20));
  }

  @ParameterizedTest
  @ValueSource(ints = {FrameDecoder.MAX_CONTENT_BYTES + 1, Integer.MAX_VALUE, -1})
  void longerFrameIsRefusedBeforeItsContentArrives(int length) {
    assertThatIOException()
        .isThrownBy(() -> decoder.take(header(length)))
        .withMessage(
            "a message of %s bytes; at most 33554432 are allowed",
            Integer.toUnsignedString(length));
  }
}
