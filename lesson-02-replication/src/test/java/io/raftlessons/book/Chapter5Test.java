package io.raftlessons.book;

import static io.raftlessons.book.ChangedRaft.assertSafe;
import static io.raftlessons.book.ChangedRaft.changed;
import static io.raftlessons.book.ChangedRaft.variant;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.RaftServer.AppendEntries;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.lab.Variant.Edit;
import io.raftlessons.emptypage.lesson2.PlainRaft;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Plays the runs of chapter 5. A customer has her ticket when the leader applies her order. */
@Tag("slow")
class Chapter5Test extends Shop {
  private static final Implementation OURS = Implementation.of(PlainRaft::new);

  @Test
  void leaderThatCommitsAloneSellsASeatTwice() throws IOException {
    s0IsCutOffWithAdasOrder(
        changed(2, "command)); save();", "command)); save(); commitUpTo(log.size());"));
    run(5, s0, s1, s2);
    assertLogs("1:1 2:2", "1:1 2:2", "1:1 2:2");
    assertSoldTwice(s0, s1);
  }

  @Test
  void isolatedLeaderThatWaitsForAMajorityPrintsNoTicket() {
    s0IsCutOffWithAdasOrder(OURS);
    assertThat(s0.seat(7)).isEqualTo("free");
    run(5, s0, s1, s2);
    assertThat(s0.seat(7)).isEqualTo("Bob");
  }

  @Test
  void saleTakesOneRoundTripAndFollowersApplyItAfterTheNextHeartbeat() {
    openSale(3, OURS);
    s0.propose("Ada 7");
    roundTrip(s0, s1);
    deliver(s0, s2);
    assertThat(List.of(s0.seat(7), s1.seat(7), s2.seat(7))).containsExactly("Ada", "free", "free");
    run(5, s0, s1, s2);
    assertThat(List.of(s1.seat(7), s2.seat(7))).containsOnly("Ada");
  }

  @Test
  void followerBelievesLeaderCommitOnlyAsFarAsTheMessageReaches() throws IOException {
    AppendEntries committedUpTo2 = new AppendEntries(2, 1, 1, List.of(), 2);
    s0IsCutOffWithAdasOrder(OURS);
    s0.receive(s1, committedUpTo2);
    assertThat(s0.seat(7)).isEqualTo("free");

    s0IsCutOffWithAdasOrder(changed(2, "prev + count", "log.size()"));
    s0.receive(s1, committedUpTo2);
    assertSoldTwice(s0, s1);
  }

  @Test
  void voterThatIgnoresLogsElectsTheServerWithoutTheSale() throws IOException {
    adaBuysWithoutS2(changed(2, "&& upToDate", ""));
    s2WinsAndSellsHerSeatToBob();
  }

  @Test
  void voterThatComparesLogsProtectsTheSale() {
    adaBuysWithoutS2(OURS);
    assertThat(stand(s2, s1)).isEmpty();
    elect(s1, 3, s2);
    talk(s1, s2);
    assertLogs("1:1 2:1", "1:1 2:1", "1:1 2:1");
  }

  @Test
  void longestLogLacksCommittedEntriesAndGetsNoVote() {
    s0IsCutOffWithAdasOrder(OURS);
    s0.propose("Dan 9", "Eve 5");
    s1.propose("Cleo 8");
    talk(s1, s2);
    assertLogs("1:1 2:1 3:1 4:1", "1:1 2:2 3:2", "1:1 2:2 3:2");
    assertThat(s1.applied).endsWith("Bob 7", "Cleo 8");

    s0.restart();
    s0.timeOut(); // the votes of term 2 are taken
    assertThat(stand(s0, s1, s2)).isEmpty();
  }

  @Test
  void highTermWithAnOldLogDeposesTheLeaderButGetsNoVote() {
    adaBuysWithoutS2(OURS);
    while (s2.term() < 8) {
      s2.timeOut();
    }
    assertThat(stand(s2, s0, s1)).isEmpty();
    assertThat(leaders()).isEmpty();

    elect(s1, 10, s0, s2);
    talk(s0, s1, s2);
    assertLogs("1:1 2:1", "1:1 2:1", "1:1 2:1");
  }

  @Test
  void figure8ReplacesAnOrderOnAMajorityButAdaHasNoTicket() {
    figure8UpToPanelC(OURS);
    figure8PanelD();
    assertThat(s0.seat(7)).isEqualTo("free");
  }

  @Test
  void figure8PanelECommitsAdasOrderAlongWithCleos() {
    figure8UpToPanelC(OURS);
    s0.propose("Cleo 8");
    talk(s0, s1, s2);
    assertLogs("1:1 2:2 3:4", "1:1 2:2 3:4", "1:1 2:2 3:4", "1:1", "1:1 2:3");
    assertThat(s0.applied).endsWith("Ada 7", "Cleo 8");

    s4.restart();
    s4.timeOut(); // the votes of term 4 are taken
    assertThat(stand(s4, s0, s1, s2, s3)).containsExactly(s3);
  }

  @Test
  void replacedLeaderCommitsAnEntryThatItsSuccessorHas() {
    openSale(5, OURS);
    s0.propose("Ada 7");
    roundTrip(s0, s1);
    List<Packet> slowCopy = delay(s0, s2);
    elect(s1, 2, s3, s4);
    assertThat(s0.seat(7)).isEqualTo("free");

    deliver(slowCopy);
    deliver(s2, s0);
    assertThat(s0.seat(7)).isEqualTo("Ada");
    assertLogs("1:1 2:1", "1:1 2:1", "1:1 2:1", "1:1", "1:1");
  }

  @Test
  void experiment1LateHeartbeatCutsOffACommittedEntry() throws IOException {
    openSale(3, variant(2, "truncateAlways"));
    s0.heartbeat();
    List<Packet> heartbeat = delay(s0, s1);
    s0.propose("Ada 7");
    talk(s0, s1);
    deliver(heartbeat);
    assertLogs("1:1 2:1", "1:1", "1:1");
    s2WinsAndSellsHerSeatToBob();
  }

  @Test
  void experiment2CountingOldCopiesPrintsATicketThatFigure8Loses() throws IOException {
    figure8UpToPanelC(variant(2, "commitByCounting"));
    assertThat(s0.seat(7)).isEqualTo("Ada");
    figure8PanelD();
    assertSoldTwice(s0, s4);
  }

  @Test
  void problem1CandidateGetsTheVotesOfTheLogsBehindItsOwn() {
    assertThat(standWithTheLogsOfProblem1(s1, s0, s2, s3, s4)).containsExactly(s0, s2, s3, s4);
    assertThat(standWithTheLogsOfProblem1(s0, s1, s2, s3, s4)).containsExactly(s2, s3, s4);
    assertThat(standWithTheLogsOfProblem1(s2, s0, s1, s3, s4)).containsExactly(s3, s4);
    assertThat(standWithTheLogsOfProblem1(s3, s0, s1, s2, s4)).containsExactly(s4);
    assertThat(standWithTheLogsOfProblem1(s4, s0, s1, s2, s3)).isEmpty();
  }

  @Test
  void problem2WinnerDecidesWhetherASingleCopyBecomesATicket() {
    standWithTheLogsOfProblem1(s1, s3, s4);
    talk(s0, s1, s2, s3, s4);
    assertLogs("1:1 2:1 3:2", "1:1 2:1 3:2", "1:1 2:1 3:2");

    standWithTheLogsOfProblem1(s0, s3, s4);
    s0.propose("Eve 5");
    talk(s0, s1, s2, s3, s4);
    assertThat(s1.log()).isEqualTo("1:1 2:1 3:1 4:1 5:3");
    assertThat(s0.applied).endsWith("Cleo 9", "Eve 5");
  }

  @Test
  void problem3Figure8NeedsOnlyThreeServers() {
    openSale(3, OURS);
    s0.propose("Ada 7");
    elect(s2, 2, s1);
    s2.propose("Bob 7");
    s0.restart();
    elect(s0, 3, s1);
    talk(s0, s1);
    assertLogs("1:1 2:1", "1:1 2:1", "1:1 2:2");

    s2.restart();
    elect(s2, 4, s1);
    talk(s1, s2);
    assertLogs("1:1 2:1", "1:1 2:2", "1:1 2:2");
  }

  @Test
  void problem4ComparingOnlyCommittedEntriesLosesASale() throws IOException {
    List<Edit> comparesCommitted =
        List.of(
            new Edit("log.size(), termAt(log.size())", "commitIndex, termAt(commitIndex)"),
            new Edit("lastTerm = termAt(log.size())", "lastTerm = termAt(commitIndex)"),
            new Edit(">= log.size()", ">= commitIndex"));
    adaBuysWithoutS2(changed(2, comparesCommitted));
    s2WinsAndSellsHerSeatToBob();
  }

  @Test
  void problem5DemandingABetterLogIsSafeButElectsNobody() throws IOException {
    Implementation raft = changed(2, ">= log.size()", "> log.size()");
    start(3, raft);
    assertThat(stand(s0, s1, s2)).isEmpty();
    assertSafe(raft, Goal.CRASHES);
  }

  @Test
  void problem6TwoVotesAndFourCopiesSellASeatTwice() throws IOException {
    List<Edit> quickElections =
        List.of(
            new Edit("votes.size() > servers / 2", "votes.size() >= 2"),
            new Edit("copies > servers / 2", "copies >= 4"));
    start(5, changed(2, quickElections));
    elect(s0, 1, s1);
    elect(s2, 1, s3);
    s0.propose("Ada 7");
    talk(s0, s1, s3, s4);
    s2.propose("Bob 7");
    talk(s2, s1, s3, s4);
    assertLogs("1:1", "1:1", "1:1", "1:1", "1:1");
    assertSoldTwice(s0, s2);
  }

  private void s0IsCutOffWithAdasOrder(Implementation raft) {
    openSale(3, raft);
    s0.propose("Ada 7");
    elect(s1, 2, s2);
    s1.propose("Bob 7");
    talk(s1, s2);
    assertLogs("1:1 2:1", "1:1 2:2", "1:1 2:2");
  }

  private void adaBuysWithoutS2(Implementation raft) {
    openSale(3, raft);
    s0.propose("Ada 7");
    talk(s0, s1);
    assertLogs("1:1 2:1", "1:1 2:1", "1:1");
  }

  private void s2WinsAndSellsHerSeatToBob() {
    elect(s2, 2, s1);
    s2.propose("Bob 7");
    talk(s1, s2);
    assertLogs("1:1 2:1", "1:1 2:2", "1:1 2:2");
    assertSoldTwice(s0, s2);
  }

  private void figure8UpToPanelC(Implementation raft) {
    openSale(5, raft);
    s0.restart();
    elect(s0, 2, s1, s2, s3, s4);
    s0.propose("Ada 7");
    talk(s0, s1);
    assertLogs("1:1 2:2", "1:1 2:2", "1:1", "1:1", "1:1"); // (a)

    assertThat(stand(s4, s1, s2, s3)).containsExactly(s2, s3);
    s4.propose("Bob 7");
    assertLogs("1:1 2:2", "1:1 2:2", "1:1", "1:1", "1:1 2:3"); // (b)

    s0.restart();
    assertThat(stand(s0, s1, s2, s3)).containsExactly(s1); // too late for term 3
    elect(s0, 4, s1, s2);
    talk(s0, s1, s2);
    assertLogs("1:1 2:2", "1:1 2:2", "1:1 2:2", "1:1", "1:1 2:3"); // (c)
  }

  private void figure8PanelD() {
    s4.restart();
    elect(s4, 5, s1, s2, s3);
    talk(s1, s2, s3, s4);
    assertLogs("1:1 2:2", "1:1 2:3", "1:1 2:3", "1:1 2:3", "1:1 2:3");
  }

  /** Builds the five logs, lets a candidate stand for term 3, and returns who votes for it. */
  private List<ShopServer> standWithTheLogsOfProblem1(ShopServer candidate, ShopServer... asked) {
    openSale(5, OURS);
    s0.propose("Ada 7");
    talk(s0, s1, s2, s3);
    s0.propose("Bob 8");
    talk(s0, s2);
    s0.propose("Cleo 9");
    stand(s1, s0, s2, s3, s4);
    s1.propose("Dan 9");
    s1.restart();
    assertLogs("1:1 2:1 3:1 4:1", "1:1 2:1 3:2", "1:1 2:1 3:1", "1:1 2:1", "1:1");
    return stand(candidate, asked);
  }
}
