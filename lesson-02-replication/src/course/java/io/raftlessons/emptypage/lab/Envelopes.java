package io.raftlessons.emptypage.lab;

import com.google.protobuf.ByteString;
import io.raftlessons.emptypage.RaftServer.AppendEntries;
import io.raftlessons.emptypage.RaftServer.AppendEntriesReply;
import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.Message;
import io.raftlessons.emptypage.RaftServer.RequestVote;
import io.raftlessons.emptypage.RaftServer.RequestVoteReply;
import io.raftlessons.emptypage.check.Entries;
import io.raftlessons.emptypage.snapshots.SnapshotServer.InstallSnapshot;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import io.raftlessons.emptypage.store.ReadServer.Probe;
import io.raftlessons.wire.Entry.Type;
import io.raftlessons.wire.Envelope;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Converts the messages of "your own Raft" to the envelopes of the simulator, and back. A receiver
 * chooses among {@link #unwrapSnapshot}, {@link #unwrapProbe} and {@link #unwrap} with {@link
 * #isSnapshot} and {@link #isProbe}.
 */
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
            .setType(entry.command() == null ? Type.NOOP : Type.COMMAND)
            .setData(ByteString.copyFromUtf8(Entries.command(entry)));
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

  public static Envelope.Builder wrap(InstallSnapshot message) {
    Snapshot snapshot = message.snapshot();
    Envelope.Builder envelope = Envelope.newBuilder().setTerm(message.term());
    var body = envelope.getInstallSnapshotBuilder();
    body.setData(ByteString.copyFromUtf8(snapshot.state()));
    var meta = body.getMetaBuilder().setIndex(snapshot.index()).setTerm(snapshot.term());
    for (int voter : snapshot.voters()) {
      meta.getConfigurationBuilder().addServersBuilder().setId(Integer.toString(voter));
    }
    return envelope;
  }

  /** Wraps a probe as a ReadIndex or its reply, with the round as the id of the request. */
  public static Envelope.Builder wrap(Probe message) {
    Envelope.Builder envelope = Envelope.newBuilder().setTerm(message.term());
    if (message.isReply()) {
      envelope.getReadIndexReplyBuilder().setRequestId(message.round());
    } else {
      envelope.getReadIndexBuilder().setRequestId(message.round());
    }
    return envelope;
  }

  public static boolean isSnapshot(Envelope envelope) {
    return envelope.hasInstallSnapshot();
  }

  public static boolean isProbe(Envelope envelope) {
    return envelope.hasReadIndex() || envelope.hasReadIndexReply();
  }

  public static InstallSnapshot unwrapSnapshot(Envelope envelope) {
    var meta = envelope.getInstallSnapshot().getMeta();
    Set<Integer> voters = new TreeSet<>();
    for (var server : meta.getConfiguration().getServersList()) {
      voters.add(Integer.parseInt(server.getId()));
    }
    String state = envelope.getInstallSnapshot().getData().toStringUtf8();
    Snapshot snapshot = new Snapshot((int) meta.getIndex(), (int) meta.getTerm(), voters, state);
    return new InstallSnapshot((int) envelope.getTerm(), snapshot);
  }

  public static Probe unwrapProbe(Envelope envelope) {
    boolean isReply = envelope.hasReadIndexReply();
    long round =
        isReply
            ? envelope.getReadIndexReply().getRequestId()
            : envelope.getReadIndex().getRequestId();
    return new Probe((int) envelope.getTerm(), (int) round, isReply);
  }

  /** Returns the message of Figure 2 that is in the envelope. */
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
                .map(
                    entry ->
                        entry.getType() == Type.NOOP
                            ? Entries.withoutCommand((int) entry.getTerm())
                            : new Entry((int) entry.getTerm(), entry.getData().toStringUtf8()))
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
