package io.raftlessons.book;

import static io.raftlessons.book.ChangedRaft.changed;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.lab.Variant.Edit;
import io.raftlessons.emptypage.lesson2.PlainRaft;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Plays the runs of chapter 1. They need a log, so they use the Raft of lesson 2. */
class Chapter1Test extends Shop {
  private static final Implementation OURS = Implementation.of(PlainRaft::new);

  @Test
  void serverThatIsBehindEndsWithTheSameSeatPlan() {
    start(3, OURS);
    elect(s0, 1, s1);
    s0.propose("Ada 7", "Bob 7");
    run(5, s0, s1, s2);
    s0.propose("Cleo 8");
    run(5, s0, s1);
    assertThat(List.of(s0.seat(7), s1.seat(7), s2.seat(7))).containsOnly("Ada");
    assertThat(List.of(s0.seat(8), s1.seat(8), s2.seat(8))).containsExactly("Cleo", "Cleo", "free");

    run(5, s0, s1, s2);
    assertThat(s2.applied).containsExactly("Ada 7", "Bob 7", "Cleo 8");
  }

  @Test
  void problem2HalfOfTheServersCannotKeepTheShopOpen() {
    openSale(4, OURS);
    s0.propose("Ada 7");
    run(100, s0, s1);
    assertThat(s0.seat(7)).isEqualTo("free");
    assertThat(stand(s2, s3)).containsExactly(s3);
    assertThat(s2.isLeader()).isFalse();
  }

  @Test
  @Tag("slow")
  void problem3OnlyTheHalfWithS0Decides() throws IOException {
    List<Edit> s0BreaksTies =
        List.of(
            new Edit("votes.size() >", "votes.size() + (votes.contains(0) ? 1 : 0) >"),
            new Edit("copies >", "copies + (me == 0 || matchIndex[0] >= index ? 1 : 0) >"));
    start(4, changed(2, s0BreaksTies));
    elect(s0, 1, s1);
    s0.propose("Ada 7");
    talk(s0, s1);
    assertThat(s0.seat(7)).isEqualTo("Ada");

    assertThat(stand(s2, s3)).containsExactly(s3);
    assertThat(s2.isLeader()).isFalse();
  }
}
