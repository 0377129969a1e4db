package io.raftlessons.cluster.services.protocol;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import java.nio.ByteBuffer;

/**
 * A message with its header. The content stays as the bytes that were received, because a replay
 * must repeat exactly what the service has said.
 *
 * @param type see {@link MessageType}
 * @param flags bit 15 requests an acknowledgement
 * @param time log time at which the message came into a journal, in milliseconds; 0 if it is in
 *     none, or if its record lacks the rule {@code KEEPS_HISTORY}
 */
public record Frame(int type, int flags, ByteString content, long time) {
  public static final int HEADER_BYTES = 8;
  private static final int REQUESTS_ACK = 0x8000;

  public Frame(int type, int flags, ByteString content) {
    this(type, flags, content, 0);
  }

  public static Frame of(int type, MessageLite message) {
    return new Frame(type, 0, message.toByteString());
  }

  public boolean requestsAck() {
    return (flags & REQUESTS_ACK) != 0;
  }

  public ByteString toBytes() {
    ByteBuffer header =
        ByteBuffer.allocate(HEADER_BYTES)
            .putShort((short) type)
            .putShort((short) flags)
            .putInt(content.size())
            .flip();
    return ByteString.copyFrom(header).concat(content);
  }
}
