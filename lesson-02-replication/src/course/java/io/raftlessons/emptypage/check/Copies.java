package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.RaftServer.AppendEntries;
import io.raftlessons.emptypage.RaftServer.AppendEntriesReply;
import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.Message;
import io.raftlessons.emptypage.RaftServer.RequestVote;
import io.raftlessons.emptypage.RaftServer.RequestVoteReply;
import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import io.raftlessons.emptypage.store.Store.Request;
import java.util.List;

/**
 * Copies messages and saved states down to their strings, as a network and a disk do. Without the
 * copies, a server that compares entries with {@code ==} would work only in the checker.
 */
public final class Copies {
  private Copies() {}

  static Saved of(Saved state) {
    return new Saved(state.currentTerm(), state.votedFor(), of(state.log()));
  }

  static Snapshot of(Snapshot snapshot) {
    return new Snapshot(snapshot.index(), snapshot.term(), snapshot.voters(), of(snapshot.state()));
  }

  static Request of(Request request) {
    return new Request(
        request.client(),
        request.number(),
        of(request.method()),
        of(request.key()),
        of(request.value()));
  }

  static String of(String text) {
    return new String(text.toCharArray());
  }

  public static Message of(Message message) {
    if (message instanceof RequestVote request) {
      return new RequestVote(request.term(), request.lastLogIndex(), request.lastLogTerm());
    } else if (message instanceof RequestVoteReply reply) {
      return new RequestVoteReply(reply.term(), reply.granted());
    } else if (message instanceof AppendEntries request) {
      return new AppendEntries(
          request.term(),
          request.prevLogIndex(),
          request.prevLogTerm(),
          of(request.entries()),
          request.leaderCommit());
    }
    AppendEntriesReply reply = (AppendEntriesReply) message;
    return new AppendEntriesReply(
        reply.term(),
        reply.success(),
        reply.prevLogIndex(),
        reply.count(),
        reply.hintIndex(),
        reply.hintTerm());
  }

  private static List<Entry> of(List<Entry> entries) {
    Entry[] copies = new Entry[entries.size()];
    for (int i = 0; i < copies.length; i++) {
      Entry entry = entries.get(i);
      String command = entry.command();
      copies[i] = new Entry(entry.term(), command == null ? command : of(command));
    }
    return List.of(copies); // the records need not copy an immutable list again
  }
}
