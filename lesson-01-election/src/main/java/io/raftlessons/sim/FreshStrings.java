package io.raftlessons.sim;

import com.google.protobuf.ByteString;
import io.raftlessons.runtime.Internal;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.HardState;
import io.raftlessons.wire.Server;
import io.raftlessons.wire.SnapshotMeta;

/**
 * Replaces the strings of a message by new objects, as decoding does. A message that is only passed
 * on within a JVM has the same string objects as its sender. Code that compares ids with {@code ==}
 * would work with them, but fail on a real network.
 *
 * <p>The message stays the same object. When a generated message is asked for the bytes of a
 * string, it keeps only the bytes, and decodes them again when it is asked for the string.
 */
@Internal
public final class FreshStrings {
  private FreshStrings() {}

  /** Returns the message itself. */
  public static Envelope in(Envelope message) {
    ByteString unused = message.getFromBytes();
    unused = message.getToBytes();
    if (message.hasInstallSnapshot()) {
      SnapshotMeta meta = message.getInstallSnapshot().getMeta();
      unused = meta.getIdBytes();
      for (Server server : meta.getConfiguration().getServersList()) {
        unused = server.getIdBytes();
      }
    } else if (message.hasInstallSnapshotReply()) {
      unused = message.getInstallSnapshotReply().getIdBytes();
    }
    return message;
  }

  /** Returns the hard state itself. */
  public static HardState in(HardState state) {
    ByteString unused = state.getVotedForBytes();
    return state;
  }
}
