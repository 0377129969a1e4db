package io.raftlessons.cluster.services.invoker;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Divides a replay into buffers. Each buffer costs at least one frame of HTTP/2 and one write, so
 * neighboring short entries are copied into one buffer. Long entries share the journal's memory.
 */
final class ReplayBuffers {
  /** The size up to which a copy needs about as much memory as the objects of a queued buffer. */
  private static final int SHORT_BYTES = 256;

  private ReplayBuffers() {}

  /** Returns buffers that together contain these bytes. */
  static List<ByteBuffer> of(ByteString bytes) {
    List<ByteBuffer> buffers = new ArrayList<>();
    int listed = 0;
    int position = 0;
    for (ByteBuffer part : bytes.asReadOnlyByteBufferList()) {
      int end = position + part.remaining();
      if (part.remaining() > SHORT_BYTES) {
        addJoined(bytes.substring(listed, position), buffers);
        buffers.add(part);
        listed = end;
      }
      position = end;
    }
    addJoined(bytes.substring(listed), buffers);
    return buffers;
  }

  private static void addJoined(ByteString shortParts, List<ByteBuffer> buffers) {
    if (!shortParts.isEmpty()) {
      buffers.add(shortParts.asReadOnlyByteBuffer());
    }
  }
}
