package io.raftlessons.emptypage.lab;

import io.raftlessons.core.Effect;
import io.raftlessons.course.play.MessageWords;
import io.raftlessons.course.trace.MessageText;
import io.raftlessons.emptypage.RaftServer.AppendEntries;
import io.raftlessons.emptypage.RaftServer.AppendEntriesReply;
import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.Message;
import io.raftlessons.emptypage.RaftServer.RequestVote;
import io.raftlessons.emptypage.check.Disk;
import io.raftlessons.emptypage.check.Entries;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Words;
import io.raftlessons.emptypage.members.Voters;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import io.raftlessons.emptypage.store.ReadServer.Probe;
import io.raftlessons.replication.script.ReplicationWording;
import io.raftlessons.script.Wording;
import io.raftlessons.wire.Envelope;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;

/** Describes the messages and the disks of the student's servers in the trace and on the page. */
record StoryWording(Goal goal) implements Wording {
  private static final int MAX_STATE_CHARS = 80;
  private static final Wording FIGURE_2 = new ReplicationWording();

  @Override
  public String message(Envelope message) {
    return isOfFigure2(message) ? FIGURE_2.message(message) : label(message);
  }

  /** Returns the technical name of a message, with each field that its receiver checks. */
  String label(Envelope message) {
    String term = " t" + message.getTerm();
    if (Envelopes.isProbe(message)) {
      Probe probe = Envelopes.unwrapProbe(message);
      return (probe.isReply() ? "Probe reply" : "Probe") + " round " + probe.round() + term;
    } else if (Envelopes.isSnapshot(message)) {
      Snapshot snapshot = Envelopes.unwrapSnapshot(message).snapshot();
      return "InstallSnapshot " + snapshot.index() + ":" + snapshot.term() + voters(message) + term;
    }
    Message said = Envelopes.unwrap(message);
    String name = MessageText.label(message) + voters(message);
    if (said instanceof RequestVote request) {
      return name + " lastLog=" + request.lastLogIndex() + ":" + request.lastLogTerm();
    } else if (said instanceof AppendEntries request) {
      return String.format(
          Locale.ROOT,
          "%s prevLog=%d:%d commit=%d",
          request.entries().isEmpty() ? name : name + term,
          request.prevLogIndex(),
          request.prevLogTerm(),
          request.leaderCommit());
    } else if (said instanceof AppendEntriesReply reply) {
      // A refusal can also be due to the term, so its name must not blame the log.
      return reply.success() ? name + term : "refused" + term + " prevLog=" + reply.prevLogIndex();
    }
    return name;
  }

  /** Returns the meaning of a message, as its sender would say it. */
  String words(Envelope message) {
    if (Envelopes.isProbe(message)) {
      return Envelopes.unwrapProbe(message).isReply()
          ? "My term is " + message.getTerm()
          : "Am I still the leader?";
    } else if (Envelopes.isSnapshot(message)) {
      int index = Envelopes.unwrapSnapshot(message).snapshot().index();
      return "Install this snapshot up to entry " + index;
    } else if (goal.hasSnapshots()
        && Envelopes.unwrap(message) instanceof AppendEntriesReply reply
        && reply.success()
        && reply.prevLogIndex() + reply.count() > 0) {
      // The answer to a snapshot looks like the answer to a heartbeat, so the words must fit both.
      return "I have all up to entry " + (reply.prevLogIndex() + reply.count());
    }
    return MessageWords.of(message) + voters(message);
  }

  /** Describes the newest configuration in a message. Returns "" if the message has none. */
  private static String voters(Envelope message) {
    Set<Integer> newest = Set.of();
    if (Envelopes.isSnapshot(message)) {
      newest = Envelopes.unwrapSnapshot(message).snapshot().voters();
    } else if (Envelopes.unwrap(message) instanceof AppendEntries request) {
      for (Entry entry : request.entries()) {
        Set<Integer> voters = Voters.in(Entries.command(entry));
        newest = voters.isEmpty() ? newest : voters;
      }
    }
    return newest.isEmpty() ? "" : " (voters " + names(newest) + ")";
  }

  private static String names(Set<Integer> servers) {
    return servers.stream().map(Words::server).collect(Collectors.joining(" "));
  }

  /**
   * Returns the fields from which the page draws the log, the snapshot and the voters of a server.
   *
   * @param term the highest term that the server has sent or saved
   */
  static String fields(Disk disk, int term) {
    Snapshot snapshot = disk.snapshot();
    String last = snapshot.index() + ":" + snapshot.term();
    StringJoiner log = new StringJoiner(" ", "[", "]");
    StringJoiner voterEntries = new StringJoiner(" ");
    if (snapshot.index() > 0) {
      log.add("after " + last);
    }
    int index = snapshot.index();
    for (Entry entry : disk.afterSnapshot().log()) {
      log.add(++index + ":" + entry.term());
      if (!Voters.in(Entries.command(entry)).isEmpty()) {
        voterEntries.add(Integer.toString(index));
      }
    }
    return String.format(
        "currentTerm=%s votedFor=%s log=%s voters=%s voterEntries=%s%s",
        term,
        vote(disk),
        log,
        Words.servers(disk.voters()),
        voterEntries,
        snapshot.index() == 0 ? "" : " snapshot=" + last);
  }

  /** Describes a snapshot with the start of its state. */
  static String snapshot(Snapshot snapshot) {
    String state = String.valueOf(snapshot.state()).replaceAll("\\s+", " ");
    return "the snapshot %s with the state \"%s\""
        .formatted(
            Words.snapshot(snapshot),
            state.length() > MAX_STATE_CHARS ? state.substring(0, MAX_STATE_CHARS) + "..." : state);
  }

  /**
   * Describes only what a save has changed besides the snapshot, because the whole state would fill
   * the diagram.
   */
  static String change(Disk before, Disk disk) {
    StringJoiner parts = new StringJoiner(", ");
    if (disk.whole().currentTerm() != before.whole().currentTerm()) {
      parts.add("currentTerm=" + disk.whole().currentTerm());
    }
    if (disk.whole().votedFor() != before.whole().votedFor()) {
      parts.add("votedFor=" + vote(disk));
    }
    List<Entry> old = before.whole().log();
    List<Entry> log = disk.whole().log();
    int same = disk.snapshot().index();
    while (same < Math.min(old.size(), log.size()) && old.get(same).equals(log.get(same))) {
      same++;
    }
    if (same < old.size()) {
      parts.add("a log without its old entries from " + (same + 1));
    }
    if (same < log.size()) {
      parts.add("the entries " + Words.entries(same, log.subList(same, log.size())));
    }
    return parts.toString();
  }

  private static String vote(Disk disk) {
    return disk.whole().votedFor() < 0 ? "-" : Words.server(disk.whole().votedFor());
  }

  private static boolean isOfFigure2(Envelope message) {
    return !Envelopes.isSnapshot(message) && !Envelopes.isProbe(message);
  }

  @Override
  public Optional<String> effect(Effect effect) {
    return FIGURE_2.effect(effect);
  }

  @Override
  public Optional<String> field(String name, String value) {
    return FIGURE_2.field(name, value);
  }
}
