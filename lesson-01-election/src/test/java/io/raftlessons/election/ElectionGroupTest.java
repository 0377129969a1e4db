package io.raftlessons.election;

import static io.raftlessons.core.CoreFixture.MS;
import static io.raftlessons.core.CoreFixture.T;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.core.Role;
import org.junit.jupiter.api.Test;

/** Tests elections of a whole group of servers, with partitions and restarts. */
class ElectionGroupTest {
  @Test
  void aGroupElectsOneLeaderAndKeepsIt() {
    ElectionGroup group = new ElectionGroup(5);
    group.run(10 * T);
    assertThat(group.leaders()).hasSize(1);
    String leader = group.leaders().get(0);
    long term = group.term(leader);

    group.run(100 * T);

    assertThat(group.leaders()).containsExactly(leader);
    assertThat(group.term(leader)).isEqualTo(term);
  }

  /**
   * Without random timeouts all servers would vote for themselves at the same moment, again and
   * again.
   */
  @Test
  void serversThatStartTogetherElectALeader() {
    for (int servers = 2; servers <= 7; servers++) {
      ElectionGroup group = new ElectionGroup(servers);
      group.run(20 * T);
      assertThat(group.leaders())
          .withFailMessage(
              "%s servers started together and ran for 20 timeouts.\n"
                  + "They have %s leaders, but should have one.",
              servers, group.leaders().size())
          .hasSize(1);
    }
  }

  /** Two of four servers are no majority. Otherwise each half could elect a leader. */
  @Test
  void halfOfAGroupCannotElectALeader() {
    ElectionGroup group = new ElectionGroup(4);
    for (String one : new String[] {"s1", "s2"}) {
      group.cutBothWays(one, "s3").cutBothWays(one, "s4");
    }
    group.run(20 * T);
    assertThat(group.leaders()).isEmpty();

    group.heal().run(10 * T);
    assertThat(group.leaders()).hasSize(1);
  }

  /**
   * Only s1 has a log that is good enough to lead, only s2 knows the latest term, and s3 is cut
   * off. s1 can win only if the refusal of its pre-vote tells it that term.
   */
  @Test
  void refusedPreVoteTeachesTheBestCandidateTheLatestTerm() {
    ElectionGroup group =
        new ElectionGroup(3).restart("s1", 4, 4, 9).restart("s2", 7, 3, 9).cutOff("s3");
    group.run(20 * T);
    assertThat(group.leaders()).containsExactly("s1");
    assertThat(group.term("s1")).isGreaterThan(7);
  }

  /**
   * An isolated candidate that kept raising its term would depose the leader when it comes back.
   */
  @Test
  void isolatedCandidateDoesNotRaiseItsTerm() {
    ElectionGroup group = new ElectionGroup(3);
    for (int i = 0; i < 1000 && group.withRole(Role.CANDIDATE).isEmpty(); i++) {
      group.run(MS / 2);
    }
    String candidate = group.withRole(Role.CANDIDATE).get(0);
    long term = group.term(candidate);
    group.cutOff(candidate).run(50 * T);
    assertThat(group.term(candidate)).isEqualTo(term);
  }

  /**
   * Server s2 hears the old leader as well as the two other servers, which need its vote to have
   * three of four. The leader hears only s2. If it did not step down, its heartbeats would keep s2
   * from voting for ever.
   */
  @Test
  void leaderOfAMinorityStepsDownSoThatTheMajorityCanElect() {
    ElectionGroup group = new ElectionGroup(4);
    group.run(10 * T);
    String old = group.leaders().get(0);
    String bridge = old.equals("s2") ? "s1" : "s2";
    for (String other : new String[] {"s1", "s2", "s3", "s4"}) {
      if (!other.equals(old) && !other.equals(bridge)) {
        group.cutBothWays(old, other);
      }
    }

    group.run(10 * T);

    assertThat(group.leaders()).hasSize(1).doesNotContain(old);
  }

  /**
   * The partition has one direction: the others hear the leader, but the leader hears none of them.
   */
  @Test
  void leaderThatHearsNobodyIsReplaced() {
    ElectionGroup group = new ElectionGroup(3);
    group.run(10 * T);
    String old = group.leaders().get(0);
    for (String other : new String[] {"s1", "s2", "s3"}) {
      group.cut(other, old);
    }

    group.run(10 * T);

    assertThat(group.leaders()).hasSize(1).doesNotContain(old);
  }

  /** A server that was cut off must not depose the leader when it comes back (thesis 9.6). */
  @Test
  void isolatedServerFollowsTheOldLeaderWhenItComesBack() {
    ElectionGroup group = new ElectionGroup(3);
    group.run(10 * T);
    String leader = group.leaders().get(0);
    long term = group.term(leader);
    String lost = leader.equals("s3") ? "s2" : "s3";

    group.cutOff(lost).run(50 * T);
    group.heal().run(10 * T);

    assertThat(group.leaders()).containsExactly(leader);
    assertThat(group.term(leader)).isEqualTo(term);
    assertThat(group.term(lost)).isEqualTo(term);
  }
}
