package io.raftlessons.book;

import static io.raftlessons.book.ChangedRaft.assertSafe;
import static io.raftlessons.book.ChangedRaft.changed;
import static io.raftlessons.book.ChangedRaft.variant;
import static io.raftlessons.emptypage.RaftServer.NOBODY;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.lesson2.PlainRaft;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Plays the runs of chapter 6. */
@Tag("slow")
class Chapter6Test extends Shop {
  private static final Implementation OURS = Implementation.of(PlainRaft::new);

  @Test
  void forgottenVoteElectsTwoLeadersThatSellTheSameSeat() throws IOException {
    start(3, changed(2, "saved.votedFor()", "NOBODY"));
    s1RestartsBetweenTwoCandidates();
    s0.propose("Ada 7");
    talk(s0, s1);
    s2.propose("Bob 7");
    talk(s2, s1);
    assertLogs("1:1", "1:1", "1:1");
    assertSoldTwice(s0, s2);
  }

  @Test
  void savedVoteRefusesTheSecondCandidate() {
    start(3, OURS);
    s1RestartsBetweenTwoCandidates();
    assertThat(leaders()).containsExactly(s0);
  }

  @Test
  void forgottenEntryElectsALeaderWithoutTheSale() throws IOException {
    openSale(3, changed(2, "saved.log()", ""));
    adaBuysWithoutS2();
    s1.restart();
    elect(s2, 2, s1);
    bobBuysHerSeatFromS2();
    assertLogs("1:1 2:1", "1:1 2:2", "1:1 2:2");
  }

  @Test
  void savedEntryRefusesTheCandidateWithoutTheSale() {
    openSale(3, OURS);
    adaBuysWithoutS2();
    s1.restart();
    assertThat(stand(s2, s1)).isEmpty();
  }

  @Test
  void forgottenTermLetsAnOldLeaderReplaceTheSale() throws IOException {
    s2RestartsAndHearsTheOldLeader(changed(2, "saved.currentTerm()", "0"));
    assertLogs("1:1 2:1", "1:1 2:2", "1:1 2:1");
    assertSoldTwice(s1, s0);
  }

  @Test
  void savedTermRefusesTheOldLeader() {
    s2RestartsAndHearsTheOldLeader(OURS);
    assertLogs("1:1 2:1", "1:1 2:2", "1:1 2:2");
    assertThat(leaders()).containsExactly(s1);
  }

  @Test
  void experiment1EntryThatIsAcknowledgedFromMemoryIsLostInARestart() throws IOException {
    openSale(3, variant(2, "logNotSaved"));
    adaBuysWithoutS2();
    s1.restart();
    elect(s2, 2, s1);
    bobBuysHerSeatFromS2();
  }

  @Test
  void problem1RefusedCandidateLeavesAHighTermWithoutAVote() {
    start(3, OURS);
    elect(s0, 1, s1);
    adaBuysWithoutS2();
    while (s2.term() < 5) {
      s2.timeOut();
    }
    deliver(s2, s1);
    assertThat(s1.saved()).isEqualTo(new Saved(5, NOBODY, List.of(new Entry(1, "Ada 7"))));
  }

  @Test
  void problem1LoserKeepsItsOwnVoteAndStoresTheWinnersEntry() {
    openSale(3, OURS);
    s1.timeOut();
    elect(s2, 2, s0);
    s2.propose("Ada 7");
    talk(s0, s1, s2);
    assertThat(s1.term()).isEqualTo(2);
    assertThat(s1.saved().votedFor()).isEqualTo(s1.id);
    assertThat(s1.log()).isEqualTo("1:1 2:2");
  }

  @Test
  void problem2TermFromTheLastEntryAllowsASecondVote() throws IOException {
    openSale(3, changed(2, "(saved.log());", "(saved.log()); currentTerm = termAt(log.size());"));
    s0.restart();
    s1RestartsBetweenTwoCandidates();
    assertLeads(s0, 2);
    assertLeads(s2, 2);
  }

  @Test
  void problem3LeaderMaySendAnEntryBeforeItSavesIt() throws IOException {
    Implementation raft = changed(2, "save(); sendToAll();", "sendToAll(); save();");
    openSale(3, raft);
    Saved beforeTheSave = s0.saved();
    s0.propose("Ada 7");
    s0.restartWith(beforeTheSave);
    talk(s0, s1);
    assertLogs("1:1", "1:1 2:1", "1:1");

    elect(s0, 2, s2);
    s0.propose("Bob 7");
    run(5, s0, s1, s2);
    assertLogs("1:1 2:2", "1:1 2:2", "1:1 2:2");
    assertThat(s1.seat(7)).isEqualTo("Bob");
    assertSafe(raft, Goal.CRASHES);
  }

  @Test
  void problem4LastNightsDiskLosesASale() {
    openSale(3, OURS);
    Saved lastNight = s1.saved();
    adaBuysWithoutS2();
    s1.restartWith(lastNight);
    elect(s2, 2, s1);
    bobBuysHerSeatFromS2();
  }

  @Test
  void problem5SeatPlansStayEmptyAfterAPowerCutUntilTheNextOrder() {
    openSale(3, OURS);
    s0.propose("Ada 7");
    run(5, s0, s1, s2);
    List.of(s0, s1, s2).forEach(ShopServer::restart);
    elect(s0, 2, s1);
    run(1_000, s0, s1, s2);
    assertThat(List.of(s0.applied, s1.applied, s2.applied)).allMatch(List::isEmpty);

    s0.propose("Bob 7");
    talk(s0, s1, s2);
    assertThat(s0.log()).isEqualTo("1:1 2:1 3:2");
    assertThat(s0.applied).containsExactly("open the sale", "Ada 7", "Bob 7");
  }

  @Test
  void problem6ThreeServersThatRestartOnceApplyAnOrderSixTimes() {
    openSale(3, OURS);
    s0.propose("Ada 7");
    run(5, s0, s1, s2);
    int mails = 0;
    for (ShopServer server : List.of(s0, s1, s2)) {
      mails += Collections.frequency(server.applied, "Ada 7");
      server.restart();
    }
    elect(s0, 2, s1); // so s0 applies her order twice as the leader
    s0.propose("Cleo 8");
    run(5, s0, s1, s2);
    for (ShopServer server : List.of(s0, s1, s2)) {
      mails += Collections.frequency(server.applied, "Ada 7");
    }
    assertThat(mails).isEqualTo(6);
  }

  private void s1RestartsBetweenTwoCandidates() {
    s0.timeOut();
    s2.timeOut();
    roundTrip(s0, s1);
    s1.restart();
    roundTrip(s2, s1);
  }

  private void adaBuysWithoutS2() {
    s0.propose("Ada 7");
    talk(s0, s1);
  }

  private void bobBuysHerSeatFromS2() {
    s2.propose("Bob 7");
    talk(s1, s2);
    assertSoldTwice(s0, s2);
  }

  private void s2RestartsAndHearsTheOldLeader(Implementation raft) {
    openSale(3, raft);
    s0.propose("Bob 7");
    elect(s1, 2, s2);
    s1.propose("Ada 7");
    talk(s1, s2);
    s2.restart();
    s0.heartbeat();
    roundTrip(s0, s2);
  }
}
