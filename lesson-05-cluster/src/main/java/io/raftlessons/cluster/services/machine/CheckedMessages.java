package io.raftlessons.cluster.services.machine;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;

/** Reads messages with their lengths before them, and a checksum after the last one. */
final class CheckedMessages {
  private final CRC32C checksum = new CRC32C();
  private final InputStream in;

  /** Reads exactly the bytes of the messages, so the stream should be a buffered one. */
  CheckedMessages(InputStream stream) {
    in = new CheckedInputStream(stream, checksum);
  }

  <M extends MessageLite> M next(Parser<M> parser) throws IOException {
    M message = parser.parseDelimitedFrom(in);
    if (message == null) {
      throw new EOFException("snapshot ends early");
    }
    return message;
  }

  /** Returns the same stream, for a part that consists of plain numbers. */
  DataInput numbers() {
    return new DataInputStream(in);
  }

  void readChecksum() throws IOException {
    int computed = (int) checksum.getValue();
    byte[] stored = in.readNBytes(Integer.BYTES);
    if (stored.length < Integer.BYTES) {
      throw new EOFException("snapshot ends inside its checksum");
    }
    check(ByteBuffer.wrap(stored).getInt() == computed, "checksum");
  }

  static void check(boolean holds, String what) throws IOException {
    if (!holds) {
      throw new IOException("snapshot is damaged: " + what);
    }
  }
}
