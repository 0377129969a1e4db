package io.raftlessons.replication;

import static io.raftlessons.replication.ReplicationFixture.appendEntries;
import static io.raftlessons.replication.ReplicationFixture.entry;
import static io.raftlessons.replication.ReplicationFixture.group;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.Bugs;
import io.raftlessons.course.Exercise;
import io.raftlessons.course.HarmlessFailure;
import io.raftlessons.course.ParallelRuns;
import io.raftlessons.course.Points;
import io.raftlessons.course.Rule;
import io.raftlessons.course.Section;
import io.raftlessons.wire.AppendEntriesReply;
import io.raftlessons.wire.Entry;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Tests the receiver of AppendEntries (Figure 2) in all cases up to a small size: each follower's
 * log of up to three entries receives each pair of messages from each leader whose log is that
 * short.
 */
class ReceiverExplorationTest {
  private static final int LENGTH = 3;

  /** The leader's term. No entry has a later one. */
  private static final long TERM = 3;

  /** A message; the entries are given by their terms. */
  private record Message(int prev, long prevTerm, List<Long> entries, long commit) {}

  /** One of the tested cases. */
  private record Case(List<Long> follower, List<Message> messages) {}

  @Points(value = 10, section = Section.EXPLORATION)
  @Exercise({"2.3", "2.2"})
  @Rule("AE-3")
  @Bugs({"R02", "R03", "R04", "R11"})
  @Test
  void receiverHandlesEveryPairOfMessagesWithEveryLog() {
    List<Case> cases = cases();
    assertThat(cases).isNotEmpty();
    String[] tooCautious = new String[cases.size()];
    ParallelRuns.run(cases.size(), number -> tooCautious[number] = meet(cases.get(number)));
    for (String sentence : tooCautious) {
      HarmlessFailure.throwIf(!sentence.isEmpty(), sentence);
    }
  }

  /**
   * Returns all cases. Leaders whose logs begin alike send some equal messages. A refused message
   * changes nothing, so no second message follows it.
   */
  private static List<Case> cases() {
    List<Case> cases = new ArrayList<>();
    List<List<Long>> logs = logs();
    for (List<Long> follower : logs) {
      Map<Message, Set<Message>> pairs = new LinkedHashMap<>();
      for (List<Long> leader : logs) {
        if (match(follower, leader)) {
          List<Message> messages = messages(leader);
          for (Message first : messages) {
            Set<Message> next = pairs.computeIfAbsent(first, m -> new LinkedHashSet<>());
            if (matches(follower, first)) {
              next.addAll(messages);
            }
          }
        }
      }
      pairs.forEach(
          (first, next) -> {
            if (next.isEmpty()) {
              cases.add(new Case(follower, List.of(first)));
            }
            next.forEach(second -> cases.add(new Case(follower, List.of(first, second))));
          });
    }
    return cases;
  }

  /** Returns whether the log contains the entry that precedes the entries of the message. */
  private static boolean matches(List<Long> log, Message message) {
    int prev = message.prev();
    return prev == 0 || (prev <= log.size() && log.get(prev - 1) == message.prevTerm());
  }

  /** Fails if the follower endangers data. Returns how it was too cautious, or "" if it was not. */
  private static String meet(Case c) {
    String tooCautious = "";
    ReplicationFixture f = group(3).term(TERM).log(array(c.follower())).start();
    List<Long> terms = c.follower();
    long commit = 0;
    for (Message message : c.messages()) {
      int prev = message.prev();
      int count = message.entries().size();
      boolean matches = matches(terms, message);
      List<Entry> entries = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        entries.add(entry(prev + 1 + i, message.entries().get(i)));
      }
      f.receive(appendEntries("s2", TERM, prev, message.prevTerm(), message.commit(), entries));
      AppendEntriesReply reply = f.reply();
      if (matches && !reply.getSuccess()) {
        tooCautious = f.got() + "\nIt refused the message, but should accept it.";
        matches = false;
      } else if (matches) {
        terms = merged(terms, message);
        commit = Math.max(commit, Math.min(message.commit(), prev + count));
      } else if (prev <= terms.size() && f.log.lastIndex() == prev - 1) {
        terms = terms.subList(0, prev - 1); // Deleting a conflicting previous entry is safe.
      }
      expect(f, "the terms of its log", f.terms(), terms);
      long committed = f.replication.commitIndex();
      if (committed < commit) {
        tooCautious =
            "%s\nThen its commitIndex should be %s, not %s.".formatted(f.got(), commit, committed);
      } else {
        expect(f, "its commitIndex", committed, commit);
      }
      expect(f, "success in its reply", reply.getSuccess(), matches);
      expect(f, "prevLogIndex in its reply", reply.getPrevLogIndex(), (long) prev);
      expect(f, "count in its reply", reply.getCount(), (long) count);
    }
    return tooCautious;
  }

  private static void expect(ReplicationFixture f, String what, Object actual, Object expected) {
    assertThat(actual)
        .withFailMessage(
            () -> "%s\nThen %s should be %s, not %s.".formatted(f.got(), what, expected, actual))
        .isEqualTo(expected);
  }

  /** Returns the expected log after the message (Figure 2, AppendEntries steps 3 and 4). */
  private static List<Long> merged(List<Long> terms, Message message) {
    List<Long> merged = new ArrayList<>(terms);
    for (int i = 0; i < message.entries().size(); i++) {
      int at = message.prev() + i;
      long term = message.entries().get(i);
      if (at < merged.size() && merged.get(at) != term) {
        merged.subList(at, merged.size()).clear();
      }
      if (at == merged.size()) {
        merged.add(term);
      }
    }
    return merged;
  }

  /** Returns the terms of all possible logs. Terms never decrease along a log. */
  private static List<List<Long>> logs() {
    List<List<Long>> logs = new ArrayList<>();
    logs.add(List.of());
    for (int i = 0; i < logs.size(); i++) {
      List<Long> shorter = logs.get(i);
      long last = shorter.isEmpty() ? 1 : shorter.get(shorter.size() - 1);
      for (long term = last; term <= TERM && shorter.size() < LENGTH; term++) {
        List<Long> longer = new ArrayList<>(shorter);
        longer.add(term);
        logs.add(longer);
      }
    }
    return logs;
  }

  /**
   * Returns whether both logs can exist in the same group, according to Log Matching (Figure 3). A
   * follower with an entry of the leader's term got it from this leader, so the logs cannot
   * conflict.
   */
  private static boolean match(List<Long> follower, List<Long> leader) {
    int common = Math.min(follower.size(), leader.size());
    int same = 0;
    while (same < common && follower.get(same).equals(leader.get(same))) {
      same++;
    }
    for (int i = same; i < common; i++) {
      if (follower.get(i).equals(leader.get(i))) {
        return false;
      }
    }
    return same == common || !follower.contains(TERM);
  }

  /** Returns all messages that a leader with this log can send. */
  private static List<Message> messages(List<Long> log) {
    List<Message> messages = new ArrayList<>();
    for (int prev = 0; prev <= log.size(); prev++) {
      for (int end = prev; end <= log.size(); end++) {
        for (long commit : new long[] {0, log.size()}) {
          messages.add(
              new Message(prev, prev == 0 ? 0 : log.get(prev - 1), log.subList(prev, end), commit));
        }
      }
    }
    return messages;
  }

  private static long[] array(List<Long> terms) {
    return terms.stream().mapToLong(Long::longValue).toArray();
  }
}
