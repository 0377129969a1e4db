package io.raftlessons.replication.sim;

import com.google.protobuf.ByteString;
import io.raftlessons.core.Effect;
import io.raftlessons.core.Effect.RoleChanged;
import io.raftlessons.core.Effects;
import io.raftlessons.core.RaftCore;
import io.raftlessons.core.Role;
import io.raftlessons.replication.LogEffect;
import io.raftlessons.replication.LogStore;
import io.raftlessons.replication.LogWrite;
import io.raftlessons.sim.Check;
import io.raftlessons.sim.ReachCounters;
import io.raftlessons.sim.Violation;
import io.raftlessons.wire.AppendEntriesReply;
import io.raftlessons.wire.Entry;
import io.raftlessons.wire.Envelope;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks the other rules of Figure 3 at every step: Leader Append-Only, Log Matching, Leader
 * Completeness and State Machine Safety. It also checks that a leader commits only by an entry of
 * its own term, and that a server never loses an acknowledged entry in a crash. It keeps its own
 * copy of every log. The copies are made from what the servers write and not from what they report.
 * If a snapshot covers the beginning of a log, the copy contains the committed entries there.
 */
public final class LogChecks implements Check {
  /** An entry with a hash of its data. Its index is its position in the list. */
  private record Mark(long term, int type, long time, int data) {
    static Mark of(Entry entry) {
      return new Mark(
          entry.getTerm(),
          entry.getType().getNumber(),
          entry.getTime(),
          entry.getData().hashCode());
    }
  }

  private record Place(long index, long term) implements Comparable<Place> {
    @Override
    public int compareTo(Place other) {
      return index != other.index
          ? Long.compare(index, other.index)
          : Long.compare(term, other.term);
    }
  }

  /** The entry at a certain index and term, and the term of the entry before it. */
  private record Known(Mark mark, long previousTerm) {}

  private static final class Server {
    List<Mark> log = new ArrayList<>();
    long term;
    Role role = Role.FOLLOWER;
    long promised;
    long commitIndex;
    long handedOut;

    /**
     * Replaces the log by a snapshot. Acknowledged entries beyond the snapshot do not count any
     * more, because they were never committed.
     */
    void replaceBy(List<Mark> snapshot) {
      log = snapshot;
      promised = Math.min(promised, snapshot.size());
    }
  }

  private final ReachCounters reach;
  private final boolean numbered;
  private final Map<String, Server> servers = new TreeMap<>();
  private final Map<Place, Known> known = new TreeMap<>();
  private final Set<Long> commands = new TreeSet<>();
  private final List<Mark> committed = new ArrayList<>();

  /** For each committed entry, the term of the server that committed it first. */
  private final List<Long> committedIn = new ArrayList<>();

  private long committedCommands;
  private long applied;

  /**
   * @param numbered whether every command begins with eight bytes that no other command has. If so,
   *     no command may be committed twice
   */
  public LogChecks(ReachCounters reach, boolean numbered) {
    this.reach = reach;
    this.numbered = numbered;
  }

  /**
   * Checks the log with which a server starts. The log must contain everything that the server
   * acknowledged before.
   *
   * @throws IOException if the store cannot be read
   */
  public void restarted(String id, LogStore store) throws IOException {
    restarted(id, store, 0);
  }

  /**
   * Checks the log of a server that starts with a snapshot.
   *
   * @param snapshot the last index of the snapshot; 0 if there is none
   */
  public void restarted(String id, LogStore store, long snapshot) throws IOException {
    Server before = servers.get(id);
    Server now = new Server();
    now.commitIndex = snapshot;
    now.handedOut = snapshot;
    long last = store.lastIndex();
    now.log = committedUpTo(id, last == 0 ? snapshot : store.firstIndex() - 1);
    while (now.log.size() < last) {
      store.read(now.log.size() + 1, 1 << 20).forEach(entry -> now.log.add(Mark.of(entry)));
    }
    if (!hasCommitted(now, snapshot)) {
      throw new Violation(
          "SnapshotFitsLog",
          id
              + " starts with a snapshot up to entry "
              + snapshot
              + " and a log that contradicts it");
    }
    if (before != null && !hasCommitted(before, snapshot)) {
      before.replaceBy(committedUpTo(id, snapshot));
    }
    if (before != null) {
      for (int i = 0; i < before.promised; i++) {
        if (i >= now.log.size() || !now.log.get(i).equals(before.log.get(i))) {
          throw new Violation(
              "DurableBeforePromised",
              id
                  + " acknowledged entry "
                  + (i + 1)
                  + " but does not have it after its restart: "
                  + (i < now.log.size()
                      ? "it has a different entry there"
                      : "its log ends at entry " + now.log.size()));
        }
      }
      now.promised = before.promised;
      if (now.log.size() < before.log.size()) {
        reach.count("entries lost in a crash before their acknowledgement");
      }
    }
    servers.put(id, now);
  }

  /** Returns a copy of the committed entries up to {@code index}. */
  private List<Mark> committedUpTo(String id, long index) {
    if (index > committed.size()) {
      throw new Violation(
          "SnapshotIsCommitted",
          id
              + " has a snapshot up to entry "
              + index
              + ", but the number of committed entries is "
              + committed.size());
    }
    return new ArrayList<>(committed.subList(0, (int) index));
  }

  private boolean hasCommitted(Server server, long index) {
    int count = (int) index;
    return server.log.size() >= count
        && server.log.subList(0, count).equals(committed.subList(0, count));
  }

  /** Checks a snapshot that is about to replace the state of a server's state machine. */
  public void restoring(String id, long index) {
    committedUpTo(id, index);
    Server server = servers.get(id);
    if (server == null || index <= server.handedOut) {
      throw new Violation(
          "NeverBack", id + " restores an old snapshot, which ends at entry " + index);
    }
    server.handedOut = index;
  }

  /** Notes that a server has told its leader that it has a snapshot up to {@code index}. */
  public void installed(String id, long term, long index) {
    Server server = servers.get(id);
    if (server != null && term == server.term) {
      if (!hasCommitted(server, index)) {
        throw new Violation(
            "InstalledIsThere",
            id + " lacks the snapshot that it has reported, up to entry " + index);
      }
      server.promised = Math.max(server.promised, index);
    }
  }

  @Override
  public void stepped(String id, RaftCore core, Object input, Effects effects) {
    Server server = servers.get(id);
    if (server == null) {
      throw new IllegalStateException(id + " made a step before it was announced");
    }
    int committedBefore = committed.size();
    boolean ledBefore = server.role == Role.LEADER;
    boolean ledThisTerm = ledBefore && server.term == core.currentTerm();
    server.term = core.currentTerm();
    server.role = core.role();
    for (Effect effect : effects.list()) {
      if (effect instanceof LogWrite.WriteLog write) {
        written(id, server, write, ledBefore && server.role == Role.LEADER);
      } else if (effect instanceof LogWrite.ResetLog) {
        reset(id, server, effects);
      }
    }
    for (Effect effect : effects.list()) {
      if (effect instanceof LogEffect.Committed now) {
        committed(id, server, now.commitIndex());
      } else if (effect instanceof LogEffect.Apply apply) {
        handedOut(id, server, apply.entries());
      } else if (effect instanceof LogEffect.LoadLog) {
        reach.count("old entries read back from the store");
      } else if (effect instanceof RoleChanged change && change.role() == Role.LEADER) {
        leads(id, server);
      }
    }
    boolean leads = ledThisTerm || server.role == Role.LEADER;
    if (leads && committed.size() > committedBefore) {
      checkCommitIsOfOwnTerm(id, server);
    }
  }

  private void written(String id, Server server, LogWrite.WriteLog write, boolean leads) {
    int size = server.log.size();
    if (write.from() > size + 1 || write.from() < 1) {
      throw new Violation(
          "NoHoles",
          id + " writes entry " + write.from() + ", but its log has " + size + " entries");
    }
    int lost = (int) (size + 1 - write.from());
    if (lost > 0) {
      if (leads) {
        throw new Violation(
            "LeaderAppendOnly",
            id + " is the leader and truncates its log from entry " + write.from());
      }
      reach.count(lost > 1 ? "truncation of two and more entries" : "truncation of one entry");
      server.log.subList(size - lost, size).clear();
      server.promised = Math.min(server.promised, write.from() - 1);
    }
    for (Entry entry : write.entries()) {
      logMatching(id, server, entry);
      server.log.add(Mark.of(entry));
    }
  }

  /**
   * Checks that a snapshot may replace the log. In the same step, the server reports where the
   * snapshot ends.
   */
  private void reset(String id, Server server, Effects effects) {
    long index = restored(effects);
    if (server.role == Role.LEADER) {
      throw new Violation("LeaderAppendOnly", id + " is the leader and discards its log");
    }
    if (hasCommitted(server, index)) {
      throw new Violation(
          "SuffixIsKept",
          id + " discards a log that agrees with the snapshot up to entry " + index);
    }
    int size = server.log.size();
    boolean prefix = size < index && hasCommitted(server, size);
    reach.count("install over a " + (prefix ? "shorter" : "conflicting") + " log");
    if (size >= index) {
      reach.count("install over another entry at its end");
    }
    server.replaceBy(committedUpTo(id, index));
  }

  /** Returns the last index of the snapshot that has replaced the log in this step. */
  public static long restored(Effects effects) {
    boolean reset = false;
    for (Effect effect : effects.list()) {
      reset |= effect instanceof LogWrite.ResetLog;
      if (reset && effect instanceof LogEffect.Committed now) {
        return now.commitIndex();
      }
    }
    throw new Violation("SnapshotIsCommitted", "a log is discarded, but commitIndex is not set");
  }

  private void logMatching(String id, Server server, Entry entry) {
    int size = server.log.size();
    if (entry.getIndex() != size + 1) {
      throw new Violation(
          "NoHoles", id + " appends entry " + entry.getIndex() + " after entry " + size);
    }
    long previousTerm = size == 0 ? 0 : server.log.get(size - 1).term();
    Known here = new Known(Mark.of(entry), previousTerm);
    Known before = known.putIfAbsent(new Place(entry.getIndex(), entry.getTerm()), here);
    if (before != null && !before.equals(here)) {
      throw new Violation(
          "LogMatching",
          "entry "
              + entry.getIndex()
              + " of term "
              + entry.getTerm()
              + " at "
              + id
              + ", or the entry before it, differs from that of another server");
    }
  }

  private void committed(String id, Server server, long index) {
    if (index < server.commitIndex || index > server.log.size()) {
      throw new Violation(
          "MonotonicCommit",
          id
              + " moves commitIndex from "
              + server.commitIndex
              + " to "
              + index
              + ", its log has "
              + server.log.size()
              + " entries");
    }
    for (int i = (int) server.commitIndex; i < index; i++) {
      Mark mark = server.log.get(i);
      if (i == committed.size()) {
        committed.add(mark);
        if (mark.type() == Entry.Type.COMMAND_VALUE) {
          committedCommands++;
        }
        committedIn.add(server.term);
        checkLeaderCompleteness(i, mark, server.term);
        reach.count("entry committed");
        if (mark.term() < server.term) {
          reach.count("entry of an earlier term committed");
        }
      } else if (!committed.get(i).equals(mark)) {
        throw new Violation(
            "CommittedNeverChanges",
            id + " commits a different entry " + (i + 1) + " than another server did");
      }
    }
    server.commitIndex = index;
  }

  /**
   * Checks that the newest committed entry is of the leader's own term. An entry of an earlier term
   * may still be overwritten, even if a majority has it (§5.4.2).
   */
  private void checkCommitIsOfOwnTerm(String id, Server server) {
    long term = committed.get(committed.size() - 1).term();
    if (term != server.term) {
      throw new Violation(
          "OwnTermCommits",
          String.format(
              Locale.ROOT,
              "%s leads term %d and commits up to entry %d, which is of term %d",
              id,
              server.term,
              committed.size(),
              term));
    }
  }

  /**
   * Checks the leaders of later terms that were elected before this entry was known to be
   * committed.
   */
  private void checkLeaderCompleteness(int i, Mark mark, long committedBy) {
    servers.forEach(
        (id, server) -> {
          boolean later = server.role == Role.LEADER && server.term > committedBy;
          if (later && (i >= server.log.size() || !server.log.get(i).equals(mark))) {
            throw new Violation(
                "LeaderCompleteness",
                id + " leads term " + server.term + " without entry " + (i + 1));
          }
        });
  }

  private void handedOut(String id, Server server, List<Entry> entries) {
    for (Entry entry : entries) {
      long index = entry.getIndex();
      if (index != server.handedOut + 1 || index > server.commitIndex) {
        throw new Violation(
            "AppliedIsCommittedPrefix",
            id
                + " applies entry "
                + index
                + " after entry "
                + server.handedOut
                + ", and its commitIndex is "
                + server.commitIndex);
      }
      server.handedOut = index;
      if (!committed.get((int) index - 1).equals(Mark.of(entry))) {
        throw new Violation(
            "StateMachineSafety",
            id + " applies a different entry " + index + " than the committed one");
      }
      if (index > applied) {
        applied = index;
        onlyOnce(entry);
      }
    }
  }

  /**
   * Checks that a command is committed only once. Every proposal begins with its own number and is
   * made once.
   */
  private void onlyOnce(Entry entry) {
    if (numbered
        && entry.getType() == Entry.Type.COMMAND
        && !commands.add(entry.getData().asReadOnlyByteBuffer().getLong())) {
      throw new Violation("CommittedOnce", "entry " + entry.getIndex() + " was committed before");
    }
  }

  /**
   * Checks that a new leader has all entries that were committed in earlier terms (§5.4). A leader
   * can be elected by late votes when a later term has already committed entries. It need not have
   * these entries.
   */
  private void leads(String id, Server server) {
    for (int i = 0; i < committed.size(); i++) {
      boolean has = i < server.log.size() && server.log.get(i).equals(committed.get(i));
      if (!has && committedIn.get(i) < server.term) {
        throw new Violation(
            "LeaderCompleteness",
            id + " leads term " + server.term + " without the committed entry " + (i + 1));
      }
    }
  }

  @Override
  public void sent(Envelope message) {
    if (!message.hasAppendEntriesReply()) {
      return;
    }
    AppendEntriesReply reply = message.getAppendEntriesReply();
    Server server = servers.get(message.getFrom());
    if (server != null && reply.getSuccess() && message.getTerm() == server.term) {
      server.promised = Math.max(server.promised, reply.getPrevLogIndex() + reply.getCount());
    }
    if (!reply.getSuccess()) {
      reach.count("append refused");
    }
  }

  @Override
  public void crashed(String id) {
    Server server = servers.get(id);
    if (server != null) {
      server.role = Role.FOLLOWER;
    }
  }

  @Override
  public void diskReplaced(String id) {
    servers.remove(id);
  }

  /**
   * Checks that the committed entry at this index is the command that was acknowledged to a client.
   */
  public void acknowledged(long index, byte[] command, String by) {
    int i = (int) index - 1;
    if (i >= committed.size()
        || committed.get(i).data() != ByteString.copyFrom(command).hashCode()) {
      throw new Violation(
          "AcknowledgedIsCommitted",
          by
              + " acknowledged a command at index "
              + index
              + ", but another one is committed there");
    }
  }

  /** Returns the index of the last entry in this server's log; 0 if it has none. */
  public long lastIndex(String id) {
    Server server = servers.get(id);
    return server == null ? 0 : server.log.size();
  }

  /** Returns how many entries are committed. */
  public long committed() {
    return committed.size();
  }

  /**
   * Notes that the state of all state machines was replaced at this index.
   *
   * @param count the number of applied commands according to the new state. The count is not lower
   *     than any before
   */
  public void replaced(long index, long count) {
    long behind =
        committed.subList((int) index, committed.size()).stream()
            .filter(mark -> mark.type() == Entry.Type.COMMAND_VALUE)
            .count();
    committedCommands = count + behind;
  }

  /**
   * Returns how many commands are committed, as counted by a state machine that has applied all of
   * them.
   */
  public long committedCommands() {
    return committedCommands;
  }

  /** Returns whether this server is the leader and no entry of its term is committed yet. */
  public boolean leadsWithoutCommit(String id) {
    Server server = servers.get(id);
    return server != null
        && server.role == Role.LEADER
        && (server.commitIndex == 0
            || server.log.get((int) server.commitIndex - 1).term() < server.term);
  }

  /**
   * Returns the index up to which this server has handed its log to its state machine since its
   * start.
   */
  public long handedOut(String id) {
    Server server = servers.get(id);
    return server == null ? 0 : server.handedOut;
  }
}
