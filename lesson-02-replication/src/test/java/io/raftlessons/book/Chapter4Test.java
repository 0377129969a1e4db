package io.raftlessons.book;

import static io.raftlessons.book.ChangedRaft.assertSafe;
import static io.raftlessons.book.ChangedRaft.changed;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.RaftServer.AppendEntriesReply;
import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.lab.Variant.Edit;
import io.raftlessons.emptypage.lesson2.PlainRaft;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Plays the runs of chapter 4. */
@Tag("slow")
class Chapter4Test extends Shop {
  private static final Implementation OURS = Implementation.of(PlainRaft::new);

  @Test
  void followerThatAppendsWhateverArrivesGetsAnotherOrder() throws IOException {
    List<Edit> obviousPlan =
        List.of(
            new Edit("prev = nextIndex[peer] - 1", "prev = Math.max(0, log.size() - 1)"),
            new Edit("current && matches", "current"),
            new Edit("store(prev,", "store(log.size(),"));
    start(3, changed(2, obviousPlan));
    elect(s0, 1, s1);
    s0.propose("Ada 7");
    List<Packet> overtaken = delay(s0, s1);
    s0.propose("Bob 7");
    deliver(s0, s1);
    deliver(overtaken);
    assertThat(s1.saved().log()).map(Entry::command).containsExactly("Bob 7", "Ada 7");
  }

  @Test
  void twoLeadersPutDifferentOrdersAtTheSameIndex() {
    adaAndBobGetIndex1(OURS);
    assertLogs("1:1", "1:2", "1:2");
  }

  @Test
  void leaderThatErasesAnEntryGivesTwoCommandsOneName() throws IOException {
    start(3, changed(2, "log.add(new Entry(", "log.clear(); log.add(new Entry("));
    elect(s1, 2, s2);
    s1.propose("Bob 7");
    deliver(s1, s2);
    s1.propose("Cleo 7");
    run(5, s1, s2);
    assertLogs("", "1:2", "1:2");
    assertThat(List.of(s1.seat(7), s2.seat(7))).containsExactly("Cleo", "Bob");
  }

  @Test
  void oneMessageMeetsFourFollowersAndTheLeaderRepairsTheOneThatRefuses() {
    openSale(5, OURS);
    s0.propose("Ada 7", "Bob 8");
    talk(s0, s2, s3, s4);
    elect(s2, 2, s0, s3);
    s2.propose("Cleo 9", "Dan 10");
    elect(s0, 3, s3, s4);
    loseAll();
    s0.propose("Eve 5");
    var firstMessage = List.of(delay(s0, s1), delay(s0, s2), delay(s0, s3), delay(s0, s4));
    s0.propose("Eve 6");
    talk(s0, s3);
    String all = "1:1 2:1 3:1 4:3 5:3";
    assertLogs(all, "1:1", "1:1 2:1 3:1 4:2 5:2", all, "1:1 2:1 3:1");

    firstMessage.forEach(this::deliver);
    assertLogs(all, "1:1", "1:1 2:1 3:1 4:3", all, "1:1 2:1 3:1 4:3");

    assertThat(replies(talk(s0, s1))).containsExactly("refused 3", "refused 2", "success up to 5");
    assertThat(s1.log()).isEqualTo(all);
  }

  @Test
  void problem1FailedElectionsSkipTerms() {
    openSale(3, OURS);
    elect(s1, 4, s2);
    s1.propose("Ada 7", "Bob 8");
    assertThat(s1.log()).isEqualTo("1:1 2:4 3:4");
  }

  @Test
  void problem2ThreeLeadersLeaveThreeEntriesAtOneIndex() {
    openSale(5, OURS);
    s0.propose("Ada 7");
    elect(s1, 2, s3, s4);
    s1.propose("Bob 7", "Cleo 8");
    elect(s2, 3, s3, s4);
    s2.propose("Dan 9");
    assertLogs("1:1 2:1", "1:1 2:2 3:2", "1:1 2:3", "1:1", "1:1");
  }

  @Test
  void problem3FollowerRefusesThreeTimesAndThenDeletesNewerEntries() {
    s0WinsTerm4WhileS1HasLeftovers(OURS);
    assertThat(replies(roundTrip(s0, s1))).containsExactly("refused 4");
    assertThat(replies(roundTrip(s0, s1))).containsExactly("refused 3");
    assertThat(replies(roundTrip(s0, s1))).containsExactly("refused 2");
    assertLogs("1:1 2:1 3:3 4:3", "1:1 2:2 3:2 4:2 5:2");

    roundTrip(s0, s1);
    assertLogs("1:1 2:1 3:3 4:3", "1:1 2:1 3:3 4:3");
  }

  @Test
  void problem4NextIndexOf1IsSafeAndNeedsNoRefusal() throws IOException {
    Implementation raft = changed(2, "fill(nextIndex, log.size() + 1)", "fill(nextIndex, 1)");
    s0WinsTerm4WhileS1HasLeftovers(raft);
    assertThat(replies(talk(s0, s1))).containsExactly("success up to 4");
    assertLogs("1:1 2:1 3:3 4:3", "1:1 2:1 3:3 4:3");
    assertSafe(raft, Goal.CRASHES);
  }

  @Test
  void problem5MatchIndexFromTheLeadersLogCountsAMissingCopy() throws IOException {
    start(3, changed(2, "reply.prevLogIndex() + reply.count()", "log.size()"));
    elect(s0, 1, s1);
    talk(s0, s1, s2);
    s0.propose("Cleo 8");
    deliver(s0, s1);
    s0.propose("Ada 7");
    deliver(s1, s0);
    assertLogs("1:1 2:1", "1:1", "");
    assertThat(s0.seat(7)).isEqualTo("Ada");
  }

  @Test
  void problem6IgnoringPrevLogTermSellsASeatTwice() throws IOException {
    adaAndBobGetIndex1(changed(2, "&& termAt(prev) == request.prevLogTerm()", ""));
    elect(s2, 3, s1);
    s2.propose("Cleo 8");
    run(5, s0, s1, s2);
    assertLogs("1:1 2:3", "1:2 2:3", "1:2 2:3");
    assertSoldTwice(s0, s2);
  }

  private void adaAndBobGetIndex1(Implementation raft) {
    start(3, raft);
    elect(s0, 1, s1, s2);
    s0.propose("Ada 7");
    elect(s1, 2, s2);
    s1.propose("Bob 7");
    talk(s1, s2);
  }

  private void s0WinsTerm4WhileS1HasLeftovers(Implementation raft) {
    openSale(3, raft);
    s0.propose("Ada 7");
    elect(s1, 2, s2);
    s1.propose("Bob 1", "Bob 2", "Bob 3", "Bob 4");
    s0.restart();
    elect(s0, 3, s2);
    s0.propose("Cleo 8", "Dan 9");
    s0.restart();
    elect(s0, 4, s2);
  }

  /** Describes the replies among some messages. A refusal names the index of the previous entry. */
  private static List<String> replies(List<Object> messages) {
    List<String> replies = new ArrayList<>();
    for (Object message : messages) {
      if (message instanceof AppendEntriesReply reply) {
        int prev = reply.prevLogIndex();
        replies.add(
            reply.success() ? "success up to " + (prev + reply.count()) : "refused " + prev);
      }
    }
    return replies;
  }
}
