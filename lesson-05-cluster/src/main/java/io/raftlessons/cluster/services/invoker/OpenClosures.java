package io.raftlessons.cluster.services.invoker;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.FrameDecoder;
import io.raftlessons.cluster.services.protocol.FrameDecoder.Piece;
import io.raftlessons.cluster.services.protocol.FrameTooLongException;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.protocol.wire.Completion;
import io.raftlessons.cluster.services.protocol.wire.RunCommand;
import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The closures of one attempt whose results are not stored. An SDK does not report whether it has
 * started a closure, so each of them may be running, or its handler may have abandoned it.
 *
 * <p>The invoker's loop owns this object's state.
 */
final class OpenClosures {
  private static final int RESULT = MessageType.completionOf(MessageType.RUN);
  private static final Logger LOG = LoggerFactory.getLogger(OpenClosures.class);

  /** The completion ids of the open closures that earlier attempts have announced. */
  private final Set<Integer> replayed = new TreeSet<>();

  /** The number of open closures that this attempt has announced. */
  private int announced;

  /** Finds the closures that the service may run again without announcing them again. */
  void replay(ByteString frames) {
    try {
      for (Piece entry : new FrameDecoder().take(frames, Integer.MAX_VALUE)) {
        if (entry.type() == MessageType.RUN) {
          replayed.add(completionId(entry.type(), entry.bytes().substring(Frame.HEADER_BYTES)));
        } else if (entry.type() == RESULT) {
          replayed.remove(completionId(entry.type(), entry.bytes().substring(Frame.HEADER_BYTES)));
        }
      }
    } catch (FrameTooLongException e) {
      // The Start message holds the whole state of an object, so it may be longer than any entry.
      LOG.debug("cannot find the closures of a replay", e);
    }
  }

  /** Notes that the service has announced a closure in this attempt. */
  void announce() {
    announced++;
  }

  /** Notes a new entry of the journal, which may be the result of a closure. */
  void stored(Frame entry) {
    if (entry.type() == RESULT && !replayed.remove(completionId(RESULT, entry.content()))) {
      announced = Math.max(0, announced - 1);
    }
  }

  boolean hasAny() {
    return hasAnnounced() || !replayed.isEmpty();
  }

  /** Returns whether a closure is open that this attempt has announced. */
  boolean hasAnnounced() {
    return announced > 0;
  }

  /** Returns the completion id of a closure or of its result; 0 if the entry is malformed. */
  private static int completionId(int type, ByteString content) {
    CodedInputStream in = content.newCodedInput();
    in.enableAliasing(true); // A result may have many megabytes, which must not be copied.
    try {
      return type == RESULT
          ? Completion.parseFrom(in).getCompletionId()
          : RunCommand.parseFrom(in).getResultCompletionId();
    } catch (IOException e) {
      LOG.debug("a service has sent a malformed closure", e);
      return 0;
    }
  }
}
