package io.raftlessons.emptypage;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.RaftServer.Factory;
import io.raftlessons.emptypage.RaftServer.Outside;
import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.emptypage.check.Checker;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Rule;
import io.raftlessons.emptypage.check.Story;
import io.raftlessons.emptypage.lesson2.PlainRaft;
import org.junit.jupiter.api.Test;

/** Prints the stories that chapters 2 and 6 show, and checks what they say about them. */
class ChapterStoryTest {
  @Test
  void candidateThatCountsAVoteOfAnEarlierTermLeadsWithoutAMajority() {
    Story story = Checker.check(CountsOldVotes::new, Goal.ELECTION).story().orElseThrow();
    // The chapter would cut the long line off.
    story.lines().forEach(line -> System.out.println(line.replace(". Of ", ".\nOf ")));
    assertThat(story.rule()).isEqualTo(Rule.LEADER_HAS_MAJORITY);
    assertThat(story.moves()).hasSize(4).last().asString().contains("RequestVoteReply term=1");
  }

  @Test
  void serverThatForgetsItsVoteVotesTwice() {
    Factory forgetsItsVote =
        (me, servers, saved, outside) -> {
          Saved withoutVote = new Saved(saved.currentTerm(), RaftServer.NOBODY, saved.log());
          return new PlainRaft(me, servers, withoutVote, outside);
        };
    Story story = Checker.check(forgetsItsVote, Goal.CRASHES).story().orElseThrow();
    story.lines().forEach(System.out::println);
    assertThat(story.rule()).isEqualTo(Rule.ONE_VOTE_PER_TERM);
    assertThat(story.moves()).hasSize(5).element(2).asString().startsWith("s0: crashes");
  }

  /** Our solution of chapter 2, except that it takes every vote for one of its own term. */
  private static final class CountsOldVotes implements RaftServer, Outside {
    private final Outside outside;
    private final RaftServer server;

    /** The term of the last message that the server has sent. */
    private int term;

    CountsOldVotes(int me, int servers, Saved saved, Outside outside) {
      this.outside = outside;
      server = new io.raftlessons.emptypage.lesson1.PlainRaft(me, servers, saved, this);
    }

    @Override
    public void receive(int from, Message message) {
      if (message instanceof RequestVoteReply reply && reply.term() < term) {
        server.receive(from, new RequestVoteReply(term, reply.granted()));
      } else {
        server.receive(from, message);
      }
    }

    @Override
    public void send(int to, Message message) {
      term = message.term();
      outside.send(to, message);
    }

    @Override
    public void tick() {
      server.tick();
    }

    @Override
    public boolean isLeader() {
      return server.isLeader();
    }

    @Override
    public void propose(String command) {
      server.propose(command);
    }

    @Override
    public void save(Saved state) {
      outside.save(state);
    }

    @Override
    public void apply(int index, Entry entry) {
      outside.apply(index, entry);
    }

    @Override
    public int random(int bound) {
      return outside.random(bound);
    }
  }
}
