package io.raftlessons.cluster.services.invoker;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.FrameDecoder.Piece;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.protocol.wire.ProposeRunCompletion;
import io.raftlessons.cluster.services.protocol.wire.ProposeRunCompletionAck;
import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The closures of one attempt whose service keeps their results. In version 7 of the protocol, such
 * a service gets an acknowledgement in place of the stored result.
 *
 * <p>The invoker's loop owns this object's state.
 */
final class RequestedAcks {
  /** The bytes of a proposal with its header and its first field, which is the completion id. */
  private static final int HEAD_BYTES = Frame.HEADER_BYTES + 6;

  private static final Logger LOG = LoggerFactory.getLogger(RequestedAcks.class);

  /** The completion ids of the proposals that have requested an acknowledgement and lack it. */
  private final Set<Integer> requested = new TreeSet<>();

  /** Up to {@link #HEAD_BYTES} of the proposal that the service is sending; otherwise empty. */
  private ByteString head = ByteString.EMPTY;

  /** Notes a part of a message that the service has sent in this attempt. */
  void received(Piece piece) {
    if (piece.type() != MessageType.PROPOSE_RUN_COMPLETION) {
      return;
    }
    int wanted = Math.min(HEAD_BYTES - head.size(), piece.bytes().size());
    head = head.concat(piece.bytes().substring(0, wanted));
    if (piece.isLast()) {
      note(new Piece(piece.type(), head, true).frame());
      head = ByteString.EMPTY;
    }
  }

  private void note(Frame proposal) {
    if (!proposal.requestsAck()) {
      return;
    }
    CodedInputStream fields = proposal.content().newCodedInput();
    try {
      int first = WireFormat.getTagFieldNumber(fields.readTag());
      if (first == ProposeRunCompletion.RESULT_COMPLETION_ID_FIELD_NUMBER) {
        requested.add(fields.readUInt32());
      }
    } catch (IOException e) {
      LOG.debug("a service has sent a malformed message", e);
    }
  }

  /** Returns the message that tells the service about a new entry of its journal. */
  Frame messageFor(Frame entry) {
    if (requested.isEmpty() || !OpenClosures.isResult(entry)) {
      return entry;
    }
    int id = OpenClosures.completionId(entry);
    if (!requested.remove(id)) {
      return entry;
    }
    return Frame.of(
        MessageType.PROPOSE_RUN_COMPLETION_ACK,
        ProposeRunCompletionAck.newBuilder().setCompletionId(id).build());
  }
}
