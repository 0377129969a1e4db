package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.RaftServer.AppendEntries;
import io.raftlessons.emptypage.RaftServer.AppendEntriesReply;
import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.RequestVote;
import io.raftlessons.emptypage.RaftServer.RequestVoteReply;
import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.emptypage.snapshots.SnapshotServer.InstallSnapshot;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import io.raftlessons.emptypage.store.ReadServer.Probe;
import io.raftlessons.emptypage.store.Store.Request;
import java.util.List;
import java.util.StringJoiner;

/** Describes servers, entries and messages in stories. An entry is written as index:term. */
public final class Words {
  /** Stands for the empty value of a write, in a story and in a script. */
  public static final String EMPTY_VALUE = "\"\"";

  /** The number of entries that are shown of the end of a long log. */
  private static final int LAST_ENTRIES = 8;

  private Words() {}

  /** Returns the name of a server. Its digit is the argument {@code me} of the constructor. */
  public static String server(int server) {
    return "s" + server;
  }

  /** Returns the names of the servers whose bits are set. */
  public static String servers(int set) {
    StringJoiner text = new StringJoiner(" ");
    for (int server = 0; set >> server != 0; server++) {
      if (Group.contains(set, server)) {
        text.add(server(server));
      }
    }
    return text.toString();
  }

  static String serversOrNone(int set) {
    return set == 0 ? "none" : servers(set);
  }

  public static String client(int client) {
    return "c" + client;
  }

  /** Describes a request, such as "c0 #2 PUT a v1". */
  public static String request(Request request) {
    String sender = client(request.client()) + " #" + request.number();
    boolean writesEmpty = request.value().isEmpty() && !request.method().equals("GET");
    String value = writesEmpty ? EMPTY_VALUE : request.value();
    return String.join(" ", sender, request.method(), request.key(), value).strip();
  }

  /** Describes an answer as an effect of a server. */
  public static String answer(Request request, String value, boolean isLost) {
    return "answers " + client(request.client()) + " \"" + value + (isLost ? "\" (lost)" : "\"");
  }

  /** Describes a snapshot by its last entry and its voters, such as "4:2(s0 s1 s3)". */
  public static String snapshot(Snapshot snapshot) {
    return snapshot.index()
        + ":"
        + snapshot.term()
        + voters(Configurations.bits(snapshot.voters()));
  }

  private static String voters(int set) {
    return "(" + servers(set) + ")";
  }

  public static String entry(int index, Entry entry) {
    return index
        + ":"
        + entry.term()
        + " "
        + ("".equals(entry.command()) ? "no-op" : entry.command());
  }

  /**
   * Describes the entries that follow an index. A configuration also shows its voters. Of a long
   * list, the middle is left out.
   */
  public static String entries(int prevIndex, List<Entry> entries) {
    if (entries.size() <= 3 * LAST_ENTRIES) {
      return "[" + allEntries(prevIndex, entries) + "]";
    }
    int skipped = entries.size() - LAST_ENTRIES;
    return "["
        + allEntries(prevIndex, entries.subList(0, 1))
        + " ... "
        + allEntries(prevIndex + skipped, entries.subList(skipped, entries.size()))
        + "]";
  }

  private static String allEntries(int prevIndex, List<Entry> entries) {
    StringJoiner text = new StringJoiner(" ");
    for (int i = 0; i < entries.size(); i++) {
      int voters = Configurations.votersIn(entries.get(i));
      text.add(
          (prevIndex + i + 1) + ":" + entries.get(i).term() + (voters == 0 ? "" : voters(voters)));
    }
    return text.toString();
  }

  public static String saved(Saved state) {
    return termAndVote(state) + " log=[" + allEntries(0, state.log()) + "]";
  }

  public static String disk(Disk disk) {
    return disk(disk.afterSnapshot(), disk.snapshot());
  }

  /** Describes a saved state whose log begins after a snapshot. */
  public static String disk(Saved state, Snapshot snapshot) {
    return termAndVote(state) + " log=" + log(state, snapshot);
  }

  private static String termAndVote(Saved state) {
    String vote = state.votedFor() < 0 ? "-" : server(state.votedFor());
    return "currentTerm=" + state.currentTerm() + " votedFor=" + vote;
  }

  /** Describes the saved log, after the snapshot if there is one. */
  static String log(Disk disk) {
    return log(disk.afterSnapshot(), disk.snapshot());
  }

  private static String log(Saved state, Snapshot snapshot) {
    String entries = entries(snapshot.index(), state.log());
    return snapshot.index() == 0 ? entries : "snapshot " + snapshot(snapshot) + " + " + entries;
  }

  /** Describes a {@code Message}, an {@code InstallSnapshot} or a {@code Probe}. */
  public static String message(Object message) {
    String term = " term=" + Messages.term(message);
    if (message instanceof InstallSnapshot request) {
      return "InstallSnapshot" + term + " " + snapshot(request.snapshot());
    } else if (message instanceof Probe probe) {
      return (probe.isReply() ? "Probe reply" : "Probe") + term + " round=" + probe.round();
    } else if (message instanceof RequestVote request) {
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
