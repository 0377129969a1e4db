package io.raftlessons.runtime;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;

/**
 * Detects that a client cancels its TLS handshake, for example after a timeout. A client that has
 * no keys yet says so in an unencrypted warning. The JDK tries to decrypt this warning, and reports
 * "Insufficient buffer remaining for AEAD cipher fragment".
 *
 * <p>This class follows the record boundaries (RFC 8446, 5.1), because the warning may be anywhere
 * in a read. A slow server reads it together with the client's first message.
 */
final class TlsCancellation {
  private static final int HEADER_BYTES = 5;
  private static final int LENGTH_OFFSET = 3;
  private static final byte ALERT = 21;
  private static final byte ENCRYPTED = 23;
  private static final byte WARNING = 1;

  /** The length of an unencrypted alert. Encrypted alerts are longer. */
  private static final int ALERT_BYTES = 2;

  /** The header of the current record, as far as it has arrived. */
  private final ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);

  /** How many bytes of the current record's content have arrived. */
  private int received;

  private boolean cancelled;

  /** Follows the next bytes from the client, without consuming them. */
  void read(ByteBuf bytes) {
    // After the first encrypted record, the client sends no unencrypted alert.
    for (int at = bytes.readerIndex();
        at < bytes.writerIndex() && header.get(0) != ENCRYPTED;
        at++) {
      read(bytes.getByte(at));
    }
  }

  private void read(byte next) {
    if (header.hasRemaining()) {
      header.put(next);
    } else if (++received == 1) {
      cancelled |= header.get(0) == ALERT && length() == ALERT_BYTES && next == WARNING;
    }
    if (!header.hasRemaining() && received == length()) {
      header.clear();
      received = 0;
    }
  }

  private int length() {
    return Short.toUnsignedInt(header.getShort(LENGTH_OFFSET));
  }

  /** Returns whether the client has cancelled the handshake. A fatal alert is no cancellation. */
  boolean isCancelled() {
    return cancelled;
  }
}
