package io.raftlessons.emptypage.run;

import com.google.protobuf.ByteString;
import io.raftlessons.emptypage.RaftServer.AppendEntries;
import io.raftlessons.emptypage.RaftServer.AppendEntriesReply;
import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.Message;
import io.raftlessons.emptypage.RaftServer.RequestVote;
import io.raftlessons.emptypage.RaftServer.RequestVoteReply;
import io.raftlessons.wire.Envelope;
import java.util.List;

/** Converts the four messages of Figure 2 to the envelopes of the transport, and back. */
public final class Envelopes {
  private Envelopes() {}

  public static Envelope.Builder wrap(Message message) {
    Envelope.Builder envelope = Envelope.newBuilder().setTerm(message.term());
    if (message instanceof RequestVote request) {
      envelope
          .getRequestVoteBuilder()
          .setLastLogIndex(request.lastLogIndex())
          .setLastLogTerm(request.lastLogTerm());
    } else if (message instanceof RequestVoteReply reply) {
      envelope.getRequestVoteReplyBuilder().setGranted(reply.granted());
    } else if (message instanceof AppendEntries request) {
      var body =
          envelope
              .getAppendEntriesBuilder()
              .setPrevLogIndex(request.prevLogIndex())
              .setPrevLogTerm(request.prevLogTerm())
              .setLeaderCommit(request.leaderCommit());
      int index = request.prevLogIndex();
      for (Entry entry : request.entries()) {
        body.addEntriesBuilder()
            .setIndex(++index)
            .setTerm(entry.term())
            .setData(ByteString.copyFromUtf8(entry.command()));
      }
    } else if (message instanceof AppendEntriesReply reply) {
      envelope
          .getAppendEntriesReplyBuilder()
          .setSuccess(reply.success())
          .setPrevLogIndex(reply.prevLogIndex())
          .setCount(reply.count())
          .setHintIndex(reply.hintIndex())
          .setHintTerm(reply.hintTerm());
    }
    return envelope;
  }

  public static Message unwrap(Envelope envelope) {
    int term = (int) envelope.getTerm();
    return switch (envelope.getBodyCase()) {
      case REQUEST_VOTE -> {
        var body = envelope.getRequestVote();
        yield new RequestVote(term, (int) body.getLastLogIndex(), (int) body.getLastLogTerm());
      }
      case REQUEST_VOTE_REPLY ->
          new RequestVoteReply(term, envelope.getRequestVoteReply().getGranted());
      case APPEND_ENTRIES -> {
        var body = envelope.getAppendEntries();
        List<Entry> entries =
            body.getEntriesList().stream()
                .map(entry -> new Entry((int) entry.getTerm(), entry.getData().toStringUtf8()))
                .toList();
        yield new AppendEntries(
            term,
            (int) body.getPrevLogIndex(),
            (int) body.getPrevLogTerm(),
            entries,
            (int) body.getLeaderCommit());
      }
      case APPEND_ENTRIES_REPLY -> {
        var body = envelope.getAppendEntriesReply();
        yield new AppendEntriesReply(
            term,
            body.getSuccess(),
            (int) body.getPrevLogIndex(),
            (int) body.getCount(),
            (int) body.getHintIndex(),
            (int) body.getHintTerm());
      }
      default -> throw new IllegalArgumentException(envelope.getBodyCase() + " is not in Figure 2");
    };
  }
}
