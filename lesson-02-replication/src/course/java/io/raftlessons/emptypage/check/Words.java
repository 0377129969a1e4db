package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.RaftServer.AppendEntries;
import io.raftlessons.emptypage.RaftServer.AppendEntriesReply;
import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.Message;
import io.raftlessons.emptypage.RaftServer.RequestVote;
import io.raftlessons.emptypage.RaftServer.RequestVoteReply;
import io.raftlessons.emptypage.RaftServer.Saved;
import java.util.List;
import java.util.StringJoiner;

/** Describes servers, entries and messages in stories. An entry is written as index:term. */
public final class Words {
  private Words() {}

  /** Returns the name of a server. Its digit is the argument {@code me} of the constructor. */
  public static String server(int server) {
    return "s" + server;
  }

  /** Returns the names of the servers whose bits are set. */
  static String servers(int set) {
    StringJoiner text = new StringJoiner(" ");
    for (int server = 0; set >> server != 0; server++) {
      if (Group.contains(set, server)) {
        text.add(server(server));
      }
    }
    return text.toString();
  }

  public static String entry(int index, Entry entry) {
    return index
        + ":"
        + entry.term()
        + " "
        + ("".equals(entry.command()) ? "no-op" : entry.command());
  }

  /** Describes the entries that follow an index. */
  static String entries(int prevIndex, List<Entry> entries) {
    StringJoiner text = new StringJoiner(" ", "[", "]");
    for (int i = 0; i < entries.size(); i++) {
      text.add((prevIndex + i + 1) + ":" + entries.get(i).term());
    }
    return text.toString();
  }

  public static String saved(Saved state) {
    String vote = state.votedFor() < 0 ? "-" : server(state.votedFor());
    return "currentTerm="
        + state.currentTerm()
        + " votedFor="
        + vote
        + " log="
        + entries(0, state.log());
  }

  static String message(Message message) {
    String term = " term=" + message.term();
    if (message instanceof RequestVote request) {
      return "RequestVote"
          + term
          + " lastLog="
          + request.lastLogIndex()
          + ":"
          + request.lastLogTerm();
    } else if (message instanceof RequestVoteReply reply) {
      return "RequestVoteReply" + term + (reply.granted() ? " granted" : " refused");
    } else if (message instanceof AppendEntries request) {
      return String.format(
          "AppendEntries%s prevLog=%s:%s %s commit=%s",
          term,
          request.prevLogIndex(),
          request.prevLogTerm(),
          entries(request.prevLogIndex(), request.entries()),
          request.leaderCommit());
    }
    AppendEntriesReply reply = (AppendEntriesReply) message;
    return "AppendEntriesReply"
        + term
        + (reply.success()
            ? " success up to " + (reply.prevLogIndex() + reply.count())
            : " refused prevLog=" + reply.prevLogIndex());
  }
}
